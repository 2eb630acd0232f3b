package chatlog

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/input/chatlog/times"
)

// Options override what Read would otherwise recognize or assume.
type Options struct {
	// Columns maps a meaning, such as "chat", to the names or numbers of columns, in the order of the flags. An empty name turns the
	// meaning off.
	Columns map[string][]string
	// Roles maps a value of the role column, or a kind of row, to "user", "bot", "operator" or "skip". A value of the handover column
	// marks a handover if it, or "*", maps to "operator".
	Roles map[string]string

	DateOrder times.Order    // order of day and month, if the dates do not reveal it
	Zone      *time.Location // zone of times without an offset; nil means UTC

	Bot     string // bot of the rows that name none; the default is "bot"
	Channel string // channel of the rows that name none; the default is "web"

	Session *session.Config // the timeouts with which the events will be counted; nil means the defaults
}

// SetColumn parses a value of the flag --column, which has the form MEANING=NAME.
func (o *Options) SetColumn(flagValue string) error {
	name, column, ok := strings.Cut(flagValue, "=")
	if !ok {
		return fmt.Errorf("%q is not of the form MEANING=NAME, such as chat=session_id", flagValue)
	}
	m, err := parseMeaning(name)
	if err != nil {
		return err
	}
	if o.Columns == nil {
		o.Columns = map[string][]string{}
	}
	earlier := slices.DeleteFunc(o.Columns[m.String()], func(other string) bool { return other == "" || other == column })
	if column == "" {
		earlier = nil
	}
	o.Columns[m.String()] = append(earlier, column)
	return nil
}

// SetRole parses a value of the flag --role, which has the form VALUE=ROLE.
func (o *Options) SetRole(flagValue string) error {
	i := strings.LastIndexByte(flagValue, '=')
	if i < 0 {
		return fmt.Errorf("%q is not of the form VALUE=ROLE, such as agent=bot", flagValue)
	}
	r, err := parseRole(flagValue[i+1:])
	if err != nil {
		return err
	}
	if o.Roles == nil {
		o.Roles = map[string]string{}
	}
	o.Roles[flagValue[:i]] = r.String()
	return nil
}

// A meaning is what a column says about a row.
type meaning uint8

const (
	colChat meaning = iota
	colUser
	colTime
	colDate
	colAnswerTime
	colRole
	colText
	colQuestion
	colAnswer
	colBot
	colChannel
	colTopic
	colSegment
	colFallback
	colIntent
	colResponseTime
	colRating
	colCSAT
	colMessageID
	colPosition
	colKind
	colPrivate
	colAutomated
	colOperator
	colRecipient
	colHandover
	colHidden
	numMeanings
)

var meaningNames = [numMeanings]string{
	"chat", "user", "time", "date", "answer_time", "role", "text", "question", "answer", "bot", "channel", "topic", "segment", "fallback",
	"intent", "response_time", "rating", "csat", "message_id", "position", "kind", "private", "automated", "operator", "recipient",
	"handover", "hidden",
}

func (m meaning) String() string { return meaningNames[m] }

// isContent reports whether m is the text of a message, which can be spread over the keys of a JSON object.
func (m meaning) isContent() bool { return m == colText || m == colQuestion || m == colAnswer }

func parseMeaning(name string) (meaning, error) {
	i := slices.IndexFunc(meaningNames[:], func(known string) bool { return fold(known) == fold(name) })
	if i < 0 {
		return 0, fmt.Errorf("unknown meaning %q; use one of %s", name, strings.Join(meaningNames[:], ", "))
	}
	return meaning(i), nil
}

// A role says who wrote a row.
type role uint8

const (
	roleUnknown role = iota
	roleUser
	roleBot
	roleOperator
	roleSkip // the row is not a message
)

var roleWords = []string{"unknown", "user", "bot", "operator", "skip"}

func (r role) String() string { return roleWords[r] }

// writes reports whether r is the author of a message.
func (r role) writes() bool { return r != roleUnknown && r != roleSkip }

func parseRole(name string) (role, error) {
	if i := slices.Index(roleWords, fold(name)); i > 0 {
		return role(i), nil
	}
	return 0, fmt.Errorf("unknown role %q; use user, bot, operator or skip", name)
}
