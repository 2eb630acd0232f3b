package cli

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/alecthomas/kingpin/v2"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// AnalysisFlags are the flags that all commands share which read past events: report, chats, why,
// verdict, backfill, replay and check.
type AnalysisFlags struct {
	From, To     string
	Bot, Channel string
	Segment      string // in the form in which chats store it; empty unless AnalysisCommand.Segment is set
	Output       string
	// Columns, Roles and DateOrder override what is recognized in a table of messages.
	Columns, Roles []string
	DateOrder      string

	events string
	// files is a list, because kingpin turns "-" (standard input) into "". With a plain string, that
	// would look as if no file had been given.
	files   []string
	format  string
	formats []string
	parsed  []*kingpin.ParseElement // the command line
}

// AnalysisCommand describes what differs between the commands that have AnalysisFlags.
type AnalysisCommand struct {
	From, To, Format string   // help texts
	File, Output     string   // help texts, if the usual ones do not fit
	Formats          []string // the first is the default
	Segment          bool     // whether the command has the --segment filter
	// Envars lists the flags that an environment variable can set. Commands share their variables,
	// so a variable that is meant for one command, such as BOT_EXPORTER_FORMAT=html, must not begin
	// to affect another command when it gains the flag.
	Envars []string
}

// InputFileHelp is the help text for the file that a command reads past events from.
const InputFileHelp = "File with events or a chat log. Events are JSON objects, one per line or in arrays. A chat log is a table of " +
	"messages in CSV, TSV or JSON. The file can be compressed with gzip or zstd. Use - for standard input."

// AddAnalysisFlags adds the shared flags and the file argument to a command. Add any other argument
// first.
func AddAnalysisFlags(cmd *kingpin.CmdClause, c AnalysisCommand) *AnalysisFlags {
	f := &AnalysisFlags{formats: c.Formats}
	cmd.Action(func(line *kingpin.ParseContext) error {
		f.parsed = line.Elements
		return nil
	})
	flag := func(name, placeholder, help string) *kingpin.FlagClause {
		clause := cmd.Flag(name, help).PlaceHolder(placeholder)
		if !slices.Contains(c.Envars, name) {
			clause.NoEnvar()
		}
		return clause
	}
	cmd.Arg("file", cmp.Or(c.File, InputFileHelp+" By default, the command reads the NATS stream.")).StringsVar(&f.files)
	flag("events", "FILE", "File to read. Equivalent to the file argument.").StringVar(&f.events)
	flag("from", "TIME", c.From).StringVar(&f.From)
	flag("to", "TIME", c.To).StringVar(&f.To)
	flag("bot", "NAME", "Include only this bot. For a chat log without a bot column, this flag sets the bot's name, which "+
		"defaults to the name of the file.").StringVar(&f.Bot)
	flag("channel", "NAME", "Include only this channel. For a chat log without a channel column, this flag sets the channel, which "+
		"defaults to web.").StringVar(&f.Channel)
	if c.Segment {
		flag("segment", "NAME", "Include only the chats of this segment, such as a customer, a plan or a region. A chat belongs to the "+
			"first segment that any of its events names.").SetValue((*segmentName)(&f.Segment))
	}
	flag("format", "FORMAT", c.Format).EnumVar(&f.format, c.Formats...)
	flag("output", "", cmp.Or(c.Output, "File to write, or - for standard output.")).Default("-").StringVar(&f.Output)
	cmd.Flag("column", "Column of a chat log to use for a meaning, such as chat=session_id or time=3. The meanings include chat, user, "+
		"time, role, question and answer. Can be repeated. By default, columns are recognized by their names and values.").
		PlaceHolder("MEANING=COLUMN").NoEnvar().StringsVar(&f.Columns)
	cmd.Flag("role", "Meaning of a value in the role column of a chat log, such as agent=bot. The role is "+
		"user, bot, operator (a human agent) or skip. To exclude a kind of row, skip its value, as in link_click=skip. "+
		"To name a value of the handover column that marks a handover, use operator, as in TO_SUPPORT=operator. Can be repeated.").
		PlaceHolder("VALUE=ROLE").NoEnvar().StringsVar(&f.Roles)
	cmd.Flag("date-order", "Order of day, month and year in the dates of a chat log: dmy, mdy or ymd. Needed only if the dates are "+
		"ambiguous.").PlaceHolder("ORDER").NoEnvar().StringVar(&f.DateOrder)
	return f
}

// segmentName is a flag value that is normalized and truncated like the segment of an event.
type segmentName string

func (s *segmentName) String() string { return string(*s) }

// Set rejects a blank name, because an unset variable in a script would otherwise select all chats.
func (s *segmentName) Set(text string) error {
	*s = segmentName(metric.Truncate(event.Normalize(strings.ToValidUTF8(text, "\uFFFD"))))
	if *s == "" {
		return fmt.Errorf("invalid --segment=%q: expected the name of a segment; to include all chats, omit the flag", text)
	}
	return nil
}

// File returns the name of the input file, which is "-" for standard input and "" if there is none.
func (f *AnalysisFlags) File() (string, error) {
	switch {
	case len(f.Files()) > 1:
		return "", errors.New("more than one input file given; pass a single file, either as an argument or with --events")
	case len(f.files) == 1:
		return cmp.Or(f.files[0], "-"), nil
	}
	return f.events, nil
}

// Files returns the file arguments and the value of --events, even if there are too many.
func (f *AnalysisFlags) Files() []string {
	if f.events == "" {
		return f.files
	}
	return append(slices.Clone(f.files), f.events)
}

// ExplicitFormat returns the value of --format, or "" if the flag is not set.
func (f *AnalysisFlags) ExplicitFormat() string { return f.format }

// Format returns the output format. Without --format, it follows the file extension of --output, or
// is the command's default. It warns if the extension promises a format that the file will not have.
func (f *AnalysisFlags) Format(warn WarnFunc) string {
	if f.format != "" {
		return f.format
	}
	name := strings.TrimSuffix(strings.TrimSuffix(strings.ToLower(f.Output), ".gz"), ".zst")
	ext := strings.TrimPrefix(filepath.Ext(name), ".")
	if ext == "htm" {
		ext = "html"
	}
	if slices.Contains(f.formats, ext) {
		return ext
	}
	remedy := "to choose a format, set --format to one of: " + strings.Join(f.formats, ", ")
	stem := strings.TrimSuffix(f.Output, filepath.Ext(f.Output))
	switch {
	case slices.Contains([]string{"pdf", "docx", "doc", "odt"}, ext) && slices.Contains(f.formats, "html"):
		remedy = "for a page that a browser can print, use --output=" + stem + ".html"
	case slices.Contains([]string{"xlsx", "xls", "ods"}, ext) && slices.Contains(f.formats, "csv"):
		remedy = "for a spreadsheet, use --output=" + stem + ".csv"
	}
	if slices.Contains([]string{"csv", "json", "html", "xlsx", "xls", "ods", "pdf", "docx", "doc", "odt", "zip"}, ext) {
		warn(fmt.Sprintf("writing %s output to %s, because %s is not a supported format; %s", f.formats[0], f.Output, ext, remedy))
	}
	return f.formats[0]
}
