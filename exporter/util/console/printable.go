package console

import (
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// Printable replaces the characters with which a name from untrusted events could control a terminal.
func Printable(text string) string { return strings.Map(metric.Printable, text) }
