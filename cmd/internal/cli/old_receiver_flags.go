package cli

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/alecthomas/kingpin/v2"
)

// OldReceiverFlag returns the name that a --receive.* flag has in released versions of the receive
// and check commands. It returns "" for other flags.
func OldReceiverFlag(name string) string {
	if name == "receive.listen-address" {
		return "web.listen-address"
	}
	if old, ok := strings.CutPrefix(name, "receive."); ok {
		return old
	}
	return ""
}

// ReceiverFlags makes a command accept the old names of its --receive.* flags as hidden flags.
//
// Only the old names have environment variables, such as BOT_EXPORTER_TOKENS_FILE. The
// BOT_EXPORTER_RECEIVE_* variables belong to the serve command, which may share its environment
// with this command. Reading them here would give both receivers the same address and tokens.
type ReceiverFlags []*receiverFlag

// receiverFlag is one setting with its two names.
type receiverFlag struct {
	current, old spelling
	target       kingpin.Value // parses and stores the value that Resolve selects
}

// spelling is a kingpin.Value that records the values of one flag without parsing them.
type spelling struct {
	name          string
	repeatable    bool
	onCommandLine bool
	values        []string // from the command line, or else from the variable or the default
}

func (s *spelling) Set(text string) error {
	s.values = append(s.values, text)
	return nil
}

func (s *spelling) String() string     { return strings.Join(s.values, ",") }
func (s *spelling) IsCumulative() bool { return s.repeatable }

// commandLineValues returns the values that the command line gave the flag.
func (s *spelling) commandLineValues() []string {
	if !s.onCommandLine {
		return nil
	}
	return s.values
}

// variable returns the name that kingpin gives the flag's environment variable.
func (s *spelling) variable() string {
	return "BOT_EXPORTER_" + strings.ToUpper(strings.NewReplacer(".", "_", "-", "_").Replace(s.name))
}

// AddOldReceiverFlags adds the old name of each --receive.* flag that cmd has. These flags get their
// values only when the command calls [ReceiverFlags.Resolve].
func AddOldReceiverFlags(cmd *kingpin.CmdClause) ReceiverFlags {
	var all ReceiverFlags
	for _, model := range cmd.Model().Flags {
		oldName := OldReceiverFlag(model.Name)
		if oldName == "" {
			continue
		}
		target := lenientValue{model.Value}
		f := &receiverFlag{
			current: spelling{name: model.Name, repeatable: target.IsCumulative()},
			old:     spelling{name: oldName, repeatable: target.IsCumulative()},
			target:  target,
		}
		current := cmd.GetFlag(model.Name)
		current.Help(fmt.Sprintf("%s Variable: %s.", model.Help, f.old.variable()))
		current.NoEnvar().IsSetByUser(&f.current.onCommandLine).SetValue(&f.current)
		cmd.Flag(oldName, model.Help).Hidden().Default(model.Default...).IsSetByUser(&f.old.onCommandLine).SetValue(&f.old)
		all = append(all, f)
	}
	return all
}

// Resolve gives each setting its value from the command line, the variable or the default.
func (flags ReceiverFlags) Resolve(warn WarnFunc) error {
	for _, f := range flags {
		if err := f.resolve(warn); err != nil {
			return err
		}
	}
	return nil
}

func (f *receiverFlag) resolve(warn WarnFunc) error {
	given := slices.Concat(f.old.commandLineValues(), f.current.commandLineValues())
	if len(given) > 1 && !f.current.repeatable {
		return fmt.Errorf("--%s and its old name --%s are both set; remove one of them", f.current.name, f.old.name)
	}
	if len(given) > 0 {
		return f.set(given)
	}
	if os.Getenv(f.current.variable()) != "" && os.Getenv(f.old.variable()) == "" {
		warn(fmt.Sprintf("ignoring %s, which applies only to the serve command; for this command, set --%s or %s",
			f.current.variable(), f.current.name, f.old.variable()))
	}
	return f.set(f.old.values)
}

func (f *receiverFlag) set(values []string) error {
	for _, value := range values {
		if err := f.target.Set(value); err != nil {
			return fmt.Errorf("invalid --%s=%s: %w", f.current.name, value, err)
		}
	}
	return nil
}
