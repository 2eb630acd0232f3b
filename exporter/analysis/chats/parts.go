package chats

import (
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// Side says which of the releases Options.Old and Options.New an event belongs to.
type Side uint8

// The sides.
const (
	NoSide Side = iota
	OldSide
	NewSide
)

// Part holds the totals of one release in a chat. A chat has two parts if a load balancer sent some of its requests to each release.
type Part struct {
	Side   Side
	totals []total
}

// routing is the state from which a record's events are assigned to its parts.
type routing struct {
	current, replier uint8  // the parts that had the latest turn and the latest reply
	handedOver       bool   // a human agent was requested or took over
	versionSide      Side   // of the latest event that named a version
	versionSource    string // of the same event; its further events have the same version
}

// SideOf returns the release that an event belongs to. Its version takes precedence over its source.
func (r *Reader) SideOf(version, source string) Side {
	for _, name := range [...]string{version, source} {
		switch name {
		case "":
		case r.Old:
			return OldSide
		case r.New:
			return NewSide
		}
	}
	return NoSide
}

// route returns the index of the part that an event counts for. Only an event that shows who handles the turn moves the chat to
// the other release. Other events, such as those from a chat widget that both releases share, stay with the current release.
func (r *Reader) route(c *Record, f *session.Fact) uint8 {
	if r.New == "" {
		return 0
	}
	side := r.SideOf(f.Version, f.Source)
	if f.Version != "" {
		c.versionSide = side
		c.versionSource = r.Name(f.Source)
	} else if f.Source == c.versionSource {
		side = c.versionSide
	}
	switch current := &c.Parts[c.current]; {
	case side == NoSide || side == current.Side:
	case current.Side == NoSide:
		current.Side = side
	case ServesTurn(f.Kind):
		if len(c.Parts) == 1 {
			c.Parts = append(c.Parts, Part{Side: side})
		}
		c.current = 1 - c.current
	}
	if !c.handedOver && !c.Ended {
		c.Owner = c.current
	}
	c.handedOver = c.handedOver || f.Handover != 0
	switch f.Kind {
	case event.MessageBot:
		c.replier = c.current
	case event.FeedbackGiven, event.EvaluationGiven:
		return c.replier
	case event.CSATOffered, event.CSATSubmitted:
		return c.Owner
	}
	return c.current
}

// ServesTurn reports whether an event of the given kind shows which release handles the current turn.
func ServesTurn(kind event.Kind) bool {
	switch kind {
	case event.MessageUser, event.MessageBot, event.HandoverRequested, event.LLMCalled, event.ToolCalled, event.GuardrailChecked,
		event.AgentFinished:
		return true
	}
	return false
}
