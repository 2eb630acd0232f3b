package verdictcmd

import (
	"context"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/alecthomas/kingpin/v2"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/commandtest"
	"github.com/bot-exporter/bot-exporter/cmd/internal/suggest"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/analysistest"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/verdict"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

var december = analysistest.December

func TestVerdictPrintsEveryPartOfAResult(t *testing.T) {
	steady := []verdict.Change{{KPI: collectors.Containment, Old: 0.8, New: 0.7999, Difference: -0.0001, Margin: 0.03, Tolerance: 0.02, Assessment: verdict.NotSignificant}}
	bot := func(name string, before, since int) verdict.BotResult {
		return verdict.BotResult{Bot: name, Comparison: verdict.Comparison{
			Verdict: verdict.TooFewChats, Old: before, New: since, KPIs: steady, Passed: steady, Notes: []string{"A note about " + name + "."},
		}}
	}
	r := verdict.Result{
		Comparison: verdict.Comparison{Verdict: verdict.TooFewChats, Old: 300, New: 100, ChatsNeeded: 70, Doubts: []string{"A doubt."}, Question: "CSAT score"},
		Bots:       []verdict.BotResult{bot("enough", 30, 31), bot("few-old", 29, 40), bot("few-new", 40, 29), bot("doubted", 5, 4)},
		Since:      december(3, 8, 0), SharedChats: 1, Unfinished: 6,
	}
	r.MoreChatsMayHelp = true
	r.Bots[3].Doubts = r.Doubts
	r.Bots[3].Question = "Fallback rate"
	var out strings.Builder
	show := func(title string) {
		fmt.Fprintf(&out, "== %s\n", title)
		require.NoError(t, printResult(&out, &r, "selected", suggest.FollowUp{Program: "bot-exporter", Segment: "acme", Check: "bot-exporter check"}))
	}
	show("several bots")
	r.Bots = r.Bots[:1]
	r.Unfinished = 5
	r.SharedChats = 0
	show("one bot")
	r.Bots = nil
	r.Question = "it's"
	show("question that cannot be pasted")
	r.Question = ""
	r.MoreChatsMayHelp = false
	show("no question, and more chats do not help")
	r.Verdict = verdict.Worse
	r.Rejections = []verdict.Rejection{{Reason: "malformed", Expected: 2, New: 48}}
	show("rejected events")
	golden.File(t, "testdata/output.txt", out.String())
}

func TestGateSaysWhatItWaitsFor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		app := kingpin.New("", "")
		g := addGateFlags(app.Command("verdict", ""))
		kingpin.MustParse(app.Parse([]string{"verdict"}))
		var progress strings.Builder
		g.progress = &progress
		errs := []error{nil, chats.ErrNoMatch, chats.ErrNoSegmentMatch, io.EOF}
		_, err := g.wait(t.Context(), time.Now().Add(g.timeout), func(context.Context) (*verdict.Result, error) {
			err := errs[0]
			errs = errs[1:]
			return &verdict.Result{Comparison: verdict.Comparison{Verdict: verdict.TooFewChats, Old: 5, New: 9, ChatsNeeded: 70}}, err
		})
		require.ErrorIs(t, err, io.EOF)
		require.Equal(t, `The release has 9 finished chats and needs about 70 more. Checking again in 15s; the deadline is in 4h0m0s.
There is nothing to compare yet (no chats match --bot and --channel). Checking again in 30s; the deadline is in 3h59m45s.
There is nothing to compare yet (no chats match --segment). Checking again in 1m0s; the deadline is in 3h59m15s.
`, progress.String())
	})
}

func TestGateWaitsOnlyUntilTheChatsOfThePeriodHaveFinished(t *testing.T) {
	in := commandtest.NewInput(t, "--nats.url="+analysistest.ServeEvents(t, analysistest.ExampleFiles()["short.ndjson"]).URL())
	for to, deadline := range map[time.Time]time.Time{{}: december(3, 9, 2), december(3, 8, 50): december(3, 9, 1), december(4, 0, 0): december(3, 9, 2)} {
		now := december(3, 9, 0)
		g := gate{tooFew: tooFewWait, timeout: 2 * time.Minute, progress: io.Discard, now: func() time.Time { return now }}
		g.after = func(pause time.Duration) <-chan time.Time {
			now = now.Add(pause)
			return time.After(0)
		}
		_, read, err := g.decide(t.Context(), in, verdict.Options{Bot: "other", To: to})
		require.ErrorIs(t, err, chats.ErrNoMatch)
		require.Equal(t, deadline, now)
		require.EqualValues(t, 24, read.StreamSize)
	}
}

func TestEachToleranceHasItsOwnFlag(t *testing.T) {
	for flag, want := range map[string]verdict.Tolerances{
		"--tolerance.cost=10%": {Cost: 0.1, Latency: 0.25}, "--tolerance.latency=1000000%": {Cost: 0.25, Latency: 10000},
	} {
		app := kingpin.New("", "")
		got := addToleranceFlags(app.Command("verdict", ""))
		_, err := app.Parse([]string{"verdict", flag})
		require.NoError(t, err)
		require.Equal(t, want, *got)
	}
}

func TestVerdictDoesNotAskForMoreChatsIfTheReleasesShareNoUsers(t *testing.T) {
	r := &verdict.Result{Comparison: verdict.Comparison{Verdict: verdict.TooFewChats, ChatsNeeded: 600, NoCommonUsers: true}}
	var out strings.Builder
	require.NoError(t, printResult(&out, r, "", suggest.FollowUp{}))
	require.Contains(t, out.String(), "hardly any group of users in common")
	require.Contains(t, out.String(), "accept this result with --too-few=pass")
	require.NotContains(t, out.String(), "more chats")
}
