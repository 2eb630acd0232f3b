package daemon

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func TestDemoStoresItsHistoryAndPrintsItsAddresses(t *testing.T) {
	file := testutil.TempFile(t, "file", "events: {type_prefix: acme., max_bytes: 200000}")
	tmp := t.TempDir()
	t.Setenv("TMPDIR", tmp)
	taken := listenLocally(t).Addr().String()
	t.Setenv("BOT_EXPORTER_RECEIVE_LISTEN_ADDRESS", taken)
	output, stop := startCommand(t, parseCommand(t, DemoCommand, "--seed=7", "--chats-per-hour=0.02", "--time.zone=Asia/Tokyo",
		"--config.file="+file, "--web.listen-address="+taken, "--nats.embedded.address="+taken, "--log.level=info", "--log.format=json"))
	address := output.find(t, `Open the report: (\S+)/report`)
	natsURL := output.find(t, `  NATS server +(\S+)`)
	waitUntilReady(t, address)
	checkDemoDownloads(t, address, output.find(t, `Open the report: (\S+)`), output.find(t, `its likely cause: (\S+)`))

	// The story is derived from the printed date, because a new week may have begun in the meantime.
	zone, err := time.LoadLocation("Asia/Tokyo")
	require.NoError(t, err)
	date := output.find(t, `--to=(\S+)`)
	thursday, err := time.ParseInLocation(time.DateOnly, date, zone)
	require.NoError(t, err)
	assert.Equal(t, []string{fmt.Sprintf("  %s verdict --bot=shop --to=%s --time.zone=Asia/Tokyo --config.file=%s --nats.url=%s",
		cli.SuggestedProgram(), date, file, natsURL)}, output.lines(" verdict "))
	assert.Len(t, output.lines("Send an event  curl -s http://127.0.0.1:"), 1)
	assert.Len(t, output.lines(`"msg":"starting bot-exporter"`), 1)

	_, js := connect(t, natsURL)
	info := streamInfo(t, js, "BOT_EVENTS")
	assert.Equal(t, 110*oneDay, info.Config.MaxAge)
	assert.GreaterOrEqual(t, info.Config.MaxMsgSize, int32(200_000))
	story := newDemoStory(thursday.Add(4 * oneDay))
	var untilSunday uint64
	for range story.simulator(7, 0.02).Until(story.incident.At) {
		untilSunday++
	}
	assert.GreaterOrEqual(t, info.State.Msgs, untilSunday)
	first, err := js.GetMsg("BOT_EVENTS", 1)
	require.NoError(t, err)
	at, e := story.simulator(7, 0.02).Next()
	assert.Equal(t, "bot.events."+e.Bot+"."+e.Channel, first.Subject)
	assert.Equal(t, at.UTC(), first.Time.UTC())
	assert.JSONEq(t, string(e.AppendJSON(nil, "acme.")), string(first.Data))

	stop()
	left, err := os.ReadDir(tmp)
	require.NoError(t, err)
	assert.Empty(t, left)
}

// checkDemoDownloads checks that a browser can download chats after it has opened one of the printed links, and not otherwise.
func checkDemoDownloads(t *testing.T, address string, links ...string) {
	downloadAfter := func(link string) (status int) {
		jar, err := cookiejar.New(nil)
		require.NoError(t, err)
		for _, target := range []string{link, address + "/report?format=chats&from=60d"} {
			r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, target, http.NoBody)
			require.NoError(t, err)
			status, _ = proctest.Do(&http.Client{Jar: jar}, r)
		}
		return status
	}
	for _, link := range links {
		assert.Equal(t, http.StatusOK, downloadAfter(link), link)
	}
	for _, path := range []string{"/", "/?token=", "/?token=wrong"} {
		assert.Equal(t, http.StatusForbidden, downloadAfter(address+path), path)
	}
}

func TestDemoAcceptsOnlyItsOwnToken(t *testing.T) {
	downloads := chatDownloads{demoToken: "right"}
	for token, want := range map[string]bool{"right": true, "wrong": false, "": false} {
		inLink := httptest.NewRequest(http.MethodGet, "/report?token="+token, http.NoBody)
		assert.Equal(t, want, downloads.Allow(inLink) == nil, "link with %q", token)
		inCookie := httptest.NewRequest(http.MethodGet, "/report", http.NoBody)
		inCookie.Header.Set("Cookie", demoCookie+"="+token)
		assert.Equal(t, want, downloads.Allow(inCookie) == nil, "cookie with %q", token)
	}
}

func TestLiveTrafficOfTheDemoHasTheTypePrefix(t *testing.T) {
	s := startStream(t, 1)
	d := parseDaemon(t, "--config.file="+testutil.TempFile(t, "file", "events: {type_prefix: acme.}"))
	_, err := jetstream.EnsureStream(t.Context(), s.nc, jetstream.StreamSettings{Name: d.source.Stream, Subjects: d.source.Subjects})
	require.NoError(t, err)
	sim := simulate.New(simulate.Config{Seed: 1, Start: time.Now().Add(-time.Hour), ChatsPerHour: 20, Flat: true})
	require.Error(t, d.publishTraffic(t.Context(), "://", sim))
	require.Error(t, parseDaemon(t, s.flags()...).publishTraffic(t.Context(), s.server.URL(), sim), "the subjects belong to another stream")
	inBackground(t, func(ctx context.Context) error { return d.publishTraffic(ctx, s.server.URL(), sim) })
	proctest.Until(t, "an event is stored", func() bool { return streamInfo(t, s.js, "BOT_EVENTS").State.Msgs > 0 }, d.logged.String)
	first, err := s.js.GetMsg("BOT_EVENTS", 1)
	require.NoError(t, err)
	assert.Contains(t, string(first.Data), `"type":"acme.`)
}

func TestDemoReplacesOnlyAPortThatIsInUse(t *testing.T) {
	l, err := net.Listen("tcp", proctest.Loopback()+":0")
	require.NoError(t, err)
	address := l.Addr().String()
	assert.Equal(t, proctest.Loopback()+":0", freeAddress(address))
	require.NoError(t, l.Close())
	for range 2 { // The function must not keep the port.
		assert.Equal(t, address, freeAddress(address))
	}
	assert.Equal(t, "invalid", freeAddress("invalid"))
}
