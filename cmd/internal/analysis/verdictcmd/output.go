package verdictcmd

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/bot-exporter/bot-exporter/cmd/internal/suggest"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/rejections"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/verdict"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

// printResult prints the comparison for human readers, followed by the verdict and the next step.
// The argument bot is the value of --bot.
func printResult(out io.Writer, r *verdict.Result, bot string, next suggest.FollowUp) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	if next.Segment != "" {
		fmt.Fprintf(w, "Only the chats of the segment \"%s\" were compared.\n", console.Printable(next.Segment))
	}
	fmt.Fprintf(w, "Compared %s since %s with %s %s.\n\n", console.Plural(r.New, "chat"), r.Since.UTC().Format(time.RFC3339),
		console.Plural(r.Old, "chat"), describeBaseline(r.BaselineDays))
	if printComparisons(w, r) {
		fmt.Fprint(w, "A change is significant if it is larger than its margin of error, and worse if it also exceeds its tolerance. "+
			"\"pp\" means percentage points.\n\n")
	}
	printNotes(w, r)
	switch {
	case r.Verdict == verdict.Worse:
		printWorse(w, r, bot, next)
	case r.Verdict == verdict.TooFewChats && len(r.Doubts) > 0:
		printDoubt(w, r, bot, next)
	case r.NoCommonUsers:
		fmt.Fprintln(w, "Verdict: no KPI is significantly worse, but the releases served different groups of users, which can hide harm. "+
			"Route some users of the same group to each release, or accept this result with --too-few=pass.")
	case r.Verdict == verdict.TooFewChats:
		fmt.Fprintf(w, "Verdict: there are too few chats to judge the release. Try again after %s.\n",
			console.Plural(r.ChatsNeeded, "more chat"))
	case hasChange(r):
		fmt.Fprintln(w, "Verdict: no KPI is significantly worse. Check the rows that say \"changed\" before you keep the release.")
	default:
		fmt.Fprintln(w, "Verdict: no KPI is significantly worse, so you can keep the release.")
	}
	return w.Flush()
}

func describeBaseline(days []int) string {
	switch len(days) {
	case 0:
		return "of the old release"
	case 1:
		return fmt.Sprintf("from the same hours %s earlier", console.Plural(days[0], "day"))
	}
	last := len(days) - 1
	if days[last] == len(days) {
		return fmt.Sprintf("from the same hours on each of the previous %d days", len(days))
	}
	numbers := make([]string, last)
	for i := range numbers {
		numbers[i] = strconv.Itoa(days[i])
	}
	return fmt.Sprintf("from the same hours %s and %d days earlier", strings.Join(numbers, ", "), days[last])
}

func isWorse(k verdict.Change) bool { return k.Assessment == verdict.Worse }

func isChanged(k verdict.Change) bool { return k.Assessment == verdict.Changed }

// needsAttention reports whether a KPI is worse or a number of unknown direction changed.
func needsAttention(c *verdict.Comparison) bool {
	return slices.ContainsFunc(c.KPIs, isWorse) || slices.ContainsFunc(c.KPIs, isChanged)
}

// hasChange reports whether a number of unknown direction changed for any bot, or for all bots together.
func hasChange(r *verdict.Result) bool {
	return slices.ContainsFunc(r.KPIs, isChanged) ||
		slices.ContainsFunc(r.Bots, func(b verdict.BotResult) bool { return slices.ContainsFunc(b.KPIs, isChanged) })
}

// printComparisons prints the KPIs of each bot, and reports whether it has printed a table.
func printComparisons(w io.Writer, r *verdict.Result) (printed bool) {
	if len(r.Bots) <= 1 {
		return printChanges(w, &r.Comparison)
	}
	for i := range r.Bots {
		b := &r.Bots[i]
		fmt.Fprintf(w, "Bot %s: %s (%s, %d in the baseline)\n", console.Printable(b.Bot), b.Verdict, console.Plural(b.New, "chat"), b.Old)
		if printChanges(w, &b.Comparison) {
			printed = true
		} else {
			fmt.Fprintln(w)
		}
	}
	if needsAttention(&r.Comparison) {
		fmt.Fprintln(w, "All bots together")
		printed = printChanges(w, &r.Comparison) || printed
	}
	return printed
}

// minChatsForTable is the number of chats below which the KPIs are only noise, unless one needs attention.
const minChatsForTable = 30

// printChanges prints a tab-separated table of the changes, and reports whether it has done so.
func printChanges(w io.Writer, c *verdict.Comparison) bool {
	onlyNoise := min(c.Old, c.New) < minChatsForTable && len(c.Doubts) == 0 && !needsAttention(c)
	if len(c.KPIs) == 0 || onlyNoise {
		return false
	}
	fmt.Fprintln(w, "KPI\tOld\tNew\tChange\tMargin of error\tTolerance\tResult")
	for i := range c.KPIs {
		k := &c.KPIs[i]
		result := k.Assessment
		sign := "+"
		if result == verdict.NotSignificant {
			result = "not significant"
		}
		if k.Difference < 0 && formatDifference(k.Unit, -k.Difference) != formatDifference(k.Unit, 0) {
			sign = "-"
		}
		tolerance := "none"
		if k.Tolerance > 0 {
			tolerance = formatDifference(k.Unit, k.Tolerance)
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s%s\t±%s\t%s\t%s\n", console.Printable(k.Name),
			report.FormatValue(k.Unit, k.Old), report.FormatValue(k.Unit, k.New),
			sign, formatDifference(k.Unit, math.Abs(k.Difference)), formatDifference(k.Unit, k.Margin), tolerance, result)
	}
	fmt.Fprintln(w, describeFurtherChecks(c))
	if len(c.NotMeasured) > 0 {
		fmt.Fprintf(w, "Not measured: %s.\n", strings.Join(c.NotMeasured, ", "))
	}
	fmt.Fprintln(w)
	return true
}

// describeFurtherChecks names the tolerances of the checks that are not in the table.
func describeFurtherChecks(c *verdict.Comparison) string {
	var checks []string
	for i := range c.Passed {
		k := &c.Passed[i]
		checks = append(checks, fmt.Sprintf("%s (%s)", console.Printable(k.Name), formatDifference(k.Unit, k.Tolerance)))
	}
	checks = append(checks, fmt.Sprintf("Loss of a type of event (%.0f%%)", 100*verdict.StoppedShare))
	return "Also checked, with their tolerances: " + strings.Join(checks, ", ") + "."
}

func formatDifference(unit collectors.Unit, size float64) string {
	if unit == collectors.UnitRatio {
		return fmt.Sprintf("%.1f pp", 100*size)
	}
	return report.FormatValue(unit, size)
}

func printParagraph(w io.Writer, lines []string) {
	if len(lines) > 0 {
		fmt.Fprint(w, strings.Join(lines, "\n"), "\n\n")
	}
}

// adjustmentNotes says where the comparison weights or omits chats with a noticeable effect.
func adjustmentNotes(r *verdict.Result) (lines []string) {
	for i := range r.Bots {
		b := &r.Bots[i]
		if min(b.Old, b.New) < minChatsForTable {
			continue
		}
		for _, note := range b.Notes {
			if len(r.Bots) > 1 {
				note = "Bot " + b.Bot + ": " + note
			}
			lines = append(lines, console.Printable(note))
		}
	}
	if lines != nil {
		lines = append(lines,
			"The comparison gives very active users less weight, leaves out untypical hours and days, and adjusts for the mix of chats.")
	}
	const noticeableShare = 0.05
	if float64(r.Unfinished) > noticeableShare*float64(r.New) {
		lines = append(lines, fmt.Sprintf("The comparison leaves out %s that had not finished.", console.Plural(r.Unfinished, "chat")))
	}
	return lines
}

// printNotes prints the findings that are not KPIs.
func printNotes(w io.Writer, r *verdict.Result) {
	printParagraph(w, adjustmentNotes(r))
	var shifts, rejected, doubts []string
	for _, m := range r.Shifts {
		shifts = append(shifts, fmt.Sprintf("Chats with %s went from %.0f%% to %.0f%% of all chats.",
			console.Printable(m.Name), 100*m.Old, 100*m.New))
	}
	if len(shifts) > 0 && len(r.BaselineDays) > 0 {
		shifts = append(shifts, "The old values are adjusted to the new mix of chats, unless that would hide a severe change.")
	}
	if r.NoCommonUsers {
		shifts = append(shifts, "The releases have hardly any group of users in common, so a difference may be due to their users.")
	}
	printParagraph(w, shifts)
	if r.SharedChats > 0 {
		printParagraph(w, []string{
			fmt.Sprintf("Both releases served %s. Replies and calls count for the release that made them,", console.Plural(r.SharedChats, "chat")),
			"and the outcome of a chat counts for the release that handled its last turn.",
		})
	}
	for _, e := range r.Rejections {
		rejected = append(rejected, fmt.Sprintf("Rejected %s rose from %.0f to %.0f (reason: %s).",
			strings.TrimSpace(e.Kind+" events"), e.Expected, e.New, e.Reason))
	}
	if r.HasRejections {
		rejected = append(rejected, fmt.Sprintf("Rejected events have a tolerance of %d times their earlier rate, and at least %g per chat.",
			rejections.Tolerance, rejections.MinRate))
	}
	printParagraph(w, rejected)
	for _, doubt := range r.Doubts {
		doubts = append(doubts, console.Printable(doubt))
	}
	printParagraph(w, doubts)
}

// printWorse prints the verdict for a release that is worse, and a command that looks for the cause.
func printWorse(w io.Writer, r *verdict.Result, bot string, next suggest.FollowUp) {
	changes := r.KPIs
	if i := slices.IndexFunc(r.Bots, func(b verdict.BotResult) bool { return b.Verdict == verdict.Worse }); i >= 0 {
		changes = r.Bots[i].KPIs
		bot = r.Bots[i].Bot
	}
	if slices.ContainsFunc(changes, isWorse) {
		fmt.Fprintln(w, "Verdict: at least one KPI is significantly worse with the new release.")
	} else {
		fmt.Fprintln(w, "Verdict: significantly more events are rejected with the new release, so its KPIs cannot be trusted.")
	}
	if i := slices.IndexFunc(changes, isWorse); len(r.Rejections) == 0 {
		printWhyCommand(w, r, bot, changes[i].Name, next)
	} else {
		fmt.Fprintln(w, "To see why events are rejected, run:", next.Check)
	}
}

// printDoubt prints the verdict for a release that is in doubt, and a command that looks for the cause of the first doubt.
func printDoubt(w io.Writer, r *verdict.Result, bot string, next suggest.FollowUp) {
	if r.MoreChatsMayHelp {
		fmt.Fprintf(w, "Verdict: the release is in doubt. Investigate the doubts above, or try again after %s.\n",
			console.Plural(r.ChatsNeeded, "more chat"))
	} else {
		fmt.Fprintln(w, "Verdict: the release is in doubt. More chats are unlikely to change that, so investigate the doubts above.")
	}
	question := r.Question
	if i := slices.IndexFunc(r.Bots, func(b verdict.BotResult) bool { return b.Question != "" }); i >= 0 {
		question = r.Bots[i].Question
		bot = r.Bots[i].Bot
	}
	if question != "" {
		printWhyCommand(w, r, bot, question, next)
	}
}

func printWhyCommand(w io.Writer, r *verdict.Result, bot, question string, next suggest.FollowUp) {
	if suggest.IsSafeToPaste(question) { // the name can contain an evaluator or a currency
		fmt.Fprintln(w, "To look for the cause, run:", next.Command(bot, "why", question, suggest.TimeFlag("from", r.Since)))
	}
}
