package console

import "fmt"

// Plural returns a number followed by a noun, such as "1 event" or "2 events". The noun must form
// its plural by adding an s.
func Plural[N int | int64 | uint64](n N, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return fmt.Sprintf("%d %s", n, noun)
}
