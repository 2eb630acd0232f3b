package deploytest

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func TestReportPageNeedsNoFurtherNATSPermissions(t *testing.T) {
	testutil.Slow(t)
	shipped, _ := natsConfig(t, "mtls.conf")
	s := natstest.Start(t, func(o *server.Options) { o.Users = shipped.Users })
	admin, err := nats.Connect(s.URL(), nats.UserInfo("admin", password))
	require.NoError(t, err)
	defer admin.Close()
	_, err = jetstream.EnsureStream(t.Context(), admin, jetstream.StreamSettings{Name: "BOT_EVENTS", Subjects: []string{"bot.events.>"}})
	require.NoError(t, err)
	file := testutil.TempFile(t, "password", password)
	login := func(user string) []string {
		return []string{"--nats.user=" + user, "--nats.password-file=" + file, "--nats.inbox-prefix=_INBOX_" + user}
	}
	bot, err := nats.Connect(s.URL(), nats.UserInfo("bot", password), nats.CustomInboxPrefix("_INBOX_bot"))
	require.NoError(t, err)
	defer bot.Close()
	_, err = bot.Request("bot.events.shop.web", []byte(`{"specversion":"1.0","id":"1","source":"/t","type":"bot.message.user",`+
		`"data":{"bot":"shop","channel":"web","chat":"c","user":"u"}}`), proctest.Timeout)
	require.NoError(t, err)

	p := proctest.Listening(proctest.Start(t, exec.Command(proctest.Program(t), append(login("exporter"), "--nats.url="+s.URL(),
		"--web.listen-address=127.0.0.1:0", "--storage.path="+t.TempDir())...)))
	p.Ready()
	p.Reportable(1)
	status, csv := p.Get("/report?from=61m&format=csv") // this period needs a replay
	require.Equal(t, http.StatusOK, status, csv)
	require.Contains(t, csv, "Messages,Messages,count,1,")
	js, err := admin.JetStream()
	require.NoError(t, err)
	info, err := js.StreamInfo("BOT_EVENTS")
	require.NoError(t, err)
	require.Equal(t, 1, info.State.Consumers, "the report must have deleted its consumer")
}

// BenchmarkReportPage compares /report with the report command on a million stored events, for periods that a
// download must replay. It then measures how twenty clients that request different periods affect scrapes, counting and memory.
func BenchmarkReportPage(b *testing.B) {
	const events, clients = 1_000_000, 20
	url, nc := unsyncedBroker(b)
	sim := simulate.New(simulate.Config{Seed: 1, Start: time.Now().Add(-20 * time.Hour), ChatsPerHour: 5000, Flat: true})
	for i := 1; i <= events; i++ {
		_, e := sim.Next()
		subject, data := simulate.Subject(e.Bot, e.Channel), e.AppendJSON(nil, "")
		if i%2000 != 0 {
			require.NoError(b, nc.Publish(subject, data))
			continue
		}
		_, err := nc.Request(subject, data, proctest.Timeout) // Wait now and then, so that the server's queue cannot overflow.
		require.NoError(b, err)
	}
	p := exporterOf(b, url)
	p.Applied(events)
	var minutes atomic.Int64
	newPeriod := func() string { return fmt.Sprintf("%dm", 60+minutes.Add(1)) }
	ctx, leave := context.WithCancel(b.Context())
	defer leave()
	get := func() int {
		request, _ := http.NewRequestWithContext(ctx, http.MethodGet, p.URL()+"/report?format=csv&from="+newPeriod(), http.NoBody)
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			return 0
		}
		defer response.Body.Close()
		_, _ = io.Copy(io.Discard, response.Body)
		return response.StatusCode
	}
	js, err := nc.JetStream()
	require.NoError(b, err)
	// probe publishes an event and scrapes until the event is visible, ten times a second. It reports the
	// duration of the scrapes, the delay of the events and the largest resident memory.
	probe := func(phase string, done func(samples int) bool) {
		var scrapes, delays []float64
		memory := 0.0
		for tick := time.Tick(100 * time.Millisecond); !done(len(delays)); <-tick {
			published := time.Now()
			ack, err := js.Publish("bot.events.shop.web", []byte("{}"))
			require.NoError(b, err)
			for applied := 0.0; applied < float64(ack.Sequence); {
				start := time.Now()
				status, page := p.Get("/metrics")
				require.Equal(b, http.StatusOK, status)
				scrapes = append(scrapes, time.Since(start).Seconds()*1000)
				applied, memory = sample(page, "bot_exporter_applied_sequence"), max(memory, sample(page, "process_resident_memory_bytes"))
			}
			delays = append(delays, time.Since(published).Seconds()*1000)
		}
		for name, list := range map[string][]float64{"scrape": scrapes, "event": delays} {
			slices.Sort(list)
			b.ReportMetric(list[len(list)/2], "ms-"+name+"-median-"+phase)
			b.ReportMetric(list[len(list)*99/100], "ms-"+name+"-99%-"+phase)
		}
		b.ReportMetric(memory/1e6, "MB-"+phase)
	}

	var command, page time.Duration
	for b.Loop() {
		start := time.Now()
		proctest.Run(b, exec.Command(proctest.Program(b), "report", "--nats.url="+url, "--format=html", "--from="+newPeriod()))
		between := time.Now()
		require.Equal(b, http.StatusOK, get())
		command, page = command+between.Sub(start), page+time.Since(between)
	}
	b.ReportMetric(command.Seconds()/float64(b.N), "s-command")
	b.ReportMetric(page.Seconds()/float64(b.N), "s-page")
	b.ReportMetric(page.Seconds()/command.Seconds(), "page/command")

	probe("idle", func(samples int) bool { return samples == 100 })
	var served, refused, answered atomic.Int64
	var load sync.WaitGroup
	for range clients {
		load.Go(func() {
			defer answered.Add(1)
			switch get() {
			case http.StatusOK:
				served.Add(1)
			case http.StatusServiceUnavailable:
				refused.Add(1)
			}
		})
	}
	probe("busy", func(samples int) bool { return samples > 0 && (served.Load() >= 3 || answered.Load() == clients) })
	leave()
	load.Wait()
	require.GreaterOrEqual(b, served.Load(), int64(3))
	b.ReportMetric(float64(refused.Load()), "refused")
}
