package promql_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	. "github.com/bot-exporter/bot-exporter/dashboards/promql"
)

var sender = metric.Label{Name: "sender"}

func TestExpressionsRenderAsPromQL(t *testing.T) {
	d, r := Dashboard(), Rules()
	day, perBot := For(24*time.Hour), []metric.Label{Job, metric.Bot, metric.Channel}
	merged := r
	merged.Replicas = []string{"instance", "pod"}
	anchored := r
	anchored.Anchored = true
	open := r.Of(collectors.ChatsOpen).Now().Sum()
	for _, c := range []struct {
		want string
		is   Expr
	}{
		{"sum(bot_chats_open{job=~\"$job\",bot=~`${bot:regex}`,channel=~`${channel:regex}`})", d.Of(collectors.ChatsOpen).Now().Sum()},
		{`sum by (channel) (increase(bot_messages_total{sender="user"}[1d]))`, r.Of(collectors.Messages).Is(sender, "user").Increase(day).Sum(metric.Channel)},
		{`increase(bot_messages_total{sender!~"user|bot"}[1d])`, r.Of(collectors.Messages).Not(sender, "user", "bot").Increase(day)},
		{`sum(bot_events_lost_total{namespace="bots"})`, Rules(`namespace="bots"`).Of(collectors.EventsLost).Now().Sum()},
		{`increase(bot_csat_score_sum[1d] offset 7d)`, r.Of(collectors.CSATScore).Sum().Ago(For(168 * time.Hour)).Increase(day)},
		{`histogram_quantile(0.95, sum by (le) (increase(bot_response_seconds_bucket[5m])))`,
			r.Of(collectors.ResponseTime).Buckets().Increase(For(5 * time.Minute)).Sum(LE).Quantile(0.95)},
		{`sum(max without (instance, pod) (increase(bot_chats_started_total[5m])))`, merged.Of(collectors.ChatsStarted).Increase("5m").Sum()},
		{`sum(increase(bot_chats_started_total[1d] anchored))`, anchored.Of(collectors.ChatsStarted).Increase(day).Sum()},
		{`sum(bot_chats_open) / (sum(bot_chats_open) > 0)`, open.Per(open)},
		{`sum by (channel) (bot_chats_open) / on () group_left () (sum(bot_chats_open) > 0)`, r.Of(collectors.ChatsOpen).Now().Sum(metric.Channel).Per(open)},
		{`100 * (sum(bot_chats_open) or vector(1))`, Number(100).Mul(open.Or(Number(1).Func("vector")))},
		{`max_over_time(sum(bot_chats_open)[1d:5m])`, open.Over("max_over_time", day, For(5*time.Minute))},
		{`label_replace(sum by (channel) (bot_chats_open), "channel", "All", "channel", "")`, r.Of(collectors.ChatsOpen).Now().Sum(metric.Channel).DefaultLabel(metric.Channel, "All")},
		{`label_replace(sum(bot_chats_open), "bot", "a$$b", "", "")`, open.WithLabel(metric.Bot, "a$b")},
		{`bot_users_active{bot="a\"\u000a"}`, r.Of(collectors.UsersActive).Is(metric.Bot, "a\"\n").Now()},
		{`max by (job) (bot_exporter_ready) < 1 unless on (job) max by (job) (bot_exporter_lag_messages) > 5`,
			r.Of(self.Ready).Now().Max(Job).Where("<", 1).Unless(r.Of(self.Lag).Now().Max(Job).Where(">", 5), Job)},
		{"sum by (job, bot, channel) (increase(bot_chats_recontacted_total[1d]))\n/ sum by (job, bot, channel) (increase(bot_chats_started_total[1d])) > 0.3",
			r.Of(collectors.ChatsRecontacted).Increase(day).Sum(perBot...).Div(r.Of(collectors.ChatsStarted).Increase(day).Sum(perBot...)).Where(">", 0.3)},
	} {
		t.Run(c.want, func(t *testing.T) {
			text, err := c.is.PromQL()
			require.NoError(t, err)
			require.Equal(t, c.want, text)
		})
	}
}

func TestErrorsNameTheInvalidSubexpression(t *testing.T) {
	d, hour := Dashboard(), For(time.Hour)
	chats := d.Of(collectors.ChatsStarted).Increase(Range)
	for want, is := range map[string]Expr{
		`bot_chats_started_total: unknown label "sender"`:           d.Of(collectors.ChatsStarted).Is(sender, "user").Now(),
		`bot_messages_total: label sender: unknown value "human"`:   d.Of(collectors.Messages).Is(sender, "human").Now(),
		`sum by: unknown label "sender"`:                            chats.Sum(sender),
		`bot_chats_open: cannot use Increase on a gauge; use Delta`: d.Of(collectors.ChatsOpen).Increase(hour),
		`cannot query a histogram directly`:                         d.Of(collectors.CSATScore).Now(),
		`has no _sum`:                                               d.Of(collectors.ChatsOpen).Sum().Now(),
		`quantile: missing label "le"`:                              chats.Quantile(0.5),
		`differ`:                                                    chats.Sum().Div(chats.Sum(metric.Channel)),
		`/ on (channel) group_left (): incompatible label sets`:     chats.Sum().Per(chats.Sum(metric.Channel)),
	} {
		t.Run(want, func(t *testing.T) {
			_, err := is.PromQL()
			require.ErrorContains(t, err, want)
		})
	}
}
