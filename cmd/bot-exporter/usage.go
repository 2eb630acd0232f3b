package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/alecthomas/kingpin/v2"

	"github.com/bot-exporter/bot-exporter/cmd/internal/typo"
	"github.com/bot-exporter/bot-exporter/collectors/event/spelling"
	"github.com/bot-exporter/bot-exporter/exporter/report"
)

// usage is what kingpin made of the arguments and the environment, to say more about an error than kingpin does.
type usage struct {
	app    *kingpin.Application
	parsed *kingpin.ParseContext
	flags  []*kingpin.FlagModel // of the command
	set    map[string]setting   // those that were set, by name
}

// setting is the value of a flag, and the environment variable that it comes from, if any.
type setting struct{ value, variable string }

func usageOf(app *kingpin.Application, args []string) usage {
	u := usage{app: app, set: map[string]setting{}}
	u.parsed, _ = app.ParseContext(args)
	if u.parsed == nil || u.parsed.SelectedCommand == nil {
		return u
	}
	u.flags = u.parsed.SelectedCommand.Model().Flags
	for _, f := range u.flags {
		if v := os.Getenv(f.Envar); v != "" {
			u.set[f.Name] = setting{v, f.Envar}
		}
	}
	for _, e := range u.parsed.Elements {
		if flag, ok := e.Clause.(*kingpin.FlagClause); ok && e.Value != nil {
			u.set[flag.Model().Name] = setting{value: *e.Value}
		}
	}
	return u
}

// explain adds to an error of parsing the flag whose value is wrong, or the name that a misspelt one may stand for.
func (u usage) explain(err error) string {
	if to := typo.Meant(u.app, u.parsed); to != "" {
		return fmt.Sprintf("%s; did you mean %s?", err, to)
	}
	for _, f := range u.flags {
		s, ok := u.set[f.Name]
		if !ok || f.Value.Set(s.value) == nil {
			continue
		}
		must, number := oneOf.ReplaceAllString(err.Error(), "it must be one of $1"), (*strconv.NumError)(nil)
		switch {
		case f.IsBoolFlag():
			must = "it must be true or false"
		case errors.As(err, &number):
			must = "it must be a number"
		case strings.HasPrefix(must, "time: "):
			must = "it must be a duration such as 3s or 5m"
		}
		if _, err := report.ParseSpan(s.value, time.UTC); err == nil && f.Name == "to" { // as other commands have it
			must += "; the last day is --until"
		}
		return fmt.Sprintf("--%s=%s: %s%s; try --help", f.Name, s.value, must, u.variables("--"+f.Name))
	}
	return err.Error() + "; try --help"
}

var (
	oneOf      = regexp.MustCompile(`^enum value must be one of (.*), got .*$`)
	flagInText = regexp.MustCompile(`--[a-z][a-z0-9.-]*[a-z0-9]`)
)

// variables names the environment variables behind an error of flags, which begins with one of them: who wrote
// BOT_EXPORTER_NATS_TICK may not know --nats.tick.
func (u usage) variables(text string) string {
	if !strings.HasPrefix(text, "--") {
		return ""
	}
	said := flagInText.FindAllString(text, -1)
	var names []string
	for _, f := range u.flags {
		if s := u.set[f.Name]; s.variable != "" && slices.Contains(said, "--"+f.Name) {
			names = append(names, s.variable)
		}
	}
	if names == nil {
		return ""
	}
	return " (from " + strings.Join(names, " and ") + ")"
}

// shortHelp leaves out the environment variable of each flag: the first lines of the help give the rule.
type shortHelp struct{ io.Writer }

var variableOfFlag = regexp.MustCompile(`\s+\(\$BOT_EXPORTER_\w+\)`)

func (w shortHelp) Write(text []byte) (int, error) {
	_, err := w.Writer.Write(variableOfFlag.ReplaceAll(text, nil))
	return len(text), err
}

// ofServices are variables that Kubernetes sets for services whose name begins with that of the program, and what images and scripts
// may call their version.
var ofServices = regexp.MustCompile(`_(SERVICE_HOST|SERVICE_PORT(_\w+)?|PORT(_\d+_(TCP|UDP)(_\w+)?)?|VERSION|TAG|IMAGE)$`)

// unknownVariables says which variables look like flags, and are none of any command.
func unknownVariables(app *kingpin.Application, environment []string) (told []string) {
	var known []string
	var add func(flags []*kingpin.FlagModel, commands []*kingpin.CmdModel)
	add = func(flags []*kingpin.FlagModel, commands []*kingpin.CmdModel) {
		for _, f := range flags {
			known = append(known, f.Envar)
		}
		for _, c := range commands {
			add(c.Flags, c.Commands)
		}
	}
	add(app.Model().Flags, app.Model().Commands)
	for _, v := range environment {
		name, _, _ := strings.Cut(v, "=")
		if !strings.HasPrefix(name, "BOT_EXPORTER_") || slices.Contains(known, name) || ofServices.MatchString(name) {
			continue
		}
		text := name + " is no variable of bot-exporter, and has no effect"
		if to := spelling.Meant(name, known); to != "" {
			text += "; did you mean " + to + "?"
		}
		told = append(told, text)
	}
	return told
}
