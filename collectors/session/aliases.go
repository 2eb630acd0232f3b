package session

import (
	"crypto/aes"
	"crypto/cipher"
	"encoding/binary"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// alias leads from a second ID, such as a ticket number, to a chat ID.
type alias struct {
	origin uint64 // the originKey of the chat ID
	chat   string // encrypted, because a chat ID can be a phone number
}

// linkAlias remembers the second ID that an event names beside its chat.
func (t *State) linkAlias(e *event.Event, now int64) {
	if e.Alias == "" {
		return
	}
	link := t.origins.aliases.Touch(t.originKey(e.Alias), now, keepValue)
	if origin := t.originKey(e.Chat); link.origin != origin {
		*link = alias{origin, t.crypt(e.Chat, e.Alias, origin)}
	}
	trim(&t.origins.aliases, t.cfg.MaxMessages)
}

// resolveAlias replaces an alias in e.Chat with the ID of its chat. A help desk's or a survey tool's event may also have the alias as
// its plain chat ID, unless a chat has that ID.
func (t *State) resolveAlias(e *event.Event, now int64) {
	if t.origins.aliases.Len() == 0 {
		return
	}
	name := e.Chat
	if !e.HasOnlyAlias() {
		mayBeAlias := e.Kind.Has(event.FollowsUp) && e.LacksBotOrChannel()
		if !mayBeAlias || len(t.origins.get(t.originKey(name))) > 0 {
			return
		}
		name = event.AliasPrefix + name
	}
	key := t.originKey(name)
	link, usedAt, ok := t.origins.aliases.Get(key)
	if !ok || now-usedAt >= t.originRetention {
		return
	}
	t.origins.aliases.Touch(key, now, keepValue)
	e.Chat = t.crypt(link.chat, name, link.origin)
}

// crypt encrypts or decrypts a chat ID with a key that the state does not hold, because it derives from the alias.
func (t *State) crypt(text, alias string, origin uint64) string {
	hash := t.hash.hash('k', alias)
	key := blockOf(hash.Hi, hash.Lo)
	block, _ := aes.NewCipher(key) // It fails only for a key of another size.
	result := []byte(text)
	cipher.NewCTR(block, blockOf(origin, 0)).XORKeyStream(result, result)
	return string(result)
}

// blockOf returns an AES block that consists of two words.
func blockOf(first, second uint64) []byte {
	block := binary.LittleEndian.AppendUint64(nil, first)
	return binary.LittleEndian.AppendUint64(block, second)
}

// aliasesByOrigin returns the keys of the aliases of each chat ID.
func (o *origins) aliasesByOrigin() map[uint64][]uint64 {
	index := map[uint64][]uint64{}
	for key := range o.aliases.Keys {
		link, _, _ := o.aliases.Get(key)
		index[link.origin] = append(index[link.origin], key)
	}
	return index
}

func putAlias(w *codec.Writer, link *alias) {
	w.Word(link.origin)
	w.String(link.chat)
}

func getAlias(r *codec.Reader, link *alias) { *link = alias{r.Word(), r.String()} }
