package why

import (
	"fmt"
	"slices"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/chats"
)

// maxGroupLines is the number of groups with the same dimension and status that the text output lists.
const maxGroupLines = 6

// endingNames holds the JSON value and the text for each way in which an abandoned chat can end.
var endingNames = map[Ending]struct{ key, text string }{
	NeverAnswered:  {"never_answered", "Never answered"},
	LastUnanswered: {"last_message_unanswered", "Last message unanswered"},
	AfterFallback:  {"left_after_fallback", "Left after a fallback"},
}

// comparedWith returns the end of a sentence about a rate, which gives the earlier rate.
func comparedWith(before Share) string {
	if before.All == 0 {
		return ". There were none before."
	}
	return fmt.Sprintf(", compared with %.0f%% before.", before.Percent())
}

// describeRest returns a paragraph about the cases that match none of the causes. Like the other paragraphs in this file, it starts with
// an empty line, and is nil if there is nothing to say.
func describeRest(question *Question, rest *Group) []string {
	if rest == nil {
		return nil
	}
	heading := map[Status]string{
		Affected:   "The other %s are also affected.",
		Unaffected: "The other %s are not affected.",
		Unclear:    "It is unclear whether the other %s are affected.",
	}[rest.Status]
	rate := question.Describe(rest.Now.Percent(), countCases(rest.Now.All, question.Cases))
	return []string{"", fmt.Sprintf(heading, question.Cases), "  " + rate + comparedWith(rest.Before)}
}

// describeBreakdowns returns a paragraph for each dimension that says which of its values are affected.
func describeBreakdowns(question *Question, breakdowns []Breakdown) (lines []string) {
	for _, b := range breakdowns {
		lines = append(lines, "")
		for _, status := range []Status{Affected, Unaffected, Unclear} {
			groups := slices.DeleteFunc(slices.Clone(b.Groups), func(g Group) bool { return g.Status != status })
			switch {
			case len(groups) == 0:
				continue
			case status == Affected && len(groups) == len(b.Groups):
				lines = append(lines, fmt.Sprintf("All %ss are affected:", b.Dimension))
			case status == Affected:
				lines = append(lines, "Affected:")
			case status == Unaffected:
				lines = append(lines, "Not affected:")
			default:
				lines = append(lines, "Too few "+question.Cases+" to tell:")
			}
			for _, g := range groups[:min(len(groups), maxGroupLines)] {
				lines = append(lines, fmt.Sprintf("  %s: %.0f%% of %s%s", chats.DimensionValue{Dimension: b.Dimension, Name: g.Name}.Quoted(),
					g.Now.Percent(), countCases(g.Now.All, question.Cases), comparedWith(g.Before)))
			}
			if more := len(groups) - maxGroupLines; more > 0 {
				lines = append(lines, fmt.Sprintf("  To see %d more, use --format=json.", more))
			}
		}
	}
	return lines
}

// describeEndings returns a paragraph that says how the abandoned chats ended.
func describeEndings(a *Answer) []string {
	hasNoChats := !a.Since.IsZero() && a.Now.All == 0
	if hasNoChats || !slices.ContainsFunc(a.Endings, func(e EndingCount) bool { return e.Now.Bad+e.Before.Bad > 0 }) {
		return nil
	}
	lines := []string{"", "How the abandoned chats ended:"}
	for _, e := range a.Endings {
		shown := e.Now
		end := comparedWith(e.Before)
		if a.Since.IsZero() {
			shown = e.Overall
			end = "."
		}
		lines = append(lines, fmt.Sprintf("  %s: %d, or %.0f%% of all chats%s", endingNames[e.Ending].text, shown.Bad, shown.Percent(), end))
	}
	return lines
}

// describePatterns returns a paragraph for each rise that recurs every day or week.
func describePatterns(question *Question, patterns []Pattern) (lines []string) {
	for _, p := range patterns {
		heading := "The rate is high, as usual at this time of day"
		earlier := "days"
		cases := question.Cases
		if p.Weekly {
			heading = "The rate is high, as usual at this time of the week"
			earlier = "weeks"
		}
		if p.Values != nil {
			heading = heading + ", for " + p.Values.String()
			cases = "matching " + cases
		}
		lines = append(lines, "", heading+".", fmt.Sprintf("  %s, compared with %.0f%% in the same hours of earlier %s.",
			question.Describe(p.Now.Percent(), countCases(p.Now.All, cases)), p.Usual.Percent(), earlier))
	}
	return lines
}
