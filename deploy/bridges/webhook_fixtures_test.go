package bridges

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha1"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"hash"
	"iter"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// platform describes how a chat platform sends requests to its bridge.
type platform struct {
	keepsBuffer  bool
	name         string
	env          []string
	path         string
	replaceInput bool // replace the bridge's Kafka input with an HTTP server, so that the test can post to it
	// sign adds the platform's authentication to a request and returns the URL to call.
	sign func(header http.Header, url string, body []byte) string
}

const secret = "for-tests-only-5d0f1c"

var platforms = []platform{
	{name: "rasa", env: []string{"BOT=shop", "KAFKA_URL=unused"}, path: "/post", replaceInput: true},
	{name: "chatwoot", env: []string{"CHATWOOT_SECRET=" + secret}, path: "/shop?4=support", sign: signChatwoot},
	{name: "botpress", env: []string{"BRIDGE_TOKEN=" + secret}, path: "/shop", sign: bearer},
	{name: "bot-framework", env: []string{"BRIDGE_TOKEN=" + secret}, path: "/shop", sign: bearer},
	{name: "twilio", env: []string{"TWILIO_AUTH_TOKEN=" + secret, "PUBLIC_URL=https://bridge.example:8443"}, path: "/shop?env=prod", sign: signTwilio},
	{name: "dialogflow-cx", env: []string{"BRIDGE_TOKEN=" + secret}, path: "/shop/web", sign: inURL},
	{name: "opentelemetry", env: []string{"BRIDGE_TOKEN=" + secret}, path: "/shop/web/v1/traces", sign: bearer},
	{name: "cloudevents", env: []string{"BRIDGE_TOKEN=" + secret}, path: "/", sign: bearer},
}

// accepted returns the HTTP status with which the bridge confirms that events are stored.
func (p *platform) accepted() int {
	if p.name == "cloudevents" {
		return http.StatusAccepted
	}
	return http.StatusOK
}

func bearer(header http.Header, url string, _ []byte) string {
	header.Set("Authorization", "Bearer "+secret)
	return url
}

func inURL(_ http.Header, url string, _ []byte) string { return url + "?token=" + secret }

func signChatwoot(header http.Header, url string, body []byte) string {
	now := strconv.FormatInt(time.Now().Unix(), 10)
	header.Set("X-Chatwoot-Timestamp", now)
	header.Set("X-Chatwoot-Signature", "sha256="+hex.EncodeToString(mac(sha256.New, now+"."+string(body))))
	return url
}

// signTwilio appends the hash of the body to the URL and signs the public form of that URL, as
// Twilio does.
func signTwilio(header http.Header, address string, body []byte) string {
	query := "?"
	if strings.Contains(address, "?") {
		query = "&"
	}
	address += fmt.Sprintf("%sbodySHA256=%x", query, sha256.Sum256(body))
	h, host := sha1.New, "https://bridge.example/" // Twilio omits the port from SHA-1 signatures
	if header.Get("X-Twilio-Webhooks-Signature-Settings") != "" {
		h, host = sha256.New, "https://bridge.example:8443/"
	}
	_, public, _ := strings.Cut(strings.TrimPrefix(address, "http://"), "/")
	header.Set("X-Twilio-Signature", base64.StdEncoding.EncodeToString(mac(h, host+public)))
	return address
}

func mac(h func() hash.Hash, text string) []byte {
	m := hmac.New(h, []byte(secret))
	m.Write([]byte(text))
	return m.Sum(nil)
}

func platformNamed(t *testing.T, name string) *platform {
	t.Helper()
	i := slices.IndexFunc(platforms, func(p platform) bool { return p.name == name })
	require.GreaterOrEqual(t, i, 0, name)
	return &platforms[i]
}

func TestFixturesProduceGoldenEventsAndKPIs(t *testing.T) {
	for name := range chats {
		assert.FileExists(t, strings.Replace(name, "/", "/fixtures/", 1)+".json")
	}
	for i := range platforms {
		t.Run(platforms[i].name, func(t *testing.T) { testBridge(t, &platforms[i]) })
	}
}

// testBridge sends a platform's sample webhooks to its bridge. The resulting events and KPIs must
// match the golden files, and the events must pass "check" without hints. Sending the webhooks again
// must produce the same event IDs. Invalid requests must become dead letters.
func testBridge(t *testing.T, p *platform) {
	b := startBroker(t)
	run := p.run(t, b)
	ids := map[string]bool{}
	var lines bytes.Buffer
	events := 0
	for _, f := range fixtureFiles(t, p.name) {
		for _, body := range f.requests {
			status, answer := run.send(body)
			require.Equal(t, p.accepted(), status, "%s\n%s", body, answer)
		}
		start := lines.Len()
		for _, m := range b.stored(t, uint64(events)+1) {
			events++
			ids[m.Header.Get("Nats-Msg-Id")] = true
			assert.Equal(t, "application/cloudevents+json", m.Header.Get("Content-Type"))
			assert.Regexp(t, subject(t, m.Data), m.Subject)
			assert.NotContains(t, strings.ToLower(string(m.Data)), "sample", "message text must not be forwarded")
			lines.Write(append(m.Data, '\n'))
		}
		testChat(t, p.name+"/"+f.name, slices.Clone(lines.Bytes()[start:]))
	}
	assert.Len(t, ids, events)
	golden.File(t, filepath.Join(p.name, "events.ndjson"), lines.String())
	file := filepath.Join(t.TempDir(), "events.ndjson")
	require.NoError(t, os.WriteFile(file, lines.Bytes(), 0o600))
	assert.NotContains(t, proctest.Run(t, exec.Command(proctest.Program(t), "check", file)), "hint: ")
	golden.File(t, filepath.Join(p.name, "kpis.txt"), kpis(t, file))

	for _, body := range fixtures(t, p.name) {
		run.send(body)
	}
	for _, m := range b.stored(t, uint64(events)+1) { // resent events are stored again only if the deduplication window has passed
		assert.Contains(t, ids, m.Header.Get("Nats-Msg-Id"))
	}
	testGarbage(t, b, run)
}

func testGarbage(t *testing.T, b *broker, run *bento) {
	before := uint64(len(b.stored(t, 1)))
	garbage := []string{"", "no JSON, by Alice Sample", "null", "17", `"text"`, `{"event": {"text": "Sample"}}`, `{"event": 5}`, "{}", "\x00\xff", strings.Repeat(`{"a":`, 5000)}
	for _, text := range garbage {
		status, answer := run.send([]byte(text))
		assert.Equal(t, run.accepted(), status, "%.99s: the platform would retry forever\n%s", text, answer)
	}
	dead := b.stored(t, before+1)
	assert.GreaterOrEqual(t, len(dead), len(garbage)-1, "an empty body and null may count as the same")
	for _, m := range dead {
		assert.True(t, strings.HasPrefix(m.Subject, "bot.events.dead."+run.name+"."), m.Subject)
	}

	tried := map[string]bool{}
	for _, body := range fixtures(t, run.name) {
		like := shape(body)
		if tried[like] {
			continue
		}
		tried[like] = true
		for corrupted := range corruptions(t, body) {
			status, answer := run.send(corrupted)
			require.Equal(t, run.accepted(), status, "%s\n%s", corrupted, answer)
		}
	}
	for _, m := range b.stored(t, before+1) {
		if strings.HasPrefix(m.Subject, "bot.events.dead.") {
			assert.NotContains(t, string(m.Data), "Sample")
		} else {
			assert.NotContains(t, string(m.Data), "null", "a missing value was converted to a string")
		}
	}
	assert.NotContains(t, run.Out.String()+run.Err.String(), "Sample", "message text must not be logged")
}

var value = regexp.MustCompile(`"\w+": ?(?:"(?:[^"\\]|\\.)*"|-?[0-9.e+]+)`)

// shape reduces a request to its JSON structure, so that similar requests are tested only once. It
// removes all string and number values, except for those that identify the request type.
func shape(body []byte) string {
	return value.ReplaceAllStringFunc(string(body), func(field string) string {
		key, _, _ := strings.Cut(field, ":")
		if slices.Contains([]string{`"type"`, `"event"`, `"message_type"`}, key) {
			return field
		}
		return key
	})
}

// corruptions yields two variants of a request for each value in it: one with null and one with a
// value of another type.
func corruptions(t *testing.T, body []byte) iter.Seq[[]byte] {
	t.Helper()
	var whole any
	require.NoError(t, json.Unmarshal(body, &whole))
	return func(yield func([]byte) bool) {
		var walk func(v any, set func(any)) bool
		walk = func(v any, set func(any)) bool {
			switch v := v.(type) {
			case map[string]any:
				for _, k := range slices.Sorted(maps.Keys(v)) {
					if !walk(v[k], func(to any) { v[k] = to }) {
						return false
					}
				}
			case []any:
				for i := range v {
					if !walk(v[i], func(to any) { v[i] = to }) {
						return false
					}
				}
			}
			other := any("Alice Sample")
			if _, text := v.(string); text {
				other = 5
			}
			for _, to := range []any{other, nil} {
				set(to)
				corrupted, err := json.Marshal(whole)
				if err != nil || !yield(corrupted) {
					return false
				}
			}
			set(v)
			return true
		}
		walk(whole, func(to any) { whole = to })
	}
}

// fixture is a file that contains a JSON array of a platform's requests.
type fixture struct {
	name     string
	requests []json.RawMessage
}

func fixtureFiles(t *testing.T, platform string) (all []fixture) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(platform, "fixtures", "*.json"))
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for _, file := range files {
		f := fixture{name: strings.TrimSuffix(filepath.Base(file), ".json")}
		require.NoError(t, json.Unmarshal(read(t, file), &f.requests), file)
		all = append(all, f)
	}
	return all
}

// fixtures returns all requests in a platform's fixture files.
func fixtures(t *testing.T, platform string) (all []json.RawMessage) {
	t.Helper()
	for _, f := range fixtureFiles(t, platform) {
		all = append(all, f.requests...)
	}
	return all
}

// subject returns a regular expression for the subject on which an event must be published.
func subject(t *testing.T, event []byte) string {
	t.Helper()
	var e struct {
		Data struct{ Bot, Channel, Chat, User string }
	}
	require.NoError(t, json.Unmarshal(event, &e))
	key := `\.[0-9a-f]{16}$`
	if e.Data.Chat+e.Data.User == "" {
		key = `\.[0-9a-f]{2}$`
	}
	return "^" + regexp.QuoteMeta(simulate.Subject(e.Data.Bot, e.Data.Channel)) + key
}

var counted = regexp.MustCompile(`(?m)^bot_\w+(?:_total|_sum|_count|_open)(?:\{.*\})? [^0\s].*\n`)

// kpis replays a file of events and returns the non-zero counters and sums.
func kpis(t *testing.T, file string) string {
	t.Helper()
	out, err := exec.Command(proctest.Program(t), "replay", file).Output()
	require.NoError(t, err)
	return strings.Join(counted.FindAllString(string(out), -1), "")
}
