package session

import (
	"testing"

	"github.com/dchest/siphash"
	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/collectors/session/internal/table"
)

// Checkpoints store these hashes. If they changed, an upgrade would count known users and open chats again.
func TestIDHashesKeepTheirStoredValues(t *testing.T) {
	h := hasher{key: [16]byte{0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15}}
	hashOf := func(input string) table.Key {
		hi, lo := siphash.Hash128(0x0706050403020100, 0x0f0e0d0c0b0a0908, []byte(input))
		return table.Key{Hi: hi, Lo: lo}
	}
	const one, two = "\x01\x00\x00\x00\x00\x00\x00\x00", "\x02\x00\x00\x00\x00\x00\x00\x00"
	assert.Equal(t, hashOf("u\x04shop\x00\x03ada"), h.hash('u', "shop", "", "ada"))
	assert.Equal(t, hashOf("a"+one).Hi, h.rehash(1))
	assert.Equal(t, hashOf("m"+two+"id").Hi, h.message(2, "id"))
	assert.Equal(t, hashOf("i"+one+two+"\x03\x00\x04\x00"), h.identity(table.Key{Hi: 1, Lo: 2}, 3, 4))
}
