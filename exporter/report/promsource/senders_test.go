package promsource

import (
	"testing"

	"github.com/prometheus/common/model"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

func TestSendersIncludeBotsThatStartedOrStoppedWithinThePeriods(t *testing.T) {
	previous, period := decemberRange(0, 1), decemberRange(1, 3)
	signal := report.TrackedSignals()[0]
	server := &fakePrometheus{numbers: map[string]model.Vector{}}
	for bot, span := range map[string]timetext.TimeRange{"stopped": previous, "started": period} {
		query, _ := fakeWriter("").BotsWith(signal.Evidence, span.Length())
		server.numbers[sampleKey(query, span.To)] = model.Vector{sample(1, "bot", bot)}
	}
	p := Source{API: server, Writer: fakeWriter("single")}
	senders, err := p.senders(t.Context(), previous, period)
	require.NoError(t, err)
	require.Equal(t, map[string]bool{"stopped": true, "started": true}, senders[signal])
}
