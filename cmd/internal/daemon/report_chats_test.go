package daemon

import (
	"bufio"
	"encoding/csv"
	"html"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/alecthomas/kingpin/v2"
	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/commandtest"
	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

const (
	enableDownloads = "--web.enable-chat-downloads"
	onLoopback      = "--web.listen-address=127.0.0.1:0"
)

// ratedChats serves a stream, and returns its URL and the day that most of its chats close on.
func ratedChats(t *testing.T) (server, day string) {
	midnight := today.AddDate(0, 0, -3)
	var events strings.Builder
	chat := func(minute time.Duration, sender, rating string) {
		at := midnight.Add(minute * time.Minute)
		sender = "/test " + sender
		events.WriteString(commandtest.EventLine(at, sender, "message.user", ""))
		events.WriteString(commandtest.EventLine(at, sender, "feedback.given", `,"message":"m","rating":"`+rating+`"`))
		events.WriteString(commandtest.EventLine(at.Add(2*time.Minute), sender, "chat.ended", ""))
	}
	chat(-600, "shop web earlier", "negative")
	chat(-1, "shop web overnight", "negative")
	chat(60, "shop web =1+1", "negative")
	chat(70, "shop web happy", "positive")
	chat(80, "shop sms by-sms", "negative")
	chat(90, "bank web of-bank", "negative")
	chat(24*60-2, "shop web ends-at-midnight", "negative")
	chat(25*60, "shop web later", "negative")
	return commandtest.ServeEvents(t, events.String()).URL(), midnight.Format(time.DateOnly)
}

var linkToChats = regexp.MustCompile(`<a href="(report[^"]*format=chats[^"]*)">([a-z ]+)</a></th><td data-value="(\d+)"`)

// downloadedChats follows the links of a page, checks each download against the number next to its link, and returns the chat IDs.
func downloadedChats(t *testing.T, address, query string) map[string][]string {
	ids := map[string][]string{}
	for _, link := range linkToChats.FindAllStringSubmatch(get(t, address+"/report?"+query), -1) {
		file := get(t, address+"/"+html.UnescapeString(link[1]))
		assert.NotContains(t, file, "u-", "user IDs")
		rows, err := csv.NewReader(strings.NewReader(file)).ReadAll()
		require.NoError(t, err)
		assert.Equal(t, link[3], strconv.Itoa(len(rows)-1), "%s in %s", link[2], query)
		for _, row := range rows[1:] {
			ids[link[2]] = append(ids[link[2]], row[slices.Index(rows[0], "chat")])
		}
	}
	return ids
}

func TestDownloadHasTheChatsThatThePageCounts(t *testing.T) {
	server, day := ratedChats(t)
	address, _ := parseDaemon(t, "--nats.url="+server, "--storage.path="+t.TempDir(), enableDownloads, onLoopback).start(t)
	period := "from=" + day + "&to=" + day

	assert.Equal(t, map[string][]string{"only negative": {"overnight", "'=1+1", "ends-at-midnight"}, "only positive": {"happy"}},
		downloadedChats(t, address, period+"&bot=shop&channel=web"))
	assert.Len(t, downloadedChats(t, address, period)["only negative"], 5)
	assert.Len(t, downloadedChats(t, address, "from=7d")["only negative"], 7)
	assert.NotEmpty(t, downloadedChats(t, address, ""))

	for query, want := range map[string]int{"": 400, "&feedback=bad": 400, "&feedback=none&segment=a": 400, "&feedback=none&bot=x": 404} {
		status, text := request(t, http.MethodGet, address+"/report?format=chats&"+period+query, "")
		assert.Equal(t, want, status, text)
	}
}

func TestPageSaysHowFarBackDownloadsReach(t *testing.T) {
	server, day := ratedChats(t)
	address, _ := parseDaemon(t, "--nats.url="+server, "--storage.path="+t.TempDir(), enableDownloads, onLoopback).start(t)
	_, js := connect(t, server)
	require.NoError(t, js.PurgeStream(cli.DefaultStream, &nats.StreamPurgeRequest{Keep: 3}))
	since := today.AddDate(0, 0, -2).Format("2 January 2006") + ", 01:00"

	assert.Contains(t, get(t, address+"/report?from=7d"), "reach back to "+since+", so downloads lack earlier chats")
	expired := address + "/report?from=" + day + "&to=" + day
	assert.Contains(t, get(t, expired), "cannot be downloaded, because the stored events reach back only to "+since)
	assert.NotRegexp(t, linkToChats, get(t, expired))
	status, text := request(t, http.MethodGet, expired+"&format=chats&feedback=only_negative", "")
	assert.Equal(t, http.StatusNotFound, status, text)
}

func TestRequestWithoutTheFlagGetsNoChats(t *testing.T) {
	server, _ := ratedChats(t)
	address, _ := parseDaemon(t, "--nats.url="+server, "--storage.path="+t.TempDir(), onLoopback).start(t)
	assert.Empty(t, downloadedChats(t, address, "from=7d"))
	assert.Contains(t, get(t, address+"/report?from=7d"), "the exporter needs "+enableDownloads)
	for format, want := range map[string]int{"chats": 403, "CHATS": 403, "csv": 200, "html": 200} {
		status, text := request(t, http.MethodGet, address+"/report?from=7d&feedback=only_negative&format="+format, "")
		assert.Equal(t, want, status, format)
		assert.NotContains(t, text, "overnight", format)
	}
}

func TestDownloadsRefuseALargeOrMissingStream(t *testing.T) {
	s := startStream(t, 2, 1)
	reader := parseDaemon(t, s.flags()...).newStreamReader(nil)
	reader.maxMessages = 1
	_, err := chatDownloads{streamReader: reader}.Since(t.Context())
	require.ErrorIs(t, err, errStreamTooLarge)

	require.NoError(t, s.js.DeleteStream("EVENTS"))
	_, err = chatDownloads{streamReader: reader}.Since(t.Context())
	require.ErrorIs(t, err, errStreamUnavailable)
}

func TestChatDownloadsNeedLoopbackOrAuthentication(t *testing.T) {
	config := func(text string) string { return "--web.config.file=" + testutil.TempFile(t, "web.yml", text) }
	const refused = "requires authentication"
	for flags, want := range map[string]string{
		"":                                  refused,
		onLoopback + ",0.0.0.0:1":           refused,
		onLoopback + ",[::1]:1,localhost:2": "",
		onLoopback + " --no-web.report":     "remove --no-web.report",
		config("basic_auth_users: {a: b}"):  "",
		config("basic_auth_users: {}"):      refused,
		config("tls_server_config: {client_auth_type: RequireAndVerifyClientCert}"): "",
		config("tls_server_config: {client_auth_type: VerifyClientCertIfGiven}"):    refused,
	} {
		app := kingpin.New("bot-exporter", "")
		serve := addServeFlags(app)
		_, err := app.Parse(strings.Fields(enableDownloads + " " + flags))
		require.NoError(t, err)
		_, err = serve.newDaemon(cli.Stdio{Err: io.Discard})
		if want == "" {
			assert.NoError(t, err, flags)
		} else {
			assert.ErrorContains(t, err, want, flags)
		}
	}
}

func TestWithoutAuthenticationOnlyLocalRequestsGetChats(t *testing.T) {
	downloads := chatDownloads{webConfigFile: testutil.TempFile(t, "web.yml", "basic_auth_users: {a: b}")}
	parse := func(client, text string) *http.Request {
		r, err := http.ReadRequest(bufio.NewReader(strings.NewReader("GET /report " + text + "\n\n")))
		require.NoError(t, err)
		r.RemoteAddr = client
		return r
	}
	const local, direct = "127.0.0.1:1", "HTTP/1.1\nHost: localhost:9850"
	others := map[string]*http.Request{
		"remote client":     parse("192.0.2.1:1", direct),
		"domain name":       parse(local, "HTTP/1.1\nHost: rebound.example.com"),
		"nginx's defaults":  parse(local, "HTTP/1.0\nHost: 127.0.0.1:9850\nConnection: close"),
		"Forwarded":         parse(local, direct+"\nForwarded: for=192.0.2.1"),
		"X-Forwarded-For":   parse(local, direct+"\nx-forwarded-for: 127.0.0.1"),
		"X-Real-IP":         parse(local, direct+"\nX-Real-IP: 192.0.2.1"),
		"Via":               parse(local, direct+"\nVia: 1.1 Caddy"),
		"header left empty": parse(local, direct+"\nX-Forwarded-For:"),
	}
	for name, r := range others {
		assert.Nil(t, downloads.Allow(r), "%s, with authentication", name)
	}

	require.NoError(t, os.WriteFile(downloads.webConfigFile, nil, 0o600))
	for name, r := range others {
		assert.NotNil(t, downloads.Allow(r), name)
	}
	assert.Nil(t, downloads.Allow(parse(local, direct)))
	assert.Nil(t, downloads.Allow(parse("[::1]:1", "HTTP/2.0\nHost: [::1]:9850")))
}

func TestProxyGetsNeitherChatsNorLinksToThem(t *testing.T) {
	server, day := ratedChats(t)
	address, _ := parseDaemon(t, "--nats.url="+server, "--storage.path="+t.TempDir(), enableDownloads, onLoopback).start(t)
	target, err := url.Parse(address)
	require.NoError(t, err)
	proxy := httptest.NewServer(httputil.NewSingleHostReverseProxy(target))
	defer proxy.Close()
	page := "/report?from=" + day + "&to=" + day

	for range 2 { // The second round gets cached pages.
		assert.Regexp(t, linkToChats, get(t, address+page))
		assert.NotContains(t, get(t, proxy.URL+page), "format=chats")
	}
	status, text := request(t, http.MethodGet, proxy.URL+page+"&format=chats&feedback=only_negative", "")
	assert.Equal(t, http.StatusForbidden, status)
	assert.Contains(t, text, "Authorization header")
}

func TestStartWarnsIfDownloadsHaveNoAuthentication(t *testing.T) {
	const warning = "chat downloads have no authentication"
	users := "--web.config.file=" + testutil.TempFile(t, "web.yml", "basic_auth_users: {a: b}")
	assert.Len(t, parseDaemon(t, onLoopback, enableDownloads).logged.lines(warning), 1)
	assert.Empty(t, parseDaemon(t, onLoopback, enableDownloads, users).logged.lines(warning))
	assert.Empty(t, parseDaemon(t, onLoopback).logged.lines(warning))
}
