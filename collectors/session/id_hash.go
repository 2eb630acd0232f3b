package session

import (
	"encoding/binary"

	"github.com/dchest/siphash"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session/internal/table"
)

// hasher pseudonymizes IDs with a keyed 128-bit hash (SipHash-2-4). Without the key, an attacker
// can neither recover an ID from its hash nor construct collisions.
type hasher struct {
	key [16]byte
	buf []byte
}

func (h *hasher) keys() (k0, k1 uint64) {
	return binary.LittleEndian.Uint64(h.key[:8]), binary.LittleEndian.Uint64(h.key[8:])
}

// hash returns the hash of a multi-part ID. The domain byte gives each type of ID its own hashes,
// such as 'u' for users and 'c' for chats. Each part is prefixed with its length, so that ("ab",
// "c") and ("a", "bc") have different hashes.
func (h *hasher) hash(domain byte, parts ...string) table.Key {
	h.buf = append(h.buf[:0], domain)
	for _, p := range parts {
		h.buf = binary.AppendUvarint(h.buf, uint64(len(p)))
		h.buf = append(h.buf, p...)
	}
	return h.sum()
}

func (h *hasher) sum() table.Key {
	k0, k1 := h.keys()
	hi, lo := siphash.Hash128(k0, k1, h.buf)
	if hi == 0 && lo == 0 {
		lo = 1 // the zero key is reserved for empty slots
	}
	return table.Key{Hi: hi, Lo: lo}
}

// rehash hashes a value that was itself hashed with a previous key.
func (h *hasher) rehash(k uint64) uint64 {
	h.buf = append(h.buf[:0], 'a')
	h.buf = binary.LittleEndian.AppendUint64(h.buf, k)
	return h.sum().Hi
}

// message returns the hash of a message ID within a chat.
func (h *hasher) message(chat uint64, id string) uint64 {
	h.buf = append(h.buf[:0], 'm')
	h.buf = binary.LittleEndian.AppendUint64(h.buf, chat)
	h.buf = append(h.buf, id...)
	return h.sum().Hi
}

// failure returns the hash of a kind of failure within a chat.
func (h *hasher) failure(chat uint64, kind event.Kind, item string) uint64 {
	h.buf = append(h.buf[:0], 'f', byte(kind))
	h.buf = binary.LittleEndian.AppendUint64(h.buf, chat)
	h.buf = append(h.buf, item...)
	return h.sum().Hi
}

// identity returns the hash of a person on a particular device and browser.
func (h *hasher) identity(user table.Key, device, browser label) table.Key {
	h.buf = append(h.buf[:0], 'i')
	h.buf = binary.LittleEndian.AppendUint64(h.buf, user.Hi)
	h.buf = binary.LittleEndian.AppendUint64(h.buf, user.Lo)
	h.buf = binary.LittleEndian.AppendUint16(h.buf, uint16(device))
	h.buf = binary.LittleEndian.AppendUint16(h.buf, uint16(browser))
	return h.sum()
}
