package rows

import (
	"strings"
	"unicode/utf8"
)

// windows1252 holds the characters of the bytes 0x80 to 0x9F. Every other byte equals its code point. Package charmap has the same table,
// but would add about 100 kB of other character sets to the program.
var windows1252 = []rune("€\uFFFD‚ƒ„…†‡ˆ‰Š‹Œ\uFFFDŽ\uFFFD\uFFFD‘’“”•–—˜™š›œ\uFFFDžŸ")

// toUTF8 returns text unchanged if it is valid UTF-8, and otherwise decodes it as Windows-1252.
func toUTF8(text string) string {
	if utf8.ValidString(text) {
		return text
	}
	var decoded strings.Builder
	for _, b := range []byte(text) {
		if 0x80 <= b && b <= 0x9F {
			decoded.WriteRune(windows1252[b-0x80])
		} else {
			decoded.WriteRune(rune(b))
		}
	}
	return decoded.String()
}
