package promsource

import (
	"testing"

	"github.com/prometheus/common/model"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

func TestSendersIncludeBotsThatStartedOrStoppedWithinThePeriods(t *testing.T) {
	previous, period := decemberRange(0, 1), decemberRange(1, 3)
	signal := report.TrackedSignals()[0]
	server := &fakePrometheus{numbers: map[string]model.Vector{}}
	for bot, span := range map[string]timetext.TimeRange{"stopped": previous, "started": period} {
		query, _ := fakeWriter("").BotsWith(signal.Evidence, span.Length())
		server.numbers[sampleKey(query, span.To)] = model.Vector{sample(1, "bot", bot, "channel", "web")}
	}
	p := Source{API: server, Writer: fakeWriter("single")}
	senders, err := p.senders(t.Context(), previous, period)
	require.NoError(t, err)
	require.Equal(t, map[collectors.Sender]bool{{Bot: "stopped", Channel: "web"}: true, {Bot: "started", Channel: "web"}: true}, senders[signal])
}

func TestQueriesExcludeOnlyTheChannelsThatLackASignal(t *testing.T) {
	web := collectors.Sender{Bot: "shop", Channel: "web"}
	sms := collectors.Sender{Bot: "shop", Channel: "sms"}
	offers, votes := collectors.ResponseRate.Requires[0], collectors.ResponseRate.Requires[1]
	ids := collectors.ReturningRate.Requires[0]
	result := &report.Result{
		Pairs:   []report.Pair{report.Pair(web), report.Pair(sms)},
		Senders: collectors.Senders{offers: {web: true}, votes: {web: true, sms: true}, ids: {}, ids.OnlyAfter: {web: true}},
	}
	require.Equal(t, []collectors.Sender{sms}, onlySenders(collectors.ResponseRate, result).Excluded)
	require.Equal(t, []collectors.Sender{web}, onlySenders(collectors.ReturningRate, result).Excluded)
}
