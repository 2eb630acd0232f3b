package span

import (
	"crypto/sha256"
	"encoding/hex"
	"unicode/utf8"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// ShortenID replaces an ID that is too long for the event schema with its hash, as the bridges in
// deploy/bridges do. The result is the same for all events of a chat.
func ShortenID(id string) string {
	if len(id) <= event.MaxName {
		return id
	}
	sum := sha256.Sum256([]byte(id))
	return hex.EncodeToString(sum[:])
}

// TruncateName normalizes a name and truncates it to the length that the event schema allows.
func TruncateName(name string) string {
	name = event.Normalize(name)
	if len(name) <= event.MaxName {
		return name
	}
	end := event.MaxName
	for !utf8.RuneStart(name[end]) {
		end--
	}
	return name[:end]
}

// TruncateModel shortens a model name by removing its beginning. Long model names are usually
// paths, which differ at the end.
func TruncateModel(name string) string {
	name = event.Normalize(name)
	if len(name) <= event.MaxName {
		return name
	}
	begin := len(name) - event.MaxName
	for !utf8.RuneStart(name[begin]) {
		begin++
	}
	return name[begin:]
}
