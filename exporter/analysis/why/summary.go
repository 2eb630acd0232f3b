package why

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
	"github.com/bot-exporter/bot-exporter/exporter/incident"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

const (
	maxCauseLength, maxNameLength = 120, 60 // in characters
	minUsers                      = 5       // A value that fewer users have can identify them.
)

// commonError matches the errors that a summary quotes. Any other error can be free text with personal data.
var commonError = regexp.MustCompile(`(?i)^((http_)?[45]\d\d|timeout|rate_limit(ed)?|unavailable|overloaded|blocked)$`)

// Summarize returns the cause that Explain gives for an incident in one channel. The cases must include all channels of the bot.
func (c *Cases) Summarize(channel string, since, until time.Time) incident.Cause {
	a := c.explainTogether("", since, until)
	if a.lacksPast() {
		since = time.Time{}
		a = c.explainTogether("", since, until)
	}
	cause := cmp.Or(c.searchChannel(&a, channel, since, until), a.causeIn(channel))
	if cause == nil && a.Causes != nil && a.Causes[0].Values == nil {
		cause = &a.Causes[0]
	}
	if cause == nil {
		return incident.Cause{}
	}
	answer := cmp.Or(cause.Separate, &a)
	if cause.OneUser {
		return incident.Cause{Name: oneUser, Evidence: a.evidenceFor(cause), MaxScore: answer.Question.maxScore()}
	}
	if !cause.Values.isSpecific() {
		cause.Values = nil
	}
	return incident.Cause{
		Name: c.publicName(cause.Values) + cause.qualifier(), Evidence: answer.evidenceFor(cause),
		With: strings.Join(c.filterOf(cause), "\n"), MaxScore: answer.Question.maxScore(),
	}
}

// evidenceFor returns the figures of a cause, for a reader who does not see the rest of the answer.
func (a *Answer) evidenceFor(c *Cause) string {
	hasHealthyPast := c.Before.All > 0 && c.clearlyWorseThan(c.Before)
	isVersionOrError := func(v chats.DimensionValue) bool { return v.Dimension == chats.Version || v.Error != "" }
	if hasHealthyPast || !slices.ContainsFunc(c.Values, isVersionOrError) || a.Before.All == 0 {
		sentences := DescribeCause(a.Question, c, false)[1:]
		for i := range sentences {
			sentences[i] = strings.TrimSpace(sentences[i])
		}
		return strings.Join(sentences, " ")
	}
	// The earlier cases of a new version or error can already be part of the problem, so they would make it look harmless.
	rate := a.Question.Describe(c.Percent(), CountCases(c.All, "matching "+a.Question.Cases))
	text := fmt.Sprintf("%s, compared with %.0f%% of all %s before.", rate, a.Before.Percent(), a.Question.Cases)
	if c.ExpectedCases > 0 {
		text += fmt.Sprintf(" The usual number of matching %s is %d.", a.Question.Cases, c.ExpectedCases)
	}
	return text
}

// publicName lists attributes for a label, without the bot and the channel, and without anything that can identify a chat or a user.
func (c *Cases) publicName(values Attributes) string {
	var names []string
	for _, v := range values.withoutImplied() {
		switch {
		case v.Dimension <= chats.Channel:
		case v.Dimension == chats.Version && len(names) > 0 && c.isCurrent(v): // It may only mark the time of the other cause.
		case v.Dimension == chats.ReleaseTime:
			names = append(names, v.Quoted())
		case v.Dimension == chats.Source: // A source can contain a chat ID.
			names = append(names, "one event source")
		case !c.hasManyUsers(v):
			names = append(names, "one "+v.Dimension.String()+" with few users")
		default:
			v.Name = inertName(v.Name)
			if v.Error != "" && !commonError.MatchString(v.Error) {
				v.Error = "errors"
			}
			names = append(names, v.Quoted())
		}
	}
	names = slices.Compact(names)
	for utf8.RuneCountInString(strings.Join(names, ", ")) > maxCauseLength {
		names = names[:len(names)-1]
	}
	return strings.Join(names, ", ")
}

// isCurrent reports whether most of the latest cases have a value.
func (c *Cases) isCurrent(v chats.DimensionValue) bool {
	const latest = 30
	having := candidate{factors: []uint32{uint32(slices.Index(c.Values, v))}}
	return share(c.judged[max(0, len(c.judged)-latest):], having).All >= mostCases*latest
}

// hasManyUsers reports whether at least minUsers users have a value. A chat without a user counts as one user.
func (c *Cases) hasManyUsers(v chats.DimensionValue) bool {
	id := uint32(slices.Index(c.Values, v))
	users := map[origin]bool{}
	for i := 0; i < len(c.judged) && len(users) < minUsers; i++ {
		switch in := &c.judged[i]; {
		case !slices.Contains(in.factors, id):
		case in.User != 0:
			users[origin{User: in.User}] = true
		default:
			users[origin{ID: in.ID}] = true
		}
	}
	return len(users) == minUsers
}

var (
	// identifier matches a name such as mcp__crm__orders.lookup, whose punctuation starts no markup because it is inside a word.
	identifier = regexp.MustCompile(`^[\pL\pN]+((_+|-+|[.:])[\pL\pN]+)*$`)
	// address matches the identifiers that most likely are links.
	address = regexp.MustCompile(`(?i)^(www\.|(https?|mailto|tel):)|\.(com|net|org|io)(:|$)`)
)

// inertName shortens a name, and replaces the characters that can start a mention, a link or formatting with characters that look
// similar. Escaping would not work, because the same text goes to Slack, Teams and email.
func inertName(name string) string {
	const dotLeader, toFullWidth = '\u2024', '\uff01' - '!'
	text := []rune(console.Printable(name))
	if len(text) > maxNameLength {
		text = append(text[:maxNameLength-1], '…')
	}
	if identifier.MatchString(name) && !address.MatchString(name) { // people copy such a name to search their logs
		return string(text)
	}
	is := func(i int, classes ...*unicode.RangeTable) bool {
		return i >= 0 && i < len(text) && unicode.In(text[i], classes...)
	}
	for i, r := range text {
		isInWord := is(i-1, unicode.Letter, unicode.Digit) && is(i+1, unicode.Letter, unicode.Digit)
		switch {
		case r == '_' && isInWord, r == ':' && isInWord && is(i+1, unicode.Digit):
		case r == '&' && !slices.Contains(text[i:], ';'): // It starts no character reference.
		case r == '.' && is(i+1, unicode.Letter) && is(i+2, unicode.Letter): // as in a domain name
			text[i] = dotLeader
		case strings.ContainsRune("\"#&*:<>@[\\]_`{|}~", r):
			text[i] += toFullWidth
		}
	}
	return string(text)
}
