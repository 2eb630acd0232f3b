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
func (c cause) annotation(s promql.Scope, w Duration) string {
	if c.text == "" {
		return ""
	}
	s = printfScope(s)
	now := s.Count(c.count, w.window(), "", c.label)
	more := now.Sub(s.Count(c.count, w.window(), day.window(), c.label).Or(promql.Number(0).Mul(now))).Where(">", 0).Top(1)
	return withQuery(more, labelArguments()) + labelSentence(c.label, c.text) + "{{ end }}"
}

// printfScope returns a scope for a query that an annotation template uses as a backquoted printf
// format. The format's arguments are [botVariable] and the values of the given labels.
func printfScope(s promql.Scope, args ...metric.Label) promql.Scope {
	s.Target = slices.Clone(s.Target)
	s.BotChannel = []string{"%[1]s"}
	for i, matchers := range s.Target {
		s.Target[i] = strings.NewReplacer("%", "%%", "`", `\x60`).Replace(matchers)
	}
	for i, l := range args {
		s.BotChannel = append(s.BotChannel, fmt.Sprintf("%s=%%[%d]q", l.Name, i+2))
	}
	return s
}

// withQuery returns the start of a template block that runs a query from a [printfScope]. The block is
// skipped if the query has no result.
func withQuery(e promql.Expr, arguments string) string {
	return "{{ with query (printf `" + mustPromQL(e) + "`" + arguments + ") }}"
}

// botVariable is a template variable with the matchers for an alert's installation, bot and channel.
const botVariable = "$bot"

// withBotVariable declares [botVariable] at the start of a template that uses it.
func (b *builder) withBotVariable(template string) string {
	if !strings.Contains(template, botVariable) {
		return template
	}
	readsRecords := strings.Contains(template, ":bot_")
	var matchers, values []string
	for _, l := range b.perBot() {
		value := "$labels." + l.Name
		if isCluster(l) && !readsRecords {
			value = scrapedCluster
		}
		matchers = append(matchers, l.Name+"=%q")
		values = append(values, value)
	}
	return fmt.Sprintf("{{ %s := printf `%s` %s }}%s", botVariable, strings.Join(matchers, ","), strings.Join(values, " "), template)
}

// labelArguments returns the arguments for a query from a [printfScope] with the same labels.
func labelArguments(labels ...metric.Label) string {
	text := " " + botVariable
	for _, l := range labels {
		text += " $labels." + l.Name
	}
	return text
}

// labelSentence returns a template for a sentence about a label of a query's first result. In
// format, %s stands for the label value. The template expands to nothing if the label is empty, as
// it is for LLM calls that do not report their model.
func labelSentence(l metric.Label, format string) string {
	return `{{ with . | first | label "` + l.Name + `" }} ` + fmt.Sprintf(format, "{{ . }}") + "{{ end }}"
}

// topicCause returns a cause that reports the topic with the largest increase in chats that had the
// given outcome. It returns the zero value if the topics module was removed.
func topicCause(outcome fmt.Stringer) cause {
	for _, m := range catalog() {
		if m.Name == "topics" {
			chats := m.Defs[0]
			return cause{collectors.All(chats).Is("outcome", outcome), chats.Label("topic"),
				`Compared with yesterday, the number of such chats increased most for the topic "%s".`}
		}
	}
	return cause{}
}
