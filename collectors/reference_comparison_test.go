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
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/reference"
)

var (
	referenceSeeds = flag.Int64("reference.seeds", 10, "number of streams per mode to compare with the reference; at most 2 with -short")
	referenceLines = flag.Int("reference.lines", 0, "number of lines per stream; 0 makes the length grow with the seed")
)

// referenceMode combines a stream generator with the settings for both implementations.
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
		{"help desk", reference.DeskStories, func(*Config) {}},
		{"simulator", simulated, func(*Config) {}},
		{"wide", reference.HighCardinalityStream, func(c *Config) { c.MaxAgents = 20 }},
		// This mode allows only two topics. It checks that the topics of the first chats to close
		// get their own label values, and that later topics become "__other__".
		{"few chats", reference.OrderedStories, func(c *Config) { c.Session.MaxChats, c.MaxTopics, c.MaxSegments = 8, 2, 2 }},
		{"help desk, other times", reference.DeskStories, otherTimes},
		{"few ids", reference.Stories, func(c *Config) { c.Session.DedupMax = 20 }},
		{"small limits, hostile", reference.Stream, smallLimits},
		{"small limits", reference.Stories, smallLimits},
		{"other times, hostile", reference.Stream, otherTimes},
		{"other times", reference.Stories, otherTimes},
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

// optionsOf converts settings to the options of the reference implementation.
func optionsOf(c Config) reference.Options {
	s := c.Session
	o := reference.Options{
		Location: s.Location, IncludeTest: c.IncludeTest, MaxPast: s.MaxPast, MaxFuture: s.MaxFuture, MaxJump: s.MaxJump,
		DedupWindow: s.DedupWindow, MaxIDs: s.DedupMax, IdleTimeout: s.IdleTimeout, OperatorTimeout: s.OperatorTimeout,
		RecontactWindow: s.RecontactWindow, MaxChats: s.MaxChats, FeedbackWindow: s.FeedbackWindow, FeedbackMax: s.MaxMessages,
		VisitGap: s.VisitGap, UserRetention: s.Retention, MaxBots: c.MaxBots, MaxChannels: c.MaxChannels, MaxDevices: s.MaxDevices,
		MaxBrowsers: s.MaxBrowsers, MaxAgents: c.MaxAgents, MaxTopics: c.MaxTopics, MaxSegments: c.MaxSegments,
	}
	if !slices.Equal(s.UserSessions, Defaults().Session.UserSessions) { // the reference has its own default list
		o.UserSessions = s.UserSessions
	}
	for _, w := range s.Windows {
		o.Windows = append(o.Windows, reference.Window{Label: fmt.Sprintf("%dd", w/(24*time.Hour)), Length: w})
	}
	return o
}

func TestReferenceHasSameDefaults(t *testing.T) {
	require.Equal(t, reference.Defaults(), optionsOf(Defaults()))
}

func location(name string) *time.Location {
	l, err := time.LoadLocation(name)
	if err != nil {
		panic("BUG: " + err.Error())
	}
	return l
}

// TestMatchesReference applies adversarial random streams and compares the metrics with a simple
// reference implementation, which was written from the metric definitions alone. Metrics that the
// reference does not compute are skipped.
func TestMatchesReference(t *testing.T) {
	seeds := *referenceSeeds
	if testing.Short() {
		seeds = min(seeds, 2)
	}
	for _, mode := range testutil.Sample(3, referenceModes()) {
		for seed := range seeds {
			t.Run(fmt.Sprintf("%s/%d", mode.name, seed), func(t *testing.T) {
				t.Parallel()
				lines := 200 + int(seed)*301
				if *referenceLines > 0 {
					lines = *referenceLines
				}
				messages := reference.Messages(mode.stream(seed, lines))
				if seed%2 > 0 { // switch to the default settings and back
					messages = slices.Insert(messages, lines*2/3, reference.Message{Change: 2})
					messages = slices.Insert(messages, lines/3, reference.Message{Change: 1})
				}
				compareWithReference(t, mode, messages)
			})
			t.Run(fmt.Sprintf("%s/ticks/%d", mode.name, seed), func(t *testing.T) {
				t.Parallel()
				if seed > 0 {
					testutil.Slow(t)
				}
				if mode.name == "few chats" {
					t.Skip("after a tick, many chats share a deadline, so the choice of chat to evict is ambiguous")
				}
				var messages []reference.Message
				for i, m := range reference.Messages(mode.stream(seed, 200)) {
					if i%7 == 0 {
						messages = append(messages, reference.Tick(m.Stored.Add(time.Duration(i%5)*10*time.Minute)))
					}
					messages = append(messages, m)
				}
				compareWithReference(t, mode, messages)
			})
		}
	}
}

// differences describes the series that differ, among the metrics that both implementations
// compute.
func differences(want, have map[string]float64) []string {
	return reference.Differences(keepComparable(want), keepComparable(have))
}

func compare(t *testing.T, want, have map[string]float64) {
	t.Helper()
	if diffs := differences(want, have); len(diffs) > 0 {
		t.Errorf("%d series differ:\n%s", len(diffs), strings.Join(diffs, "\n"))
	}
}

// shrinking is set once a failing input is being minimized. Minimizing is slow, so it is only done
// for the first failure.
var shrinking atomic.Bool

// compareWithReference fails the test if the two implementations disagree. For the first failure,
// it also logs a minimized input.
func compareWithReference(t *testing.T, mode referenceMode, messages []reference.Message) {
	t.Helper()
	diff := func(messages []reference.Message) []string {
		cfg, usual := Defaults(), Defaults()
		mode.config(&cfg)
		// Keep the retention unchanged. Expired users are deleted gradually, so a longer retention
		// would bring back those that have not been deleted yet.
		usual.Session.Retention = cfg.Session.Retention
		return differences(reference.ComputeMessages(messages, optionsOf(cfg), optionsOf(usual), optionsOf(cfg)), applyMessages(t, messages, cfg, usual, cfg))
	}
	diffs := diff(messages)
	if len(diffs) == 0 {
		return
	}
	t.Errorf("%d series differ:\n%s", len(diffs), strings.Join(diffs[:min(len(diffs), 20)], "\n"))
	if shrinking.Swap(true) {
		return
	}
	minimal := reference.Shrink(messages, func(some []reference.Message) bool { return len(diff(some)) > 0 })
	t.Logf("%d of %d messages are enough:", len(minimal), len(messages))
	for _, m := range minimal {
		t.Logf("%s %v %.3000s", m.Stored.UTC().Format(time.RFC3339Nano), m.Header, m.Payload)
	}
	t.Log(strings.Join(diff(minimal), "\n"))
}

// applyMessages applies stream messages and returns the series at the final stream time. It
// periodically restarts from a checkpoint and reapplies the current settings, neither of which may
// change a metric.
func applyMessages(t require.TestingT, messages []reference.Message, cfg Config, later ...Config) map[string]float64 {
	f := newReplayer(cfg)
	for i, m := range messages {
		switch {
		case m.Change > 0:
			f.set = f.set.Reconfigure(later[m.Change-1])
			continue
		case i%128 == 63:
			f.set = f.set.Reconfigure(f.set.cfg)
		case i%128 == 127:
			f = f.restarted(t)
		}
		var e event.Event
		var reject *event.Reject
		if err := f.decoder.Decode(m.Header, m.Payload, &e); err != nil {
			reject = err.(*event.Reject) //nolint:errorlint // Decode returns nothing else
		}
		f.set.Apply(m.Stored.UnixNano(), &e, reject)
	}
	return series(f.set, f.set.Clock())
}

// metricOf finds the metric that a series such as `name{label="value"}` is about. Capture group 2
// is normally the metric name, without a histogram suffix. A bot_label_overflow_total series is
// about the metric named in its "metric" label, which is captured in group 1 instead.
var metricOf = regexp.MustCompile(`^bot_label_overflow_total\{.*metric="(.*?)"|^(.*?)(?:_bucket|_sum|_count)?(?:\{|$)`)

// referenceMetrics is the set of metrics that the reference implementation computes. The other
// metrics simply count event fields, so the modules' examples are enough to test them.
var referenceMetrics = func() map[string]bool {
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
	defined := allDefs()
	maps.DeleteFunc(names, func(name string, _ bool) bool { // drop metrics whose KPI module was deleted from the repository
		return !slices.ContainsFunc(defined, func(d *metric.Def) bool { return d.Name == name })
	})
	return names
}()

// keepComparable removes the metrics that the reference implementation does not compute, and all
// series whose value is 0. The golden files in testdata cover both.
func keepComparable(series map[string]float64) map[string]float64 {
	maps.DeleteFunc(series, func(id string, v float64) bool {
		if v == 0 {
			return true
		}
		if name, _, _ := strings.Cut(id, "{"); name != LabelOverflow.Name && referenceMetrics[strings.TrimSuffix(name, "_bucket")] {
			return false // the usual case needs no regular expression
		}
		m := metricOf.FindStringSubmatch(id)
		return !referenceMetrics[m[1]+m[2]]
	})
	return series
}

// This test compares intermediate results with the reference implementation, every few messages.
// That is slow, so the stream is short.
func TestPrefixesMatchReference(t *testing.T) {
	mode := referenceModes()[slices.IndexFunc(referenceModes(), func(m referenceMode) bool { return m.name == "stories" })]
	messages := reference.Messages(mode.stream(99, 150))
	for n := 1; n <= len(messages); n += scaled(3, 12) {
		if compareWithReference(t, mode, messages[:n]); t.Failed() {
			return
		}
	}
}
