package promql

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

func TestOperatorsGiveTheirTextAndLabels(t *testing.T) {
	a := Expr{text: "a", prec: precAtom, labels: []string{"bot", "le"}}
	b := Expr{text: "b", prec: precAtom, labels: []string{"bot"}}
	for _, c := range []struct {
		expr         Expr
		text, labels string
	}{
		{a.JoinLabels(Job, metric.Bot, LE), `label_join(a, "job", " ", "bot", "le")`, "bot job le"},
		{a.ReplaceLabel(LE, Job, "(x)", "$1"), `label_replace(a, "job", "$1", "le", "(x)")`, "bot job le"},
		{a.ReplaceLabel(LE, metric.Bot, "x", "y"), `label_replace(a, "bot", "y", "le", "x")`, "bot le"},
		{a.WithLabel(Job, "j"), `label_replace(a, "job", "j", "", "")`, "bot job le"},
		{a.Without("max", metric.Bot), "max without (bot) (a)", "le"},
		{a.Quantile(0.5), "histogram_quantile(0.5, a)", "bot"},
		{a.DivIgnoring(LE, b.Mul(b)), "a / ignoring (le) group_left () (b * b)", "bot le"},
		{a.DivIgnoring(LE, b.Mul(b)), "a / ignoring (le) group_left () (b * b)", "bot le"},
		{a.MulCopying([]metric.Label{LE}, a, metric.Bot), "a * on (bot) group_left (le) a", "bot le"},
		{a.DivIgnoring(LE, b.Mul(b)), "a / ignoring (le) group_left () (b * b)", "bot le"},
		{a.Sub(a).Sub(a.Add(a)), "a - a - (a + a)", "bot le"},
		{a.Mul(a).Squared(), "(a * a) ^ 2", "bot le"},
		{a.OrElse(b).UnlessAny(b), "(a or on () b) unless on () b", "bot le"},
		{Time().Sub(Number(1)).Sub(b), "time() - 1 - b", "bot"},
		{DayOfMonth().Add(DaysLeftInMonth()), "day_of_month() + scalar(days_in_month() + 1 - day_of_month() - hour() / 24)", ""},
	} {
		t.Run(c.text, func(t *testing.T) {
			text, err := c.expr.PromQL()
			require.NoError(t, err)
			require.Equal(t, c.text, text)
			require.Equal(t, c.labels, strings.Join(c.expr.Labels(), " "))
		})
	}
}

func TestErrorsOfOperandsPropagate(t *testing.T) {
	bad := fail("invalid")
	good := Number(1).Func("vector")
	for i, e := range []Expr{bad.Sum(Job), bad.Quantile(0.5), bad.Add(good), good.Add(bad), bad.Or(good), good.Or(bad), good.Per(bad)} {
		_, err := e.PromQL()
		require.EqualError(t, err, "invalid", "expression %d", i)
	}
}

func TestOnlyStepsOfAnEarlierPeriodLookBack(t *testing.T) {
	chats := Rules().Of(collectors.ChatsStarted)
	require.True(t, chats.Ago("7d").Increase(Interval).LooksBack())
	require.False(t, chats.Increase(Interval).LooksBack())
	require.False(t, chats.Ago("7d").Increase(Range).LooksBack())
}

func TestLabelsMistakenForReplicaLabelsStayAvailableForGrouping(t *testing.T) {
	scope := Scope{Replicas: []string{"instance", "job", "bot", "le"}}
	require.Equal(t, []string{"bot", "channel", "job", "le", "partition"}, scope.Of(collectors.CSATScore).Buckets().Now().Labels())
}
