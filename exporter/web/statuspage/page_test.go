package statuspage

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes/watcher"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/enginetest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
	"github.com/bot-exporter/bot-exporter/exporter/web"
)

// The scenario has one chat with a handover, one chat that the bot handled alone, invalid events,
// and several problems that the status page warns about.
func TestStatusPageAndKPIsMatchGoldenFile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, n := enginetest.NewSource(), 0
		add := func(after time.Duration, e event.Event) { // synctest's clock starts at 2000-01-01
			n++
			at := time.Now().Add(after)
			e.ID, e.Time, e.HasTime = fmt.Sprint(n), at.UnixNano(), true
			if e.Source == "" {
				e.Source = "/shop"
			}
			e.Bot, e.Channel = "shop", "web"
			s.Messages = append(s.Messages, stream.Message{Seq: uint64(n), Time: at.UnixNano(), Data: e.AppendJSON(nil, "")})
		}
		guide := event.Agent{ID: "a-1", Name: "Guide", Kind: event.KindAgent}
		for i, e := range []event.Event{
			{Kind: event.MessageUser, Topic: "returns"},
			{Kind: event.MessageBot, Message: "m-1", Reviewable: true, Agent: guide},
			{Kind: event.FeedbackGiven, Message: "m-1", Rating: event.Positive},
			{Kind: event.AgentTriggered, Agent: guide},
			{Kind: event.ElementClicked, Element: event.Link, Title: "<Shop> & more", Target: event.TargetURL, Destination: "https://example.org/a?b"},
			{Kind: event.HandoverRequested},
			{Kind: event.HandoverAccepted},
			{Kind: event.MessageOperator},
			{Kind: event.ChatEnded, Resolved: true},
			{Kind: event.CSATSubmitted, Score: 4},
		} {
			e.Chat, e.User = "c-1", "u-1"
			add(time.Duration(i)*10*time.Second, e)
		}
		add(time.Hour, event.Event{Kind: event.MessageUser, Chat: "c-2", User: "u-2", Source: mistakes.TraceSourcePrefix + "shop"})
		add(time.Hour+time.Second, event.Event{Kind: event.MessageUser, Chat: "c-2", User: "u-2"})
		add(time.Hour+time.Second, event.Event{Kind: event.LLMCalled, Provider: "p", Model: "m", Currency: "EUR", Cost: 25e7, HasCost: true, Duration: 15e8, HasDuration: true})
		add(time.Hour+time.Second, event.Event{Kind: event.LLMCalled, Provider: "p", Model: "m", Currency: "USD", Cost: 5e8, HasCost: true, Error: "timeout"})
		add(time.Hour+time.Second, event.Event{Kind: event.LLMCalled, Provider: "p", Model: "large", Tokens: event.Tokens{Input: 5}})
		add(time.Hour+time.Second, event.Event{Kind: event.ToolCalled, Tool: "search"})
		late := event.New(event.MessageUser, "/bank", "1", time.Now().Add(-71*time.Hour))
		late.Bot, late.Channel, late.Chat, late.User = "bank", "voice", "c-3", "u-3"
		letter, err := (&event.Reject{Reason: event.InvalidValue, Kind: event.CSATSubmitted, Field: "data.score", ReceiverRejected: 7}).DeadLetter("/receive", "1")
		require.NoError(t, err)
		for _, data := range [][]byte{late.AppendJSON(nil, ""), letter, []byte("{")} {
			n++
			s.Messages = append(s.Messages, stream.Message{Seq: uint64(n), Time: time.Now().Add(2 * time.Hour).UnixNano(), Data: data})
		}

		time.Sleep(2*time.Hour + time.Minute)
		cfg := config.Defaults()
		cfg.WatchInterval, cfg.CheckpointInterval = 24*time.Hour, 24*time.Hour
		cfg.KPIs.Session.Windows = []time.Duration{time.Hour, 30 * time.Hour}
		e, err := engine.New(cfg, enginetest.Store{Err: errors.New("the disk is full")}, slog.New(slog.DiscardHandler))
		require.NoError(t, err)
		w := watcher.New(e, slog.New(slog.DiscardHandler))
		ctx, end := context.WithCancel(t.Context())
		done := make(chan error, 1)
		go func() { done <- e.Run(ctx, s) }()
		defer func() { end(); <-done }()
		e.SetAdvice([]stream.Advice{{Setting: "max_age", Reason: "the stream deletes messages after 1h0m0s"}})
		for reason, n := range map[string]float64{"unauthorized": 5, "not_found": 3, "malformed": 9} {
			e.Registry().MustRegister(prometheus.NewCounterFunc(prometheus.CounterOpts{Name: self.ReceiverRejected.Name, ConstLabels: prometheus.Labels{"reason": reason}}, func() float64 { return n }))
		}
		synctest.Wait()

		grafana, _ := url.Parse("https://example.org/grafana/")
		statusPage := New(e, w, Options{
			SettingFlags: []string{"--time.zone=Asia/Tokyo"}, ReportFlags: []string{"--storage.path=/data"},
			Grafana: grafana, Windows: cfg.KPIs.Session.Windows, ConnectionFlags: []string{"--nats.url=nats://n", "--nats.stream=S"},
		})
		pages := web.Handler(e, web.Options{Log: slog.New(slog.DiscardHandler), StatusPage: statusPage})
		get := func(path string) string {
			w := httptest.NewRecorder()
			pages.ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, http.NoBody))
			return w.Body.String()
		}
		_, page, _ := strings.Cut(get("/"), "<main>\n")
		page = strings.Replace(page, versionString(), "VERSION", 1)
		// Drop the rows whose value is 0 or missing.
		page += regexp.MustCompile(`(?m)^.*,(0|0\.0)?\n`).ReplaceAllString(strings.ReplaceAll(get("/kpis.csv"), "\r", ""), "")
		require.Contains(t, get("/metrics"), "\n"+self.ScrapeDuration.Name+"_count 3\n", "one snapshot per request")
		golden.File(t, "testdata/landing.txt", page)

		for range 2 { // after two weeks of data, the suggested command no longer needs --from
			require.Contains(t, get("/"), "bot-exporter report --from=1999-12-31 ")
			time.Sleep(13 * 24 * time.Hour)
		}
		require.Contains(t, get("/"), "bot-exporter report --nats.url")
	})
}

func TestRejectedRequestsOmitZeroCounts(t *testing.T) {
	for want, counted := range map[string]map[string]float64{
		"": {"unauthorized": 0, "not_found": 0},
		"2 requests without a valid token or password (401)": {"unauthorized": 2, "not_found": 0},
		"3 requests to an unknown path (404)":                {"not_found": 3, "unauthorized": 0},
		"1 request to an unknown path (404)":                 {"not_found": 1},
		"4 requests from a web page (403)":                   {"cross_origin": 4},
		"5 requests over the rate limit (429)":               {"rate_limited": 5},

		"6 requests with TLS to a port without TLS (start the sender's endpoint with http://)": {"unexpected_tls": 6},
	} {
		t.Run(want, func(t *testing.T) {
			r := prometheus.NewRegistry()
			for reason, n := range counted {
				r.MustRegister(prometheus.NewCounterFunc(prometheus.CounterOpts{Name: self.ReceiverRejected.Name, ConstLabels: prometheus.Labels{"reason": reason}}, func() float64 { return n }))
			}
			early, _ := describeRejections(r, nil)
			require.Equal(t, want, early)
		})
	}
}

func TestStatusPageShowsClockSkewAndReceiverRejections(t *testing.T) {
	letter, err := (&event.Reject{Reason: event.InvalidValue, Kind: event.MessageUser, Field: "data.chat", ReceiverRejected: 7}).DeadLetter("/receive", "1")
	require.NoError(t, err)
	now := time.Now()
	list := []stream.Message{{Data: letter}}
	for bot, age := range map[string]time.Duration{"shop": 3*24*time.Hour + time.Minute, "bank": -2*time.Hour - time.Minute, "desk": time.Hour} {
		e := event.New(event.MessageUser, "/b", bot, now.Add(-age))
		e.Bot, e.Channel, e.Chat, e.User = bot, "web", "c-1", "u-1"
		list = append(list, stream.Message{Data: e.AppendJSON(nil, "")})
	}
	for i := range list {
		list[i].Seq, list[i].Time = uint64(i+1), now.UnixNano()
	}
	r := run(t, Options{}, list...)
	r.Registry().MustRegister(prometheus.NewCounterFunc(prometheus.CounterOpts{Name: self.ReceiverRejected.Name, ConstLabels: prometheus.Labels{"reason": "unauthorized"}}, func() float64 { return 5 }))
	text := r.page()
	for _, want := range []string{
		"<td>invalid_value</td><td>data.chat</td><td>bot.message.user</td><td>7 (rejected by the receiver)</td>", "<dt>Rejected messages</dt><dd>7</dd>",
		"bot shop have timestamps about 3 days in the past, so they are counted at the time they were received. Check the bot&#39;s clock",
		"bot bank have timestamps about 2 hours in the future, so they are counted at the time they were received",
		"the receiver has rejected 5 requests without a valid token or password (401).",
	} {
		require.Contains(t, text, want)
	}
	require.NotContains(t, text, "bot desk", "a delay of one hour is not clock skew")
	require.Equal(t, 2, strings.Count(text, "Suspicious timestamps."))
}
