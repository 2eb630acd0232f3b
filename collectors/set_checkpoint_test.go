package collectors

import (
	"bytes"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/reference"
)

// encodeSections encodes a snapshot as writing a checkpoint would.
func encodeSections(sections []codec.Section) []RawSection {
	var list []RawSection
	for _, s := range sections {
		w := codec.NewWriter(nil)
		s.Write(w)
		list = append(list, RawSection{s.Name, s.Version, w.Bytes()})
	}
	return list
}

// restarted returns a replayer that resumes from a checkpoint of f.
func (f *replayer) restarted(t require.TestingT) *replayer {
	next := &replayer{set: New(f.set.cfg), decoder: f.decoder, stored: f.stored}
	require.NoError(t, next.set.Restore(encodeSections(f.set.Sections())))
	return next
}

func (f *replayer) applyAll(lines [][]byte) {
	for _, line := range lines {
		f.apply(line)
	}
}

// requireSameState checks that two Sets have identical checkpoint sections and identical metrics.
func requireSameState(t require.TestingT, want, have *Set) {
	requireSameSections(t, encodeSections(want.Sections()), encodeSections(have.Sections()))
	wantSeries := series(want, want.Clock())
	haveSeries := series(have, have.Clock())
	for id, value := range wantSeries {
		if got, ok := haveSeries[id]; !ok || got != value {
			require.Failf(t, "series differs", "%s is %v (present: %t), expected %v", id, got, ok, value)
		}
	}
	require.Zero(t, len(haveSeries)-len(wantSeries), "number of unexpected series")
}

func requireSameSections(t require.TestingT, want, have []RawSection) {
	require.Len(t, have, len(want))
	for i := range want {
		require.Equal(t, want[i].Name, have[i].Name)
		require.Equal(t, want[i].Version, have[i].Version)
		requireSameBytes(t, want[i].Name, want[i].Data, have[i].Data)
	}
}

// requireSameBytes shows the first difference, with the preceding bytes, which often name the metric.
func requireSameBytes(t require.TestingT, section string, want, have []byte) {
	if bytes.Equal(want, have) {
		return
	}
	at := 0
	for at < min(len(want), len(have)) && want[at] == have[at] {
		at++
	}
	const shown = 40
	require.Failf(t, "section "+section+" differs", "at byte %d, after %q:\nwant %q\nhave %q",
		at, want[max(0, at-shown):at], want[at:min(len(want), at+shown)], have[at:min(len(have), at+shown)])
}

// Restarting from a checkpoint must not change the metrics computed from the example events in
// testdata. The test tries a single restart before each event in turn. It also tries a run that
// restarts after every event.
func TestRestartsDoNotChangeExamples(t *testing.T) {
	testutil.Slow(t)
	for _, c := range Catalog() {
		t.Run(c.Name, func(t *testing.T) {
			g := readExample(t, c.Name)
			whole := g.replayer()
			whole.applyAll(g.events)
			alwaysRestarted, running := g.replayer(), g.replayer()
			for i, line := range g.events {
				split := running.restarted(t)
				requireSameState(t, running.set, split.set)
				split.applyAll(g.events[i:])
				requireSameState(t, whole.set, split.set)

				running.apply(line)
				alwaysRestarted.apply(line)
				alwaysRestarted = alwaysRestarted.restarted(t)
			}
			requireSameState(t, whole.set, alwaysRestarted.set)
		})
	}
}

// someStream draws a random event stream and settings for a property test. Some of the settings
// have low limits, so that the stream exceeds them.
func someStream(t *rapid.T) (Config, [][]byte) {
	cfg := Defaults()
	stream := rapid.SampledFrom([]func(int64, int) []byte{reference.Stream, reference.Stories, reference.DeskStories}).Draw(t, "stream")
	switch rapid.SampledFrom([]string{"defaults", "wide", "small"}).Draw(t, "settings") {
	case "wide":
		stream = reference.HighCardinalityStream
		cfg.MaxAgents, cfg.MaxClicks, cfg.MaxCustom = 20, 20, 20
	case "small":
		cfg.MaxBots, cfg.MaxChannels, cfg.MaxAgents, cfg.MaxClicks, cfg.MaxCustom = 1, 2, 1, 2, 1
		cfg.Session.MaxChats, cfg.Session.DedupMax, cfg.Session.MaxMessages = 3, 5, 2
		cfg.Session.MaxDevices, cfg.Session.MaxBrowsers = 1, 2
		cfg.Session.Retention = cfg.Session.Windows[2]
		cfg.Session.Location = time.FixedZone("east", 9*3600+1800)
	}
	n := rapid.IntRange(1, 400).Draw(t, "lines")
	return cfg, lines(stream(rapid.Int64Range(0, 1<<40).Draw(t, "seed"), n))
}

func TestRestartsDoNotChangeRandomStreams(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		cfg, all := someStream(t)
		whole := newReplayer(cfg)
		whole.applyAll(all)

		cuts := rapid.SliceOfN(rapid.IntRange(0, len(all)), 0, 4).Draw(t, "cuts")
		slices.Sort(cuts)
		split, from := newReplayer(cfg), 0
		for _, cut := range cuts {
			split.applyAll(all[from:cut])
			split, from = split.restarted(t), cut
		}
		split.applyAll(all[from:])
		requireSameState(t, whole.set, split.set)
	})
}

// A snapshot must not change when more events are applied before it is encoded. The test compares
// it with the snapshot of a second Set that received no further events.
func TestSnapshotsAreUnaffectedByLaterEvents(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		cfg, all := someStream(t)
		first := rapid.IntRange(0, len(all)).Draw(t, "first")
		second := rapid.IntRange(first, len(all)).Draw(t, "second")

		f, twin := newReplayer(cfg), newReplayer(cfg)
		twin.applyAll(all[:first])
		f.applyAll(all[:first])
		frozen := f.set.Sections()
		f.applyAll(all[first:second])
		later := f.set.Sections()
		f.applyAll(all[second:])

		requireSameSections(t, encodeSections(twin.set.Sections()), encodeSections(frozen))
		twin = newReplayer(cfg)
		twin.applyAll(all[:second])
		requireSameSections(t, encodeSections(twin.set.Sections()), encodeSections(later))
		twin = newReplayer(cfg)
		twin.applyAll(all)
		requireSameState(t, twin.set, f.set)
		requireSameSections(t, encodeSections(later), encodeSections(later))
	})
}

// Expired users are deleted gradually, over many messages. A restart in the middle of that cleanup
// must not change the result.
func TestRestartsDoNotChangeUserExpiry(t *testing.T) {
	whole, split := newReplayer(Defaults()), newReplayer(Defaults())
	seen := func(f *replayer, user int, hour int64) {
		f.set.Apply(hour*int64(time.Hour), &event.Event{
			Kind: event.CSATSubmitted, ID: fmt.Sprint(user, hour), Source: "s", Bot: "b", Channel: "web", Chat: "c",
			User: fmt.Sprint(user), Score: 5,
		}, nil)
	}
	for user := range 3000 {
		seen(whole, user, 500_000)
		seen(split, user, 500_000)
	}
	retention := int64(Defaults().Session.Retention / time.Hour)
	for n := range int64(60) {
		for user := range 30 { // vary the traffic, so that some hours have too few messages to finish the cleanup
			if user%(1+int(n%5)) == 0 {
				seen(whole, user, 500_000+retention+n)
				seen(split, user, 500_000+retention+n)
			}
		}
		split = split.restarted(t)
	}
	requireSameState(t, whole.set, split.set)
	require.Equal(t, 30.0, series(whole.set, whole.set.Clock())[`bot_users_cohort{bot="b",channel="web",cohort="active",window="7d"}`])
}
