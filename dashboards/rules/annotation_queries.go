package rules

import (
	"fmt"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// cause describes how to find the likely cause of an alert, which is the label value whose count
// grew most compared with the previous day.
type cause struct {
	count collectors.Count
	label metric.Label
	text  string // format string, in which %s stands for the label value
}

// annotation returns an alert annotation template that queries and names the likely cause when the
// alert fires. The template expands to nothing if no label value's count grew.
func (c cause) annotation(b *builder, w Duration) string {
	if c.text == "" {
		return ""
	}
	s := printfScope(b.scope).Summed()
	now := s.Count(c.count, w.window(), "", c.label)
	more := now.Sub(s.Count(c.count, w.window(), day.window(), c.label).Or(promql.Number(0).Mul(now))).Where(">", 0).Top(1)
	return declareSubject(b.perLocation()) + withQuery(more) + labelSentence(c.label, c.text) + "{{ end }}"
}

// printfScope returns a scope for a query that [withQuery] restricts to the subject of an alert.
func printfScope(s promql.Scope) promql.Scope {
	s.Target = slices.Clone(s.Target)
	s.BotChannel = []string{"%[1]s"}
	for i, matchers := range s.Target {
		s.Target[i] = strings.NewReplacer("%", "%%", "`", `\x60`).Replace(matchers)
	}
	return s
}

// withQuery returns the start of a template block that runs a query from a [printfScope]. The block is
// skipped if the query has no result. The template must start with [declareSubject].
func withQuery(e promql.Expr) string { return "{{ with " + subjectQuery(e) + " | query }}" }

// subjectQuery returns a template command for the text of a query from a [printfScope].
func subjectQuery(e promql.Expr) string {
	format := strings.ReplaceAll(mustPromQL(e), "\n", " ")
	return "printf `" + strings.Replace(format, "%[1]s", "%s", 1) + "` $subject"
}

// declareSubject returns template actions that store matchers for the alert's values of the given labels, and more matchers.
func declareSubject(labels []metric.Label, more ...string) (text string) {
	format, arguments := subjectMatchers(labels, more...)
	return "{{ $subject := printf `" + format + "` " + arguments + " }}" + addOtherLabels
}

// addOtherLabels extends the subject by the alert's other labels, such as env. Its matchers also accept the series
// without such a label, because vmalert adds its external labels to alerts.
const addOtherLabels = "{{ range $k, $v := $labels }}{{ if match `^[a-z]\\w*$` $k }}" +
	"{{ $subject = reReplaceAll `[[:punct:]]` `\\$0` $v | printf `%s|` | printf `%s,%s=~%q` $subject $k }}{{ end }}{{ end }}"

// subjectMatchers returns the format and the arguments with which a template's printf builds those matchers.
func subjectMatchers(labels []metric.Label, more ...string) (format, arguments string) {
	var matchers, values []string
	for _, l := range labels {
		if isCluster(l) { // The empty alternative matches if the cluster is an external label.
			matchers = append(matchers, `cluster=~"\\Q%s\\E|"`)
		} else {
			matchers = append(matchers, l.Name+"=%q")
		}
		values = append(values, "$labels."+l.Name)
	}
	return strings.Join(append(matchers, more...), ","), strings.Join(values, " ")
}

// labelSentence returns a template for a sentence about a label of a query's first result. In
// format, %s stands for the label value. The template expands to nothing if the label is empty, as
// it is for LLM calls that do not report their model.
func labelSentence(l metric.Label, format string) string {
	return `{{ with . | first | label "` + l.Name + `" }} ` + fmt.Sprintf(format, "{{ . }}") + "{{ end }}"
}
