package cli

import (
	"regexp"
	"strings"

	"github.com/alecthomas/kingpin/v2"

	"github.com/bot-exporter/bot-exporter/exporter/partition"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

// SuggestedFlags returns the shell-quoted flags that make another command read the same file and
// the same channel. They work in any directory. The caller chooses the bot and the period.
func (f *AnalysisFlags) SuggestedFlags() (flags []string) {
	add := func(name string, values ...string) {
		for _, value := range values {
			if value != "" {
				flags = append(flags, "--"+name+"="+console.ShellQuote(value))
			}
		}
	}
	file, _ := f.File() // A command with conflicting files has already failed.
	if file != "-" {
		file = absolutePath(file)
	}
	add("channel", f.Channel)
	add("events", file)
	add("column", f.Columns...)
	add("role", f.Roles...)
	add("date-order", f.DateOrder)
	return flags
}

// SuggestedFlags returns the shell-quoted flags that make another command read the same partition.
func (f *PartitionFlags) SuggestedFlags() []string {
	if *f.partition == "" {
		return nil
	}
	flags := []string{"--partition=" + console.ShellQuote(*f.partition)}
	if *f.prefix != partition.DefaultPrefix {
		flags = append(flags, "--nats.partition-prefix="+console.ShellQuote(*f.prefix))
	}
	return flags
}

// CommandForPipe returns the shell-quoted command line of the running command, with standard input in place of its files.
func (f *AnalysisFlags) CommandForPipe() string {
	words := []string{SuggestedProgram()}
	for _, element := range f.parsed {
		switch clause := element.Clause.(type) {
		case *kingpin.CmdClause:
			words = append(words, clause.FullCommand())
		case *kingpin.ArgClause:
			if clause.Model().Name != "file" {
				words = append(words, console.ShellQuote(*element.Value))
			}
		case *kingpin.FlagClause:
			flag := clause.Model()
			// The NATS flags do not apply to a file, and their URL may contain a token.
			if flag.Name != "events" && !strings.HasPrefix(flag.Name, "nats.") {
				words = append(words, formatFlag(flag, *element.Value))
			}
		}
	}
	return strings.Join(append(words, "-"), " ")
}

// urlCredentials matches the user and the password in a URL.
var urlCredentials = regexp.MustCompile(`://[^/]*@`)

// formatFlag returns a flag as a shell word without credentials.
func formatFlag(flag *kingpin.FlagModel, value string) string {
	switch {
	case !flag.IsBoolFlag():
		return "--" + flag.Name + "=" + console.ShellQuote(urlCredentials.ReplaceAllString(value, "://"))
	case value == "false":
		return "--no-" + flag.Name
	}
	return "--" + flag.Name
}
