package why

import (
	"fmt"
	"strings"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

// TimeLayout is the format of the times in an answer.
const TimeLayout = "2006-01-02 15:04 MST"

// oneUser is the name of a Cause with OneUser.
const oneUser = "one user"

// DescribeCause returns a heading for a cause, followed by indented lines with its figures.
func DescribeCause(question *Question, c *Cause, onlySegments bool) []string {
	if c.Separate != nil {
		question = c.Separate.Question
	}
	if c.OneUser {
		rate := question.Describe(c.Percent(), "that user's "+CountCases(c.All, question.Cases))
		return []string{fmt.Sprintf("Likely cause: %s (%s)", oneUser, c.Values), "  " + rate + "."}
	}
	heading := "Likely cause: " + c.Values.String() + c.qualifier()
	cases := "matching " + question.Cases
	if c.Values == nil {
		heading = describeRuledOut(c.RuledOut, onlySegments)
		cases = question.Cases
	}
	rate := "  " + question.Describe(c.Percent(), CountCases(c.All, cases))
	if c.Before.All == 0 {
		return []string{heading, rate + ". There were no " + cases + " before."}
	}
	lines := []string{heading, fmt.Sprintf("%s, compared with %.0f%% before.", rate, c.Before.Percent())}
	if c.ExpectedCases > 0 {
		lines = append(lines, "  "+DescribeGrowth(cases, c.ExpectedCases, c.All))
	}
	return lines
}

// DescribeGrowth returns the sentence about cases that became more frequent, although their failure rate did not clearly rise.
func DescribeGrowth(cases string, expected, actual int) string {
	return fmt.Sprintf("The rate is not much higher, but the number of %s rose from the usual %d to %d.", cases, expected, actual)
}

// describeRuledOut returns the heading for a rise in which no attribute stands out.
func describeRuledOut(ruledOut []chats.Dimension, onlySegments bool) string {
	var names []string
	for _, dimension := range ruledOut {
		if (dimension == chats.Segment) == onlySegments {
			names = append(names, dimension.String())
		}
	}
	switch {
	case onlySegments && names == nil:
		return "No segment stands out, but the data does not rule one out."
	case onlySegments:
		return "The problem is not limited to one segment."
	case names == nil:
		return "No topic, tool or model stands out, but the data does not rule one out."
	}
	list := strings.Replace(strings.Join(names, " or "), "topic or tool or", "topic, tool or", 1)
	return "The problem is not limited to a particular " + list + "."
}

// CountCases returns a number with the matching form of a plural noun, such as "1 chat" for "chats".
func CountCases(n int, cases string) string { return console.Plural(n, strings.TrimSuffix(cases, "s")) }
