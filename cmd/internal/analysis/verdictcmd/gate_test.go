package verdictcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/alecthomas/kingpin/v2"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/cmd/internal/inputflags"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/verdict"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

func TestOnlyPassApprovesTooFewChats(t *testing.T) {
	for name, c := range map[string]struct {
		result     verdict.Result
		fail, pass int
	}{
		"no worse":      {verdict.Result{Comparison: verdict.Comparison{Verdict: "may stay", New: 900}}, 0, 0},
		"worse":         {verdict.Result{Comparison: verdict.Comparison{Verdict: "worse", New: 900}}, 3, 3},
		"too few chats": {verdict.Result{Comparison: verdict.Comparison{Verdict: "too few chats", New: 9}}, 4, 0},
		"no chats":      {verdict.Result{Comparison: verdict.Comparison{Verdict: "too few chats"}}, 4, 4},
		"doubts":        {verdict.Result{Comparison: verdict.Comparison{Verdict: "too few chats", New: 9, Doubts: []string{"slow"}}}, 4, 4},
		"refusal":       {verdict.Result{Comparison: verdict.Comparison{Verdict: "cannot decide", New: 900}}, 4, 4},
	} {
		t.Run(name, func(t *testing.T) {
			for policy, want := range map[string]int{tooFewFail: c.fail, tooFewWait: c.fail, tooFewPass: c.pass} {
				g := gate{tooFew: policy, progress: io.Discard}
				require.Equal(t, want, g.exitCode(&c.result), "--too-few=%s", policy)
			}
		})
	}
}

func TestWaitEndsAtADecisionOrAtTheDeadline(t *testing.T) {
	type outcome struct {
		result *verdict.Result
		err    error
	}
	var (
		few     = outcome{result: &verdict.Result{Comparison: verdict.Comparison{Verdict: "too few chats", New: 9}}}
		good    = outcome{result: &verdict.Result{Comparison: verdict.Comparison{Verdict: "may stay"}}}
		worse   = outcome{result: &verdict.Result{Comparison: verdict.Comparison{Verdict: "worse"}}}
		refusal = outcome{result: &verdict.Result{Comparison: verdict.Comparison{Verdict: "cannot decide"}}}
		none    = outcome{err: fmt.Errorf("%w for v2", verdict.ErrNoChats)}
		empty   = outcome{err: chats.ErrNoEvents}
		outage  = outcome{err: fmt.Errorf("%w at nats://nats", jetstream.ErrNotConnected)}
		missing = outcome{err: stream.ErrNoStream}
	)
	for name, c := range map[string]struct {
		timeout  time.Duration
		outcomes []outcome // the last one repeats, and is the expected outcome
		calls    int
		waited   time.Duration
	}{
		"immediate verdict":      {4 * time.Hour, []outcome{good}, 1, 0},
		"chats arrive":           {4 * time.Hour, []outcome{none, few, worse}, 3, 45 * time.Second},
		"first events arrive":    {4 * time.Hour, []outcome{empty, few, good}, 3, 45 * time.Second},
		"refusal":                {4 * time.Hour, []outcome{few, refusal}, 2, 15 * time.Second},
		"always too few":         {4 * time.Hour, []outcome{few}, 12, 4 * time.Hour},
		"always too few in 24h":  {24 * time.Hour, []outcome{few}, 15, 24 * time.Hour},
		"never any chats":        {4 * time.Hour, []outcome{none}, 12, 4 * time.Hour},
		"short timeout":          {8 * time.Second, []outcome{few}, 5, 8 * time.Second},
		"brief outages":          {4 * time.Hour, []outcome{outage, few, outage, outage, good}, 5, time.Minute},
		"outage until deadline":  {10 * time.Minute, []outcome{few, outage}, 41, 10 * time.Minute},
		"NATS was never reached": {4 * time.Hour, []outcome{outage}, 21, 5 * time.Minute},
		"missing stream":         {4 * time.Hour, []outcome{missing}, 1, 0},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var progress strings.Builder
				g, start, calls := gate{progress: &progress, now: time.Now, after: time.After}, time.Now(), 0
				r, err := g.wait(t.Context(), start.Add(c.timeout), func(context.Context) (*verdict.Result, error) {
					o := c.outcomes[min(calls, len(c.outcomes)-1)]
					calls++
					return o.result, o.err
				})
				require.Equal(t, c.outcomes[len(c.outcomes)-1], outcome{r, err})
				require.Equal(t, c.calls, calls)
				require.Equal(t, c.waited, time.Since(start))
				require.Equal(t, calls-1, strings.Count(progress.String(), "Checking again in"))
			})
		})
	}
}

func TestWaitStopsWithoutAResultWhenCanceled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		signal := errors.New("interrupted")
		ctx, cancel := context.WithTimeoutCause(t.Context(), 100*time.Second, signal)
		defer cancel()
		g, start := gate{progress: io.Discard, now: time.Now, after: time.After}, time.Now()
		r, err := g.wait(ctx, start.Add(time.Hour), func(context.Context) (*verdict.Result, error) {
			return &verdict.Result{Comparison: verdict.Comparison{Verdict: "too few chats"}}, nil
		})
		require.ErrorIs(t, err, signal)
		require.Nil(t, r)
		require.Equal(t, 100*time.Second, time.Since(start))
	})
}

func TestWaitReportsACancellationDuringARead(t *testing.T) {
	ctx, cancel := context.WithCancelCause(t.Context())
	defer cancel(nil)
	g := gate{progress: io.Discard, now: time.Now, after: time.After}
	r, err := g.wait(ctx, time.Now().Add(time.Hour), func(context.Context) (*verdict.Result, error) {
		cancel(errors.New("interrupted"))
		return &verdict.Result{Comparison: verdict.Comparison{Verdict: "may stay"}}, nil
	})
	require.EqualError(t, err, "stopped waiting for a verdict: interrupted")
	require.Nil(t, r)
}

// The gate starts on an empty stream. During its pauses, the old version gets chats, NATS restarts,
// and a broken canary gets first a few chats and then enough.
func TestWaitFollowsARealStreamThroughAnOutage(t *testing.T) {
	testutil.Slow(t)
	server := natstest.Start(t)
	url := server.URL()

	// addChats adds n finished chats to the stream. It replaces the stream, because only a
	// restored stream can have messages from the past.
	var messages []embedded.Message
	began := time.Now().Add(-2 * time.Hour)
	addChats := func(source string, n int, answered bool) {
		add := func(at time.Time, kind, data string) {
			messages = append(messages, embedded.Message{Subject: "bot.events.shop.web", Stored: at, Data: fmt.Appendf(nil,
				`{"specversion":"1.0","id":"%d","source":%q,"type":"bot.%s","data":{"bot":"shop","channel":"web",%s}}`,
				len(messages), source, kind, data)})
		}
		for i := range n {
			at, chat := began.Add(time.Duration(i)*time.Second), fmt.Sprintf(`"chat":"c%d","user":"u%[1]d"`, len(messages))
			if add(at, "message.user", chat); answered {
				add(at, "message.bot", chat)
			}
		}
		if n > 0 {
			add(began.Add(time.Hour), "custom", `"event":"ping"`)
		}
		slices.SortStableFunc(messages, func(a, b embedded.Message) int { return a.Stored.Compare(b.Stored) })
		nc, err := jetstream.Connect(t.Context(), jetstream.Config{URLs: []string{url}})
		require.NoError(t, err)
		defer nc.Close()
		_, err = nc.Request("$JS.API.STREAM.DELETE."+cli.DefaultStream, nil, proctest.Timeout)
		require.NoError(t, err)
		settings := jetstream.StreamSettings{Name: cli.DefaultStream, Subjects: []string{"bot.events.>"}}
		require.NoError(t, server.Restore(t.Context(), settings.Config(), slices.Values(messages)))
	}
	addChats("", 0, true)
	pauses := []func(){
		func() { addChats("/v1", 600, true) },
		func() { require.NoError(t, server.Close()) },
		func() {
			server.Restart()
			addChats("/v2", 10, true)
		},
		func() { addChats("/v2", 500, false) },
	}

	app := kingpin.New("bot-exporter", "")
	cmd := app.Command("verdict", "")
	g, flags := addGateFlags(cmd), inputflags.Add(cmd, "error", cli.AnalysisCommand{Formats: []string{"text"}})
	_, err := app.Parse([]string{"verdict", "--too-few=wait", "--nats.url=" + url})
	require.NoError(t, err)
	var progress strings.Builder
	g.progress = &progress
	g.after = func(time.Duration) <-chan time.Time {
		require.NotEmpty(t, pauses, "expected a verdict after these checks:\n%s", &progress)
		pauses[0]()
		pauses = pauses[1:]
		return time.After(0)
	}
	p, err := flags.NewEvents(console.Stdio{Err: io.Discard}, "test")
	require.NoError(t, err)
	r, _, err := g.decide(t.Context(), p, verdict.Options{Old: "/v1", New: "/v2", Bot: "shop"})
	require.NoError(t, err, progress.String())
	require.Equal(t, exitWorse, g.exitCode(r))
	require.Equal(t, 510, r.New)
	require.Regexp(t, `^There is nothing to compare yet .*\nThere is nothing to compare yet .*\n`+
		`Failed to read the stream \(not connected to NATS .*\nThe release has 10 finished chats and needs .*\n$`, progress.String())
}
