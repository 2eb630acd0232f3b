package event

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"
)

// The fields that a mapped event can inherit from its chat.
var (
	fBot     = dataNames.find("bot")
	fChannel = dataNames.find("channel")
	fUser    = dataNames.find("user")
)

// mappedPlans is like plans, but does not require the fields that can be inherited.
var mappedPlans = func() (relaxed [numKinds][]step) {
	for k, plan := range plans {
		relaxed[k] = slices.Clone(plan)
		for i, s := range plan {
			if s.field == fBot || s.field == fChannel || s.field == fUser {
				relaxed[k][i].required = false
			}
		}
	}
	return relaxed
}()

// AliasPrefix distinguishes the second IDs of chats, such as ticket numbers, from chat IDs. An event that names only the second ID
// has it as its Chat, until the exporter finds the chat.
const AliasPrefix = "alias:"

// HasOnlyAlias reports whether a mapped event names its chat only by a second ID.
func (e *Event) HasOnlyAlias() bool { return e.Mapped && strings.HasPrefix(e.Chat, AliasPrefix) }

// LacksBotOrChannel reports whether Bot or Channel is empty.
func (e *Event) LacksBotOrChannel() bool { return e.Bot == "" || e.Channel == "" }

// LacksUser reports whether the event's kind requires a user, and the event has neither named nor inherited a user.
func (e *Event) LacksUser() bool {
	return e.User == "" && e.UserKey == [2]uint64{} && fields[fUser].Required(e.Kind)
}

// Incomplete returns the rejection of a mapped event that still lacks its bot or its channel. For strays and all other events, it
// returns nil.
func (e *Event) Incomplete() *Reject {
	var field uint8
	switch {
	case !e.Mapped || e.IsTick() || e.Stray:
		return nil
	case e.Bot == "":
		field = fBot
	case e.Channel == "":
		field = fChannel
	default:
		return nil
	}
	return &Reject{Reason: MissingField, Kind: e.Kind, Field: paths[field], NotInherited: e.Chat != ""}
}

// Inherit sets the bot and the channel of a mapped event that lacks either. Until then, its ID is a local ID, as AppendMappedID describes.
func (e *Event) Inherit(bot, channel string) {
	e.Bot = bot
	e.Channel = channel
	if e.ID != "" {
		var buffer [256]byte
		e.ID = string(AppendMappedID(buffer[:0], bot, channel, e.ID))
	}
}

// AppendMappedID appends the ID of a mapped event, given a local ID that is unique within its bot and channel. Checkpoints remember these
// IDs, so the result must never change.
func AppendMappedID(dst []byte, bot, channel, local string) []byte {
	start := len(dst)
	dst = appendText(dst, bot)
	dst = appendText(dst, channel)
	dst = append(dst, local...)
	sum := sha256.Sum256(dst[start:])
	return hex.AppendEncode(dst[:start], sum[:16])
}

// ShortenID returns the hash of an ID that is longer than MaxName, and any other ID unchanged. Mappings need it because some platforms
// have long IDs, and jq has no hash function.
func ShortenID(id string) string {
	if len(id) <= MaxName {
		return id
	}
	sum := sha256.Sum256([]byte(id))
	return hex.EncodeToString(sum[:])
}
