package main

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/emptypanels"
	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/explain"
	"github.com/bot-exporter/bot-exporter/collectors/event/lint"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// tell prints what happened, one thing in a line, and adds the findings to the line of their event. It returns those for
// which there is none. What happened without an event has no place.
func (c *checker) tell(where string, lines []explain.Line, findings []lint.Finding) []lint.Finding {
	for _, l := range lines {
		at := ""
		if l.Kind != "" {
			at = where
			for _, f := range findings {
				l.Text += "; " + f.String()
			}
			findings = nil
		}
		c.line("%-9s %-28s %-18s %s", at, l.Chat, l.Kind, l.Text)
	}
	return findings
}

// line prints one line, whatever ids and names hold.
func (c *checker) line(format string, args ...any) {
	fmt.Fprintln(c.out, strings.Map(metric.Printable, fmt.Sprintf(format, args...)))
}

// conclude prints how the chats ended, what looks like a mistake, and what is missing.
func (c *checker) conclude() {
	for _, kind := range c.more {
		c.line("%d more: %s", c.kinds[kind]-most, kind)
	}
	if c.explainer != nil {
		ends := c.explainer.End()
		counts, mistakes := c.explainer.Summary()
		if !c.tells {
			ends, counts = nil, nil
		}
		c.tell("", ends, nil)
		if text := c.clock.Unsorted(); text != "" && c.tells {
			mistakes = append(mistakes, text)
		}
		if c.tells && (c.rejected > 0 || c.hints > 0) {
			mistakes = append(mistakes, fmt.Sprintf("rejected events: %d of %d, hints: %d; the lines above say why", c.rejected, c.events, c.hints))
		}
		for _, text := range counts {
			c.line("%s", text)
		}
		for _, text := range mistakes {
			c.line("Looks wrong: %s.", text)
		}
		if len(counts) > 0 && len(mistakes) == 0 {
			fmt.Fprintln(c.out, "Nothing looks wrong.")
		}
	}
	if c.seen != nil && c.events > c.rejected {
		c.lack(c.seen.Missing())
	}
}

// lack prints what the dashboards cannot show.
func (c *checker) lack(missing []emptypanels.Need) {
	if len(missing) == 0 {
		fmt.Fprintln(c.out, "Everything the dashboards show can be filled.")
		return
	}
	fmt.Fprintln(c.out, "Everything the dashboards show can be filled, except:")
	for _, n := range missing {
		what := cmp.Or(n.Kind, "event") // of any kind
		if n.Field != "" {
			what += " with data." + n.Field
		}
		if n.Or != "" {
			what += " or data." + n.Or
		}
		var boards []string
		for _, b := range n.Boards {
			boards = append(boards, b.Title+": "+some(b.Panels, ", ", "more"))
		}
		fmt.Fprintf(c.out, "  no %s: %s\n", what, some(boards, "; ", "more dashboards"))
	}
}

// most is how many names stand in a list, or findings of a kind, before the rest is a number.
const most = 3

func some(names []string, separator, more string) string {
	if len(names) <= most+1 {
		return strings.Join(names, separator)
	}
	return fmt.Sprintf("%s and %d %s", strings.Join(names[:most], separator), len(names)-most, more)
}
