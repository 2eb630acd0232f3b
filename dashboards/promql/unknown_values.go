package promql

import (
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// SampleSize returns a query for a KPI's denominator. If the KPI is optional, it includes only the
// bots that had reported the signal by the end of the window. Other bots would dilute the ratio.
func (s Scope) SampleSize(k collectors.KPI, w, ago Window, by ...metric.Label) Expr {
	if !k.Optional || !s.HideUnknown {
		return s.Count(k.Denominator, w, ago, by...)
	}
	all := s.Series(k.Denominator.Series[0])
	// A report on any channel shows that the bot's code sends the signal, so the variables do not apply.
	signal := s.withoutVariables().Series(k.Numerator.Series[0])
	if ago != "" {
		all = all.Ago(ago)
		signal = signal.Ago(ago)
	}
	reporting := signal.EachOver("last_over_time", w).Where(">", 0)
	return all.Increase(w).And(reporting, metric.Bot).Sum(by...)
}

// ifComplete hides a KPI's value for an earlier period if the data begins after the start of that
// period. Otherwise a new installation would appear to grow from week to week. For a KPI over a
// rolling window, the period starts one window before it ends.
func (s Scope) ifComplete(e Expr, k collectors.KPI, w, ago Window) Expr {
	const tolerance Window = "1h" // how long the exporter may have been down when the period started
	from := slices.Concat(k.Denominator.Series, k.Numerator.Series)[0]
	from.Where = nil
	switch series := s.Series(from); {
	case !s.HideUnknown || ago == "":
		return e
	case k.Windowed():
		return e.AndAny(series.Ago(Window(s.UserWindow)).Each().OverAgo("last_over_time", tolerance, "5m", ago))
	case w == Range:
		return e.AndAny(series.AtStart(ago).EachOver("last_over_time", tolerance))
	}
	return e
}

// AnyWithLabel returns 1 for each value that a label had within a window, in any of the metrics that are named
// after the label, such as bot_segment_*. It applies the selector's matchers.
func (s Selector) AnyWithLabel(l metric.Label, w Window) Expr {
	s.matchers = append(slices.Clone(s.matchers), `__name__=~"bot_`+l.Name+`_.+"`)
	matchers := strings.TrimPrefix(s.series(), s.def.Name)
	return s.toExpr("last_over_time("+matchers+"["+string(w)+"])").Aggregate("group", l)
}
