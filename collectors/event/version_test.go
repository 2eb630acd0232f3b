package event

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestVersionAttributeIsReadAndNeverRejected(t *testing.T) {
	const data = `{"bot":"shop","channel":"web","event":"order"}`
	for value, want := range map[string]string{
		`"1.4.0"`: "1.4.0", `" 1.4\t0 "`: "1.4 0", `2`: "", `null`: "", `{"major":[1]}`: "", `"` + strings.Repeat("9", MaxName+1) + `"`: "",
	} {
		var e, again Event
		payload := `{"specversion":"1.0","id":"1","source":"/s","type":"bot.custom","botversion":` + value + `,"data":` + data + `}`
		require.NoError(t, NewDecoder(Config{}).Decode(nil, []byte(payload), &e), value)
		require.Equal(t, want, e.Version, value)
		require.NoError(t, NewDecoder(Config{}).Decode(nil, e.AppendJSON(nil, ""), &again))
		require.Equal(t, e, again, "encoding must keep the version")
		require.Equal(t, "/s 1", e.MessageID(), "the version must not affect deduplication")
	}

	var e Event
	header := map[string][]string{"ce-specversion": {"1.0"}, "ce-id": {"1"}, "ce-source": {"/s"}, "ce-type": {"bot.custom"}, "ce-botversion": {"2"}}
	require.NoError(t, NewDecoder(Config{}).Decode(header, []byte(data), &e))
	require.Equal(t, "2", e.Version)
}
