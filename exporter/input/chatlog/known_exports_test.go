package chatlog

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCopilotStudioHasFallbacksAndSegmentsOnlyInOtherKeysThanItsOwn(t *testing.T) {
	const format = `{"activities":[
		{"type":"trace","valueType":"Info","timestamp":1740823200,"from":{"role":0},"value":{"tenantId":"diagnostic"}},
		{"type":"message","timestamp":1740823200,"from":{"id":"u","role":1},"text":"q","channelData":{"triggeredGptFallback":false}},
		{"type":"message","timestamp":1740823201,"from":{"role":0},"text":"a","channelData":{"triggeredGptFallback":true}%s}]}`
	for _, test := range []struct {
		name, members string
		flags         []string
		fallback      bool
		segment       string
	}{
		{name: "only its own keys"},
		{name: "a flag for the fallback", flags: []string{"column fallback=channelData.triggeredGptFallback"}, fallback: true},
		{name: "a flag for the segment", flags: []string{"column segment=value.tenantId"}, segment: "diagnostic"},
		{name: "a fallback column", members: `,"is_fallback":true`, fallback: true},
		{name: "an intent column", members: `,"intent":"Fallback"`, fallback: true},
		{name: "a segment column", members: `,"tenant_id":"acme"`, segment: "acme"},
		{name: "a tenant in the messages", members: `,"conversation":{"tenantId":"acme"}`, segment: "acme"},
	} {
		t.Run(test.name, func(t *testing.T) {
			log := readText(t, fmt.Sprintf(format, test.members), test.flags...)
			require.Equal(t, "Copilot Studio", log.Summary.Export)
			require.Empty(t, log.Summary.Warnings)
			answer := eventsOf(t, log)[1]
			require.Equal(t, test.fallback, answer.Fallback)
			require.Equal(t, test.segment, answer.Segment)
		})
	}
}
