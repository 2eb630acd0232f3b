package collectors

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/reference"
)

var (
	referenceSeeds = flag.Int64("reference.seeds", 10, "streams of each mode that are compared with the reference; 2 with -short")
	referenceLines = flag.Int("reference.lines", 0, "lines of each of them; 0: more with each seed")
)

// referenceMode is a stream and the settings of both folds.
type referenceMode struct {
	name   string
	stream func(seed int64, lines int) []byte
	config func(*Config)
}

func referenceModes() []referenceMode {
	berlin, kathmandu := location("Europe/Berlin"), location("Asia/Kathmandu")
	return []referenceMode{
		{"hostile", reference.Stream, func(*Config) {}},
		{"stories", reference.Stories, func(*Config) {}},
		{"wide", reference.WideStream, func(c *Config) { c.MaxAgents = 20 }},
		// Topics take their places in the order of closing.
		{"few chats", reference.OrderedStories, func(c *Config) { c.Session.MaxChats, c.MaxTopics = 8, 2 }},
		{"few ids", reference.Stories, func(c *Config) { c.Session.DedupMax = 20 }},
		{"small limits, hostile", reference.Stream, smallLimits},
		{"small limits", reference.Stories, smallLimits},
		{"other times, hostile", reference.Stream, otherTimes},
		{"other times", reference.OrderedStories, otherTimes}, // after a jump, the last chat of a user could be any of two
		{"berlin", reference.Stories, func(c *Config) { c.Session.Location = berlin }},
		{"kathmandu", reference.Stream, func(c *Config) { c.Session.Location, c.IncludeTest = kathmandu, true }},
		{"operator timeout", reference.Stories, func(c *Config) { c.Session.OperatorTimeout = 40 * time.Minute }},
		{"user sessions", reference.Stories, func(c *Config) { c.Session.UserSessions = []string{"web", "kiosk"} }},
		{"visit gap", reference.Stories, func(c *Config) { c.Session.VisitGap = 2 * time.Minute }},
		{"feedback window", reference.Stories, func(c *Config) { c.Session.FeedbackWindow = time.Hour }},
		{"few ratings", reference.Stories, func(c *Config) { c.Session.MaxMessages = 5 }},
		{"few ratings, hostile", reference.Stream, func(c *Config) { c.Session.MaxMessages = 2 }},
		{"jumps", reference.Stories, func(c *Config) { c.Session.MaxJump = 20 * time.Minute }},
	}
}

func smallLimits(c *Config) {
	c.MaxBots, c.MaxChannels, c.MaxAgents, c.Session.MaxDevices, c.Session.MaxBrowsers = 1, 2, 1, 2, 2
}

func otherTimes(c *Config) {
	s := &c.Session
	s.IdleTimeout, s.DedupWindow, s.MaxPast, s.MaxFuture = time.Minute, 10*time.Minute, time.Hour, time.Minute
	s.Retention = 720 * time.Hour
}

// optionsOf are the same settings for the reference.
func optionsOf(c Config) reference.Options {
	s := c.Session
	o := reference.Options{
		Location: s.Location, IncludeTest: c.IncludeTest, MaxPast: s.MaxPast, MaxFuture: s.MaxFuture, MaxJump: s.MaxJump,
		DedupWindow: s.DedupWindow, MaxIDs: s.DedupMax, IdleTimeout: s.IdleTimeout, OperatorTimeout: s.OperatorTimeout,
		RecontactWindow: s.RecontactWindow, MaxChats: s.MaxChats, FeedbackWindow: s.FeedbackWindow, FeedbackMax: s.MaxMessages,
		VisitGap: s.VisitGap, UserRetention: s.Retention, MaxBots: c.MaxBots, MaxChannels: c.MaxChannels, MaxDevices: s.MaxDevices,
		MaxBrowsers: s.MaxBrowsers, MaxAgents: c.MaxAgents, MaxTopics: c.MaxTopics,
	}
	if !slices.Equal(s.UserSessions, Defaults().Session.UserSessions) { // the reference knows the messengers itself
		o.UserSessions = s.UserSessions
	}
	for _, w := range s.Windows {
		o.Windows = append(o.Windows, reference.Window{Label: fmt.Sprintf("%dd", w/(24*time.Hour)), Length: w})
	}
	return o
}

func TestReferenceDefaults(t *testing.T) {
	require.Equal(t, reference.Defaults(), optionsOf(Defaults()))
}

func location(name string) *time.Location {
	l, err := time.LoadLocation(name)
	if err != nil {
		panic("BUG: " + err.Error())
	}
	return l
}

// TestAgainstReference folds hostile streams and compares every series with the slow implementation that was written
// from the definitions alone.
func TestAgainstReference(t *testing.T) {
	seeds := *referenceSeeds
	if testing.Short() {
		seeds = min(seeds, 2)
	}
	for _, mode := range referenceModes() {
		for seed := range seeds {
			t.Run(fmt.Sprintf("%s/%d", mode.name, seed), func(t *testing.T) {
				t.Parallel()
				lines := 200 + int(seed)*301
				if *referenceLines > 0 {
					lines = *referenceLines
				}
				messages := reference.Messages(mode.stream(seed, lines))
				if seed%2 > 0 { // settings change to the usual ones, and back
					messages = slices.Insert(messages, lines*2/3, reference.Message{Change: 2})
					messages = slices.Insert(messages, lines/3, reference.Message{Change: 1})
				}
				compareFolds(t, mode, messages)
			})
			t.Run(fmt.Sprintf("%s/ticks/%d", mode.name, seed), func(t *testing.T) {
				t.Parallel()
				if mode.name == "few chats" {
					t.Skip("after a tick, many chats were last active at once, and any of them may be evicted")
				}
				var messages []reference.Message
				for i, m := range reference.Messages(mode.stream(seed, 200)) {
					if i%7 == 0 {
						messages = append(messages, reference.Tick(m.Stored.Add(time.Duration(i%5)*10*time.Minute)))
					}
					messages = append(messages, m)
				}
				compareFolds(t, mode, messages)
			})
		}
	}
}

// differences of the two folds in what both know.
func differences(want, have map[string]float64) []string {
	return reference.Differences(compared(want), compared(have))
}

func compare(t *testing.T, want, have map[string]float64) {
	t.Helper()
	if wrong := differences(want, have); len(wrong) > 0 {
		t.Errorf("%d series differ:\n%s", len(wrong), strings.Join(wrong, "\n"))
	}
}

// shrinking is true once a failure has been made short: one at a time is enough, and each takes many folds.
var shrinking atomic.Bool

// compareFolds fails with what the two folds differ in, the first time with the least of the messages on which they do.
func compareFolds(t *testing.T, mode referenceMode, messages []reference.Message) {
	t.Helper()
	wrongOf := func(messages []reference.Message) []string {
		cfg, usual := Defaults(), Defaults()
		mode.config(&cfg)
		usual.Session.Retention = cfg.Session.Retention // users are forgotten little by little: a longer one finds some again
		return differences(reference.FoldMessages(messages, optionsOf(cfg), optionsOf(usual), optionsOf(cfg)), foldMessages(t, messages, cfg, usual, cfg))
	}
	wrong := wrongOf(messages)
	if len(wrong) == 0 {
		return
	}
	t.Errorf("%d series differ:\n%s", len(wrong), strings.Join(wrong[:min(len(wrong), 20)], "\n"))
	if shrinking.Swap(true) {
		return
	}
	least := reference.Shrink(messages, func(some []reference.Message) bool { return len(wrongOf(some)) > 0 })
	t.Logf("%d of %d messages are enough:", len(least), len(messages))
	for _, m := range least {
		t.Logf("%s %v %.3000s", m.Stored.UTC().Format(time.RFC3339Nano), m.Header, m.Payload)
	}
	t.Log(strings.Join(wrongOf(least), "\n"))
}

// foldMessages folds messages as a stream stores them, and returns the series at the last clock. Restarts, and settings that stay as they
// are, change no number.
func foldMessages(t require.TestingT, messages []reference.Message, cfg Config, later ...Config) map[string]float64 {
	f := newFolder(cfg)
	for i, m := range messages {
		switch {
		case m.Change > 0:
			f.set = f.set.With(later[m.Change-1])
			continue
		case i%128 == 63:
			f.set = f.set.With(f.set.cfg)
		case i%128 == 127:
			f = f.reopened(t)
		}
		var e event.Event
		var reject *event.Reject
		if err := f.decoder.Decode(m.Header, m.Payload, &e); err != nil {
			reject = err.(*event.Reject) //nolint:errorlint // Decode returns nothing else
		}
		f.set.Fold(m.Stored.UnixNano(), &e, reject)
	}
	return series(f.set, f.set.Clock())
}

// metricOf matches the name of the metric in the id of a series, or that in the label of an overflow.
var metricOf = regexp.MustCompile(`^bot_label_overflow_total\{.*metric="(.*?)"|^(.*?)(?:_bucket|_sum|_count)?(?:\{|$)`)

// ruled are the metrics of all modules that the reference names. All others only count what events say: there is no rule to write twice, and the
// example of their module shows that they do.
var ruled = func() map[string]bool {
	names := map[string]bool{}
	files, err := filepath.Glob("../exporter/testutil/reference/*.go")
	if err != nil || len(files) == 0 {
		panic("BUG: no reference")
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			panic("BUG: " + err.Error())
		}
		for _, m := range regexp.MustCompile(`"(bot_[a-z_]+)"`).FindAllSubmatch(text, -1) {
			names[string(m[1])] = true
		}
	}
	defined := catalogue()
	maps.DeleteFunc(names, func(name string, _ bool) bool { // of a module that is no more
		return !slices.ContainsFunc(defined, func(d *metric.Def) bool { return d.Name == name })
	})
	return names
}()

// compared drops what the reference does not know: other metrics, and series at zero, which the examples have.
func compared(series map[string]float64) map[string]float64 {
	maps.DeleteFunc(series, func(id string, v float64) bool {
		if v == 0 {
			return true
		}
		m := metricOf.FindStringSubmatch(id)
		return !ruled[m[1]+m[2]]
	})
	return series
}

// TestPrefixesAgainstReference compares after each few messages, in a stream short enough for it.
func TestPrefixesAgainstReference(t *testing.T) {
	mode := referenceModes()[slices.IndexFunc(referenceModes(), func(m referenceMode) bool { return m.name == "stories" })]
	messages := reference.Messages(mode.stream(99, 150))
	for n := 1; n <= len(messages); n += 3 {
		if compareFolds(t, mode, messages[:n]); t.Failed() {
			return
		}
	}
}
