package bridges

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// with returns a copy of the platform that adds headers to its requests.
func (p platform) with(more http.Header) *platform {
	sign := p.sign
	p.sign = func(header http.Header, url string, body []byte) string {
		for k, v := range more {
			header[k] = v
		}
		return sign(header, url, body)
	}
	return &p
}

// In CloudEvents binary mode, the headers and the body form one event. An unknown field loses its
// value but keeps its name, so that "check" can report the typo.
func TestBinaryModeCloudEventIsConverted(t *testing.T) {
	b := startBroker(t)
	run := platformNamed(t, "cloudevents").with(http.Header{
		"Ce-Specversion": {"1.0"}, "Ce-Id": {"7"}, "Ce-Source": {"/bots/shop"}, "Ce-Type": {"bot.message.user"}, "Ce-Time": {"2027-01-15T09:00:00Z"},
	}).run(t, b)
	status, answer := run.send([]byte(`{"bot": "shop", "channel": "web", "chat": "c-1", "user": "u-1", "devise": "phone of Alice Sample"}`))
	require.Equal(t, http.StatusAccepted, status, answer)
	stored := b.stored(t, 1)
	require.Len(t, stored, 1)
	assert.JSONEq(t, `{"specversion": "1.0", "id": "7", "source": "/bots/shop", "type": "bot.message.user", "time": "2027-01-15T09:00:00Z",
		"data": {"bot": "shop", "channel": "web", "chat": "c-1", "user": "u-1", "devise": ""}}`, string(stored[0].Data))
	file := filepath.Join(t.TempDir(), "event.json")
	require.NoError(t, os.WriteFile(file, stored[0].Data, 0o600))
	assert.Contains(t, proctest.Run(t, exec.Command(proctest.Program(t), "check", file)), "data.devise")
}

func TestCloudEventsBridgeForwardsBotVersion(t *testing.T) {
	b := startBroker(t)
	cloudEvents := platformNamed(t, "cloudevents")
	status, answer := cloudEvents.run(t, b).send([]byte(`{"id": "1", "botversion": "4.2.1", "data": {}}`))
	require.Equal(t, http.StatusAccepted, status, answer)
	binary := cloudEvents.with(http.Header{"Ce-Specversion": {"1.0"}, "Ce-Id": {"2"}, "Ce-Botversion": {"4.2.2"}})
	status, answer = binary.run(t, b).send([]byte(`{}`))
	require.Equal(t, http.StatusAccepted, status, answer)

	stored := b.stored(t, 1)
	require.Len(t, stored, 2)
	assert.JSONEq(t, `{"specversion": "1.0", "id": "1", "botversion": "4.2.1", "data": {}}`, string(stored[0].Data))
	assert.JSONEq(t, `{"specversion": "1.0", "id": "2", "botversion": "4.2.2", "data": {}}`, string(stored[1].Data))
}

// The OpenTelemetry Collector compresses requests by default.
func TestCompressedSpansAreAccepted(t *testing.T) {
	b := startBroker(t)
	run := platformNamed(t, "opentelemetry").with(http.Header{"Content-Encoding": {"gzip"}}).run(t, b)
	var body bytes.Buffer
	z := gzip.NewWriter(&body)
	_, err := z.Write(fixtures(t, "opentelemetry")[0])
	require.NoError(t, err)
	require.NoError(t, z.Close())
	status, answer := run.send(body.Bytes())
	require.Equal(t, http.StatusOK, status, answer)
	for _, m := range b.stored(t, 1) {
		assert.Contains(t, string(m.Data), `"type":"bot.`)
		assert.NotContains(t, m.Subject, "dead")
	}
	assert.Len(t, b.stored(t, 1), 2)
}

// SDKs send protobuf by default. They log the response, so it must say which setting to change.
func TestProtobufSpansAreRejectedWithAHint(t *testing.T) {
	b := startBroker(t)
	run := platformNamed(t, "opentelemetry").with(http.Header{"Content-Type": {"application/x-protobuf"}}).run(t, b)
	status, answer := run.send([]byte("\x0a\x02\x12\x00"))
	assert.Equal(t, http.StatusUnsupportedMediaType, status)
	assert.Equal(t, "unsupported protobuf encoding: expected OTLP/JSON; "+
		"set OTEL_EXPORTER_OTLP_PROTOCOL=http/json in the SDK, or encoding: json in the Collector", answer)
	assert.Empty(t, b.stored(t, 1))
}

func TestInvalidEventDoesNotAffectItsBatch(t *testing.T) {
	b := startBroker(t)
	run := platformNamed(t, "cloudevents").run(t, b)
	const event = `{"specversion": "1.0", %s "source": "/bots/shop", "type": "bot.message.user", "data": {"bot": "shop", "channel": "web", "chat": "c-1", "user": "u-1"}}`
	body := "[" + fmt.Sprintf(event, `"id": "1",`) + "," + fmt.Sprintf(event, "") + `, {"id": "2", "source": "/b", "type": "bot.message.user", "data": "text"}, 5, ` + fmt.Sprintf(event, `"id": "3",`) + "]"
	status, answer := run.send([]byte(body))
	require.Equal(t, http.StatusAccepted, status, answer)
	var ids, dead int
	for _, m := range b.stored(t, 1) {
		if strings.HasPrefix(m.Subject, "bot.events.dead.") {
			dead++
			assert.Contains(t, string(m.Data), "invalid event: expected an id and a data object")
		} else {
			ids++
		}
	}
	assert.Equal(t, 2, ids, "stored events")
	assert.Equal(t, 3, dead, "dead letters")
}

// A Twilio account may sign requests with a shared key. The test also uses a bot name that contains
// a space.
func TestTwilioSharedKeySignatureIsAccepted(t *testing.T) {
	b := startBroker(t)
	p := platformNamed(t, "twilio").with(http.Header{"X-Twilio-Webhooks-Signature-Settings": {"key=webhooks_sharedkey_1,algorithm=HMAC_SHA256"}})
	p.path = "/Shop%20Bot"
	status, answer := p.run(t, b).send(fixtures(t, "twilio")[0])
	require.Equal(t, http.StatusOK, status, answer)
	stored := b.stored(t, 1)
	require.Len(t, stored, 1)
	assert.Contains(t, string(stored[0].Data), `"bot":"Shop Bot"`)
}
