package tracesummary

import (
	"cmp"
	"slices"
	"time"
)

const (
	// MaxServices is the number of services that a receiver tracks.
	MaxServices = 1000
	// MaxNames is the length of each list in [Names].
	MaxNames = 5
	// Retention is how long a service is shown after its last span, and a warning after its last evidence.
	Retention = 24 * time.Hour
)

// Summary describes what one receiver has found in the traces of one service. Times are in Unix milliseconds.
type Summary struct {
	Receiver  string   `json:"receiver"` // random ID of the receiver's process
	Service   string   `json:"service"`
	FirstSeen int64    `json:"first_seen"`
	LastSeen  int64    `json:"last_seen"`
	ChatMode  ChatMode `json:"chat_mode,omitzero"` // as of the most recent span

	Counts   Counts             `json:"counts"`
	Names    Names              `json:"names,omitzero"`
	Evidence map[Check]Evidence `json:"evidence,omitempty"`
	// SampledOneIn is n if the service appears to send only one in n traces.
	SampledOneIn int `json:"sampled_one_in,omitzero"`
	// SamplingProbability is the latest probability below 1 that a sampler has recorded in a span.
	SamplingProbability float64 `json:"sampling_probability,omitzero"`
}

// ChatMode says whether a service's chats are counted from its traces.
type ChatMode string

// These are the values of ChatMode.
const (
	ChatsUnset    ChatMode = ""
	ChatsEnabled  ChatMode = "enabled"
	ChatsDisabled ChatMode = "disabled" // the service sets bot.chats=false
)

// Counts holds the totals since the receiver first saw the service.
type Counts struct {
	Spans      uint64 `json:"spans,omitzero"`      // spans that the receiver has accepted
	Translated uint64 `json:"translated,omitzero"` // spans that the receiver has processed, including those from the span stream
	Waiting    uint64 `json:"waiting,omitzero"`    // traces that currently wait for a parent span

	Chats      uint64 `json:"chats,omitzero"`       // distinct conversation IDs
	Users      uint64 `json:"users,omitzero"`       // distinct user IDs
	LowerBound bool   `json:"lower_bound,omitzero"` // there may be more chats and users

	UserMessages uint64 `json:"user_messages,omitzero"`
	BotMessages  uint64 `json:"bot_messages,omitzero"`
	Handovers    uint64 `json:"handovers,omitzero"`
	Ratings      uint64 `json:"ratings,omitzero"`
	Calls        uint64 `json:"calls,omitzero"`
	PricedCalls  uint64 `json:"priced_calls,omitzero"`
	InputTokens  uint64 `json:"input_tokens,omitzero"`
	OutputTokens uint64 `json:"output_tokens,omitzero"`
	ToolCalls    uint64 `json:"tool_calls,omitzero"`

	CallsOutsideTurns uint64 `json:"calls_outside_turns,omitzero"` // without embeddings and similar calls
	UncountedTools    uint64 `json:"uncounted_tools,omitzero"`     // requests of the model for which no tool call was counted
	InstantReplies    uint64 `json:"instant_replies,omitzero"`     // replies that came too fast for an LLM call
}

// Names holds names from a service's spans, oldest first. It never holds the value of an ID attribute.
type Names struct {
	// Conversation, User, Version and Segment list the attributes that supplied these values.
	Conversation []string `json:"conversation,omitempty"`
	User         []string `json:"user,omitempty"`
	Version      []string `json:"version,omitempty"`
	Segment      []string `json:"segment,omitempty"`
	// UnreadConversation and UnreadUser list the attributes that look like such IDs, but that the receiver does not read.
	UnreadConversation []string `json:"unread_conversation,omitempty"`
	UnreadUser         []string `json:"unread_user,omitempty"`
	// UnrecognizedTool lists the attributes that name a tool on spans that were not recognized as tool calls.
	UnrecognizedTool []string `json:"unrecognized_tool,omitempty"`
	// IgnoredID lists the attributes, such as session.id, of requests that are no turns because they have no LLM call.
	IgnoredID []string `json:"ignored_id,omitempty"`

	Instrumentations []string `json:"instrumentations,omitempty"` // those that sent spans before the first LLM call
	ModelsNoTokens   []string `json:"models_no_tokens,omitempty"` // models that had successful calls without tokens
	UnlistedTools    []string `json:"unlisted_tools,omitempty"`   // tools whose names suggest a handover
	UnknownScale     []string `json:"unknown_scale,omitempty"`    // evaluators and feedback names whose scale is guessed
}

func (n *Names) lists() []*[]string {
	return []*[]string{&n.Conversation, &n.User, &n.Version, &n.Segment, &n.UnreadConversation, &n.UnreadUser, &n.Instrumentations,
		&n.ModelsNoTokens, &n.UnlistedTools, &n.UnrecognizedTool, &n.UnknownScale, &n.IgnoredID}
}

// WithName returns a list of [Names] that contains the name. If the list is full, its oldest name is dropped. WithName never modifies
// its argument, so copies of a Summary can share their lists.
func WithName(list []string, name string) []string {
	if slices.Contains(list, name) {
		return list
	}
	return append(slices.Clip(list[max(0, len(list)+1-MaxNames):]), name)
}

// merge combines the summaries that different receivers have made of one service.
func merge(summaries []Summary) Summary {
	slices.SortFunc(summaries, func(a, b Summary) int {
		return cmp.Or(cmp.Compare(a.LastSeen, b.LastSeen), cmp.Compare(a.Receiver, b.Receiver))
	})
	all := Summary{Service: summaries[0].Service, FirstSeen: summaries[0].FirstSeen, Evidence: map[Check]Evidence{}}
	for i := range summaries {
		s := &summaries[i]
		all.FirstSeen = min(all.FirstSeen, s.FirstSeen)
		all.LastSeen = s.LastSeen
		all.ChatMode = s.ChatMode
		all.SampledOneIn = cmp.Or(s.SampledOneIn, all.SampledOneIn)
		all.SamplingProbability = cmp.Or(s.SamplingProbability, all.SamplingProbability)
		all.Counts.add(s.Counts)
		if _, isReader := s.Evidence[MissingParent]; isReader && s.Evidence[MissingParent].Last >= all.Evidence[MissingParent].Last {
			all.Counts.Waiting = s.Counts.Waiting
		}
		from := s.Names.lists()
		for i, list := range all.Names.lists() {
			for _, name := range *from[i] {
				*list = WithName(*list, name)
			}
		}
		for check, e := range s.Evidence {
			all.Evidence[check] = all.Evidence[check].merge(e)
		}
	}
	return all
}

// add adds the counts of another receiver, except for Waiting.
func (c *Counts) add(o Counts) {
	// Both receivers may have seen the same chats, so their sum could be too high.
	bothHaveChats := c.Chats > 0 && o.Chats > 0
	c.LowerBound = c.LowerBound || o.LowerBound || bothHaveChats
	c.Chats = max(c.Chats, o.Chats)
	c.Users = max(c.Users, o.Users)
	c.Spans += o.Spans
	c.Translated += o.Translated
	c.UserMessages += o.UserMessages
	c.BotMessages += o.BotMessages
	c.Handovers += o.Handovers
	c.Ratings += o.Ratings
	c.Calls += o.Calls
	c.PricedCalls += o.PricedCalls
	c.InputTokens += o.InputTokens
	c.OutputTokens += o.OutputTokens
	c.ToolCalls += o.ToolCalls
	c.CallsOutsideTurns += o.CallsOutsideTurns
	c.UncountedTools += o.UncountedTools
	c.InstantReplies += o.InstantReplies
}
