package main

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// Releases up to 0.4.0 accepted these keys without a hint.
func TestHintsAboutTheSegmentDoNotFailAStrictCheck(t *testing.T) {
	for member, want := range map[string]int{`"segment":{"start":1}`: 0, `"segment_id":"s-1"`: 0, `"segment":true,"topik":"a"`: 1} {
		t.Run(member, func(t *testing.T) {
			code, out, _ := runCommand(t, `{"specversion":"1.0","id":"1","source":"/b","type":"bot.custom",`+
				`"data":{"bot":"b","channel":"web","event":"x",`+member+`}}`, "check", "--strict", "-")
			require.Contains(t, out, "hint: data.segment")
			require.Equal(t, want, code)
		})
	}
}
