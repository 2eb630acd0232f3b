package spelling

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSuggestFindsMisspelledNames(t *testing.T) {
	names := []string{"channel", "user", "chat"}
	for name, want := range map[string]string{
		"Channel": "channel", "chan_nel": "channel", "chanel": "channel", "channnel": "channel", "chammel": "", "chamnel": "channel", "cahnnel": "channel", "channle": "channel",
		"hannel": "channel", "channe": "channel", "user_id": "user", "userid": "user", "users": "user", "user-": "user", "chats": "chat", "hcat": "chat", "chta": "chat",
		"chatid": "chat", "chaos": "", "tach": "", "channelled": "", "us": "", "use": "user", "ch": "", "": "", "channel": "", "user": "",
	} {
		t.Run(name, func(t *testing.T) { require.Equal(t, want, Suggest(name, names)) })
	}
	require.False(t, Similar("id", "i"), "too short to tell")
}

func TestClosestToleratesSeveralEdits(t *testing.T) {
	names := []string{"BotHandoverFell", "BotHandoverRateHigh", "BotSilent"}
	for name, want := range map[string]string{
		"BotHandoverRateHi": "BotHandoverRateHigh", "handover_rate_high": "BotHandoverRateHigh", "BotHandoversFall": "BotHandoverFell",
		"BotExporterDown": "", "Bot": "", "": "",
	} {
		t.Run(name, func(t *testing.T) { require.Equal(t, want, Closest(name, names)) })
	}
}

func TestClosestAllowsEditsToAThirdOfTheLetters(t *testing.T) {
	for name, want := range map[string]bool{
		"abcdxy": true, "abcxyz": false, "cdef": true, "def": false, "abcd": true, "abc": false, "xyabcdef": true, "xyzabcdef": false,
		"abcdefxy": true, "abcdefxyz": false,
	} {
		require.Equal(t, want, Closest("abcdef", []string{name}) == name, name)
	}
	require.Equal(t, "abx", Closest("abc", []string{"abx", "aby"}), "the first of two equally close names")
}

func TestOnlyAnExactSwapOfNeighborsIsATransposition(t *testing.T) {
	for name, want := range map[string]bool{"cahnnel": true, "caxnnel": false, "cxhnnel": false, "caannel": true, "cahnnex": false} {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, want, Similar(name, "channel"))
			require.Equal(t, want, Similar("channel", name))
		})
	}
}
