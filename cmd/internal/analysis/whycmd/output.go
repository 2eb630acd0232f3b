package whycmd

import (
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/cmd/internal/suggest"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/why"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

// result holds everything that the why command prints.
type result struct {
	why.Investigation
	question *why.Question
	link     string // URL template in which {chat} stands for a chat ID; optional
	zone     *time.Location
	next     suggest.FollowUp
}

// writeText prints the result for human readers.
func (r *result) writeText(out io.Writer) error {
	if r.UnknownReason != "" {
		_, err := fmt.Fprintln(out, "This KPI is unknown, because", r.UnknownReason)
		return err
	}
	q := r.question
	if r.ExcludedChats > 0 {
		fmt.Fprintf(out, "This answer leaves out %s with activity after %s, because the outcome is not known yet.\n",
			console.Plural(r.ExcludedChats, "chat"), r.clock(r.ExcludedAfter))
	}
	if r.next.Segment != "" {
		fmt.Fprintf(out, "Only the chats of the segment \"%s\" were analyzed.\n", console.Printable(r.next.Segment))
	}
	r.writeRates(out)
	r.writeStart(out)
	r.writeSeparateSearches(out)
	if r.SideBySide {
		fmt.Fprintln(out, "The releases that ran at the same time were compared with each other.")
	}
	if other := r.OtherRate; other != nil {
		all := other.Overall
		fmt.Fprintf(out, "Overall, %s.\n", other.Question.Describe(all.Percent(), why.CountCases(all.All, other.Question.Cases)))
	}
	if r.MayBeOlder {
		fmt.Fprintln(out, "The problem may have begun earlier, because only part of the stream was read. To read more, set --from.")
	}
	if rise := r.Rejections; rise != nil {
		fmt.Fprintf(out, "This answer may be wrong, because %.1f%% of all events were rejected since %s, compared with %.1f%% before. "+
			"To see why, run: %s\n", rise.Now.Percent(), r.clock(rise.Since), rise.Before.Percent(), r.next.Check)
	}
	r.writeWeighting(out)
	steps := r.segmentSteps()
	if r.mayNeedMoreChannels() {
		steps = append(steps, "One channel can have too few "+q.Cases+" to show a cause. To analyze all channels, omit --channel.")
	}
	if r.Release != nil && !q.ServiceDesk {
		step := fmt.Sprintf("The bot %s had a release at %s.", r.Release.Bot, r.clock(r.Release.At))
		isSuggestedByVerdict := r.Release.At.Sub(r.From).Abs() < time.Minute
		if r.Causes != nil && !isSuggestedByVerdict { // otherwise, verdict would only suggest this command again
			step += " To check that release, run: " + r.next.Command(r.Release.Bot, "verdict", suggest.TimeFlag("from", r.Release.At))
		}
		steps = append(steps, step)
	}
	err := printAnswer(out, q, r.Answer, advice{steps, r.next.Segment != "", r.examinedOnlySegments()}, r.link)
	if err != nil {
		return err
	}
	return r.writeCoverage(out)
}

func (r *result) clock(t time.Time) string { return t.In(r.zone).Format(why.TimeLayout) }

func (r *result) period(from, to time.Time) string { return r.clock(from) + " to " + r.clock(to) }

// writeRates prints the period of the problem, and the rates during, before and after it.
func (r *result) writeRates(out io.Writer) {
	rate := func(s why.Share) string {
		return console.Printable(r.question.Describe(s.Percent(), why.CountCases(s.All, r.question.Cases)))
	}
	switch {
	case r.Since.IsZero():
		fmt.Fprintf(out, "Overall, %s.\n", rate(r.Overall))
	case r.UsuallyClosed:
		fmt.Fprintf(out, "Since %s, no chats were expected, because the same hours of earlier weeks had none.\n", r.clock(r.Since))
	case r.Now.All == 0:
		fmt.Fprintf(out, "Since %s, there have been no %s.\n", r.clock(r.Since), console.Printable(r.question.Cases))
	case r.Ended.IsZero():
		fmt.Fprintf(out, "Since %s, %s%s\n", r.clock(r.Since), rate(r.Now), comparedWith(r.Before))
	default:
		fmt.Fprintf(out, "From %s, %s%s\n", r.period(r.Since, r.Ended), rate(r.Now), comparedWith(r.Before))
		fmt.Fprintf(out, "The problem has ended. Afterward, %s.\n", rate(r.After))
	}
	r.writeOutages(out)
}

// writeStart says why the figures do not start at --from.
func (r *result) writeStart(out io.Writer) {
	switch {
	case r.LacksPast:
		fmt.Fprintln(out, "There are no chats before --from to compare with, so the command looked for a later change.")
	case r.From.IsZero():
	case r.Since.After(r.From):
		fmt.Fprintln(out, "The problem began later than --from.")
	case r.Since.Before(r.From):
		fmt.Fprintln(out, "The problem began before --from. Alerts and reports show it later, because they count a chat when it times out.")
	}
}

// writeSeparateSearches prints the period and the rates of each channel whose cause was found separately.
func (r *result) writeSeparateSearches(out io.Writer) {
	for i := range r.Causes {
		if c := &r.Causes[i]; c.Separate != nil {
			fmt.Fprintf(out, "The %s was also analyzed alone. ", console.Printable(c.Values[len(c.Values)-1].Quoted()))
			part := result{Investigation: why.Investigation{Answer: *c.Separate}, question: c.Separate.Question, zone: r.zone}
			part.writeRates(out)
		}
	}
}

func (r *result) writeOutages(out io.Writer) {
	periods := r.OutagePeriods()
	if periods == nil {
		return
	}
	last := periods[len(periods)-1]
	when := r.period(last.From, last.To)
	if len(periods) == 1 {
		fmt.Fprintf(out, "The comparison leaves out the period from %s, which had a much higher rate than other times.\n", when)
		return
	}
	fmt.Fprintf(out, "The comparison leaves out %d earlier periods with a much higher rate than other times. The last was from %s.\n",
		len(periods), when)
}

// writeWeighting says so if the low weight of very active users changes the rate noticeably.
func (r *result) writeWeighting(out io.Writer) {
	if r.Weighted != nil {
		fmt.Fprintf(out, "The search for causes gives very active users less weight, which changes this rate to %.0f%%.\n", *r.Weighted)
	}
}

// mayNeedMoreChannels reports whether a known problem of one channel has neither a cause nor anything that is ruled out.
func (r *result) mayNeedMoreChannels() bool {
	isConclusive := slices.ContainsFunc(r.Causes, func(c why.Cause) bool { return c.Values != nil || c.RuledOut != nil })
	return r.Channel != "" && !r.From.IsZero() && !isConclusive && !r.question.Traffic
}

// examinedOnlySegments reports whether the task was to find the segment that an alert is about.
func (r *result) examinedOnlySegments() bool {
	return r.question.AboutSegment && r.next.Segment == ""
}

// segmentSteps returns a sentence with a command for each segment that is a cause and has a past, for a rise that no segment explains,
// and for the alert's other rate if that rate also got worse.
func (r *result) segmentSteps() (steps []string) {
	for i := range r.Causes {
		c := &r.Causes[i]
		if c.Values == nil && r.examinedOnlySegments() {
			steps = append(steps, "Only segments were compared. To look for other causes, such as a topic, tool or model, run: "+
				r.next.Command(r.Bot, "why", r.question.KPI, suggest.TimeFlag("from", r.Since)))
		}
		if v := c.Values; len(v) == 1 && v[0].Dimension == chats.Segment && c.Before.All > 0 && suggest.IsSafeToPaste(v[0].Name) {
			within := r.next
			within.Segment = v[0].Name
			steps = append(steps, fmt.Sprintf("To look for the cause within %s, run: %s", v,
				within.Command(r.Bot, "why", r.question.Name(), suggest.TimeFlag("from", r.Since))))
		}
	}
	if other := r.AlsoWorse; other != nil {
		args := []string{"why", other.KPI}
		if !r.From.IsZero() {
			args = append(args, suggest.TimeFlag("from", r.From))
		}
		steps = append(steps, fmt.Sprintf("The %s also got worse. To look for the cause, run: %s",
			strings.ToLower(other.KPI), r.next.Command(r.Bot, args...)))
	}
	return steps
}

func chatURL(template, id string) string {
	return strings.ReplaceAll(template, "{chat}", url.QueryEscape(id))
}

// advice holds what printAnswer needs to suggest the next steps, in addition to the answer.
type advice struct {
	steps      []string // sentences that end with a command to run
	oneSegment bool     // the answer covers only one segment
	// onlySegments is set if segments were the only possible cause, so that no other cause has been ruled out.
	onlySegments bool
}

// printAnswer prints the causes that the why command found and suggests what to do next. The link
// argument is an optional URL template in which {chat} stands for a chat ID.
func printAnswer(out io.Writer, question *why.Question, a why.Answer, next advice, link string) error {
	var lines []string
	addExamples := func(label string, ids []string) {
		list := slices.Clone(ids)
		for i, id := range list {
			if link != "" {
				list[i] = chatURL(link, id)
			}
		}
		if len(list) > 0 {
			lines = append(lines, label+strings.Join(list, " and "))
		}
	}
	widespread := false
	for i := range a.Causes {
		c := &a.Causes[i]
		widespread = widespread || c.Values == nil
		lines = append(append(lines, ""), why.DescribeCause(question, c, next.onlySegments)...)
		addExamples("  Example chats: ", c.Chats)
		if c.OneUser {
			lines = append(lines, "  Check whether that user is a program, such as a mailbox with automatic replies, or an ID that people share.")
		}
	}
	lines = slices.Concat(lines, describeRest(question, a.Rest), describeBreakdowns(question, a.Breakdowns))
	if a.Causes != nil {
		lines = append(lines, describeEndings(&a)...)
	}
	lines = append(lines, describePatterns(question, a.Patterns)...)
	for _, step := range next.steps {
		lines = append(lines, "", step)
	}
	switch {
	case a.Causes != nil && question.ServiceDesk:
		lines = append(lines, "", "Check the service desk: whether enough human agents are on duty, and whether the requests reach them.")
	case widespread && next.onlySegments: // a step has already suggested a command
	case widespread && slices.ContainsFunc(a.Breakdowns, func(b why.Breakdown) bool { return b.Count(why.Unaffected) > 0 }):
		lines = append(lines, "", "Check what only the affected groups have in common, such as a release or a service that they depend on.")
	case widespread && next.oneSegment:
		lines = append(lines, "", "Check what is specific to this segment, such as its configuration, content and integrations. "+
			"To see whether other segments are affected too, omit --segment.")
	case widespread:
		lines = append(lines, "", "Check the bot itself, its latest release, and the services that every chat depends on.")
	case a.Causes == nil:
		lines = append(lines, "", "No likely cause was found.")
		if alert := question.Alert(); alert != "" {
			lines = append(lines, "For other things to check, see the runbook for the "+alert+" alert.")
		}
		addExamples("Examples of affected chats: ", a.Chats)
		lines = append(lines, describeEndings(&a)...)
	}
	for _, line := range lines {
		// Replace control characters, because names come from untrusted events.
		if _, err := fmt.Fprintln(out, strings.Map(metric.Printable, line)); err != nil {
			return err
		}
	}
	return nil
}
