package cli

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/alecthomas/kingpin/v2"
)

const receiverFlagPrefix = "receive."

// OldReceiverFlag returns the name that a --receive.* flag has in released versions of the receive
// and check commands. It returns "" for other flags.
func OldReceiverFlag(name string) string {
	if name == "receive.listen-address" {
		return "web.listen-address"
	}
	if old, ok := strings.CutPrefix(name, receiverFlagPrefix); ok {
		return old
	}
	return ""
}

// ReceiverFlags makes a command accept the old names of its --receive.* flags as hidden flags. A
// setting takes its value from the first of these sources that has one:
//
//  1. The command line, under either name.
//  2. The variable of the old name, such as BOT_EXPORTER_TOKENS_FILE.
//  3. The variable of the current name, such as BOT_EXPORTER_RECEIVE_TOKENS_FILE.
//  4. The default.
//
// The current variables rank low because released versions read them only in the serve command,
// which may share its environment with this command.
type ReceiverFlags struct{ flags []*receiverFlag }

// receiverFlag is one setting with its two names.
type receiverFlag struct {
	current, old spelling
	target       kingpin.Value // parses and stores the value that Resolve selects
	defaults     []string
	variable     string // the current name's variable, if the value came from it
}

// spelling is a kingpin.Value that records the values of one flag without parsing them.
type spelling struct {
	name          string
	repeatable    bool
	onCommandLine bool
	values        []string // from the command line, or else from kingpin's variable or default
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

// variable returns the name of the flag's environment variable.
func (s *spelling) variable() string {
	return "BOT_EXPORTER_" + strings.ToUpper(strings.NewReplacer(".", "_", "-", "_").Replace(s.name))
}

// variableValues returns the values in the flag's environment variable, split as kingpin does.
func (s *spelling) variableValues() []string {
	text := os.Getenv(s.variable())
	switch {
	case text == "":
		return nil
	case s.repeatable:
		return strings.Split(strings.TrimSuffix(text, "\n"), "\n")
	}
	return []string{text}
}

// AddOldReceiverFlags adds the old name of each --receive.* flag that cmd has. These flags get their
// values only when the command calls [ReceiverFlags.Resolve].
func AddOldReceiverFlags(cmd *kingpin.CmdClause) *ReceiverFlags {
	var all ReceiverFlags
	for _, model := range cmd.Model().Flags {
		oldName := OldReceiverFlag(model.Name)
		if oldName == "" {
			continue
		}
		target := lenientValue{model.Value}
		f := &receiverFlag{
			current:  spelling{name: model.Name, repeatable: target.IsCumulative()},
			old:      spelling{name: oldName, repeatable: target.IsCumulative()},
			target:   target,
			defaults: model.Default,
		}
		cmd.GetFlag(model.Name).NoEnvar().IsSetByUser(&f.current.onCommandLine).SetValue(&f.current)
		cmd.Flag(oldName, model.Help).Hidden().Default(model.Default...).IsSetByUser(&f.old.onCommandLine).SetValue(&f.old)
		all.flags = append(all.flags, f)
	}
	return &all
}

// Resolve gives each setting its value. An invalid value in a BOT_EXPORTER_RECEIVE_* variable causes
// only a warning.
func (r *ReceiverFlags) Resolve(warn WarnFunc) error { return r.ResolveWithoutVariables("", warn) }

// ResolveWithoutVariables is like Resolve, but ignores the BOT_EXPORTER_RECEIVE_* variables for the
// given reason, unless the reason is empty.
func (r *ReceiverFlags) ResolveWithoutVariables(reason string, warn WarnFunc) error {
	for _, f := range r.flags {
		if err := f.resolve(reason, warn); err != nil {
			return err
		}
	}
	return nil
}

// Variables returns the BOT_EXPORTER_RECEIVE_* variables from which the named flags got their values.
func (r *ReceiverFlags) Variables(names ...string) []string {
	var variables []string
	for _, f := range r.flags {
		if f.variable != "" && slices.Contains(names, f.current.name) {
			variables = append(variables, f.variable)
		}
	}
	return variables
}

func (f *receiverFlag) resolve(reasonToIgnore string, warn WarnFunc) error {
	given := slices.Concat(f.old.commandLineValues(), f.current.commandLineValues())
	if len(given) > 1 && !f.current.repeatable {
		return fmt.Errorf("--%s and its old name --%s are both set; remove one of them", f.current.name, f.old.name)
	}
	if len(given) > 0 {
		return f.set(given)
	}

	variable := f.current.variable()
	values := f.current.variableValues()
	if oldValues := f.old.variableValues(); oldValues != nil {
		if values != nil && !slices.Equal(values, oldValues) {
			warn(fmt.Sprintf("ignoring %s because %s is also set and takes precedence", variable, f.old.variable()))
		}
		return f.set(oldValues)
	}
	if values == nil {
		return f.set(f.defaults)
	}
	if reasonToIgnore != "" {
		warn(fmt.Sprintf("ignoring %s because %s; to change this receiver, use --%s", variable, reasonToIgnore, f.current.name))
		return f.set(f.defaults)
	}
	if err := f.set(values); err != nil {
		warn(fmt.Sprintf("ignoring %s: %s", variable, err))
		return f.set(f.defaults)
	}
	f.variable = variable
	return nil
}

func (f *receiverFlag) set(values []string) error {
	for _, value := range values {
		if err := f.target.Set(value); err != nil {
			return fmt.Errorf("invalid --%s=%s: %w", f.current.name, value, err)
		}
	}
	return nil
}
