package deploytest

import (
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func TestVictoriaMetricsScrapes(t *testing.T) {
	program := proctest.Tool(t, "VICTORIA_METRICS")
	exporter := proctest.Listening(proctest.Start(t, exec.Command(proctest.Program(t), "demo",
		"--web.listen-address=127.0.0.1:0", "--nats.embedded.address=127.0.0.1:0", "--receive.listen-address=127.0.0.1:0", "--chats-per-hour=100", "--log.level=info")))
	config := filepath.Join(t.TempDir(), "victoriametrics.yml")
	text := read(t, filepath.Join(deploy, "prometheus/victoriametrics.yml"))
	require.Contains(t, text, "bot-exporter:9850")
	text = interval.ReplaceAllString(strings.ReplaceAll(text, "bot-exporter:9850", exporter.Address), "interval: 1s")
	text = strings.ReplaceAll(text, "interval: 1m ", "interval: 1s ") // avoid waiting for a minute
	require.NoError(t, os.WriteFile(config, []byte(text), 0o600))
	p := proctest.Start(t, exec.Command(program, "-promscrape.config="+config, "-storageDataPath="+t.TempDir(), "-httpListenAddr=127.0.0.1:0", "-search.latencyOffset=0s"))
	s := proctest.Server{Process: p, Address: p.Find(regexp.MustCompile(`started server at http://([\d.:]+)`))}
	s.Until("it has the exporter's KPIs", func() bool {
		_, answer := s.Get("/api/v1/query?query=" + url.QueryEscape(`sum(bot_messages_total{job="bot-exporter",channel="web"})`))
		s.Saw("%s", answer)
		return strings.Contains(answer, `"value"`)
	})
	require.Equal(t, 0, p.Stop(syscall.SIGTERM))
	require.Equal(t, 0, exporter.Stop(syscall.SIGINT))
}
