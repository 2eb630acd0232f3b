package why

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
	"github.com/bot-exporter/bot-exporter/exporter/incident"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

func TestSummaryNamesOnlyWhatIsSafeAndLikely(t *testing.T) {
	const healthy = "0-10 300 ask reply\n"
	const released = "0-8 200 version=1 ask reply\n8-10 25 version=2 ask reply\n8-10 25 version=2 ask fallback"
	const byTime = " (released at about that time)"
	long := strings.Repeat("ü", 70)
	for name, c := range map[string]struct{ flags, traffic, want string }{
		"common error":  {"", healthy + "8-10 20 ask tool:orders:timeout fallback", `tool "orders": timeout`},
		"free text":     {"", healthy + "8-10 20 ask tool:orders:no_account_for_anna fallback", `tool "orders": errors`},
		"source":        {"", healthy + "8-10 20 source=/chats/17 ask fallback", "one event source"},
		"two users":     {"", healthy + "8-10 50 user=anna topic=anna ask fallback\n8-10 50 user=ben topic=anna ask fallback", "one topic with few users"},
		"long names":    {"", healthy + "8-10 20 topic=" + long + " ask tool:" + long + " fallback", `tool "` + strings.Repeat("ü", 59) + `…"`},
		"six failures":  {"", healthy + "8-10 6 topic=a ask fallback", `topic "a"`},
		"older canary":  {"", healthy + "7.8-10 66 version=2 ask fallback", `version "2"`},
		"full release":  {"", released, `version "2"` + byTime},
		"new model":     {"", strings.NewReplacer("version=1 ask", "ask llm:a", "version=2 ask", "ask llm:b").Replace(released), `model "b"` + byTime},
		"sampled":       {" --read=0-3,6-10", released, `version "2"` + byTime},
		"unread hours":  {" --read=0-3,8-10", released, ""},
		"older release": {"", "0-7 200 version=1 ask reply\n7-10 90 version=2 ask reply\n8-10 40 version=2 ask fallback", ""},
		"release event": {"", healthy + "8-8.1 3 custom:release\n8-10 40 ask fallback", `release "` + hour("8").Format(TimeLayout) + `"` + byTime},
		"another bot":   {"", healthy + "8-9 1 bot=bank custom:release\n8-10 40 ask fallback", ""},
	} {
		t.Run(name, func(t *testing.T) {
			cases, _ := explainExample(t, "Fallback rate --from=8"+c.flags+"\n"+c.traffic)
			got := cases.Summarize("web", hour("8"), hour("10"))
			assert.Equal(t, c.want, got.Name)
			assert.NotEmpty(t, got.Evidence)
		})
	}
}

func TestEvidenceDoesNotCompareACauseWithItsOwnFailures(t *testing.T) {
	const healthy = "Fallback rate --from=8\n0-10 300 ask reply\n"
	for traffic, want := range map[string]string{
		"8-10 60 version=2 ask fallback": "100% of 60 matching bot messages were fallbacks, compared with 0% of all bot messages before.",
		"7.8-10 66 version=2 ask fallback": "were fallbacks, compared with 2% of all bot messages before. " +
			"The usual number of matching bot messages is 3.",
	} {
		cases, _ := explainExample(t, healthy+traffic)
		assert.Contains(t, cases.Summarize("web", hour("8"), hour("10")).Evidence, want)
	}
}

func TestEvidenceOfASurgeComparesLikeWithLike(t *testing.T) {
	cases, _ := explainExample(t, `Fallback rate --from=8
0-10 300 topic=a ask reply
0-8 20 topic=b ask fallback
0-8 20 topic=b ask reply
8-10 50 topic=b ask fallback
8-10 50 topic=b ask reply`)
	assert.Equal(t, "50% of 100 matching bot messages were fallbacks, compared with 50% before. "+
		"The rate is not much higher, but the number of matching bot messages rose from the usual 23 to 100.",
		cases.Summarize("web", hour("8"), hour("10")).Evidence)
}

func TestWhatEveryChatHasIsNoCause(t *testing.T) {
	const traffic = "Chat handover rate --from=8\n0-8 400 ask llm:m reply\n8-10 90 ask llm:m reply handover\n"
	for name, others := range map[string]string{
		"chats have just started":        "9.9-10 10 start",
		"many users never write":         "0-10 300 start",
		"some handovers precede the LLM": "0-10 50 ask handover",
	} {
		t.Run(name, func(t *testing.T) {
			_, a := explainExample(t, traffic+others)
			require.Len(t, a.Causes, 1)
			assert.Empty(t, a.Causes[0].Values)
		})
	}
}

func TestDeviceNeedsTwentyChatsToBeACause(t *testing.T) {
	const usual = `Chat handover rate --from=8
0-10 150 device=mobile ask reply
0-8 120 device=desktop ask reply
0-8 10 device=mobile ask reply handover
0-8 10 device=desktop ask reply handover
`
	const otherChannel = "\n0-10 150 channel=app device=desktop ask reply"
	for name, c := range map[string]struct{ traffic, want string }{
		"7 chats":                {"8-10 7 device=desktop ask reply handover", ""},
		"19 chats":               {"8-10 19 device=desktop ask reply handover", ""},
		"20 chats":               {"8-10 20 device=desktop ask reply handover", `device "desktop"`},
		"8 chats in one channel": {"8-10 8 device=desktop ask reply handover" + otherChannel, ""},
		"a topic on one device":  {"8-10 8 device=desktop topic=a ask reply handover", `topic "a"`},
	} {
		t.Run(name, func(t *testing.T) {
			cases, _ := explainExample(t, usual+c.traffic)
			assert.Equal(t, c.want, cases.Summarize("web", hour("8"), hour("10")).Name)
		})
	}
}

func TestEachChannelGetsItsOwnCause(t *testing.T) {
	cases, _ := explainExample(t, `CSAT score --from=8
0-8 200 topic=a ask csat:5
0-10 300 topic=b ask csat:5
8-10 50 topic=a ask csat:2
0-10 50 channel=app topic=a ask csat:5
0-8 40 channel=app topic=b ask csat:5
8-10 10 channel=app topic=b ask csat:4
0-10 30 channel=kiosk topic=a ask csat:5
0-10 5 channel=kiosk topic=a ask csat:2`)
	const inApp = "100% of 10 matching CSAT ratings were 4 or lower on the 5-point scale, compared with 0% before."
	for range 2 {
		assert.Equal(t, `topic "a"`, cases.Summarize("web", hour("8"), hour("10")).Name)
		assert.Equal(t, incident.Cause{Name: `topic "b"`, Evidence: inApp, With: "topic b", MaxScore: 4}, cases.Summarize("app", hour("8"), hour("10")))
		assert.Zero(t, cases.Summarize("kiosk", hour("8"), hour("10")))
	}
}

func TestSmallChannelDoesNotBorrowTheCauseOfAnotherProblem(t *testing.T) {
	cases, _ := explainExample(t, `Fallback rate --from=8
0-8 200 topic=a ask reply
0-10 300 topic=b ask reply
8-10 100 topic=a ask fallback
0-10 200 channel=app topic=b ask reply
8-10 20 channel=app topic=b ask fallback
0-10 15 channel=kiosk topic=a ask reply
0-10 40 channel=kiosk topic=b ask reply
0-8 3 channel=kiosk topic=b ask fallback
8-10 5 channel=kiosk topic=a ask fallback
8-10 4 channel=kiosk topic=b ask fallback`)
	assert.Equal(t, `topic "a"`, cases.Summarize("web", hour("8"), hour("10")).Name)
	assert.Empty(t, cases.Summarize("kiosk", hour("8"), hour("10")).Name)
}

func TestReleaseIsNamedAlthoughSomeChatsHaveTheOldVersion(t *testing.T) {
	for old := 1; old <= 4; old++ {
		cases, _ := explainExample(t, fmt.Sprintf(`Fallback rate --from=8
0-8 200 version=1 ask reply
0-8 20 version=1 ask fallback
8-10 %d version=1 ask reply
8-10 20 version=2 ask reply
8-10 25 version=2 ask fallback`, old))
		name := cases.Summarize("web", hour("8"), hour("10")).Name
		assert.Equal(t, `version "2"`, strings.TrimSuffix(name, " (released at about that time)"), old)
	}
}

func TestSummaryLeavesOutTheCurrentVersionBesideAnotherCause(t *testing.T) {
	cases, a := explainExample(t, `Fallback rate --from=8
0-8.5 200 version=1 topic=a ask reply
0-8.5 400 version=1 topic=b ask reply
8.5-10 40 version=2 topic=a ask fallback
8.5-10 80 version=2 topic=b ask reply`)
	assert.Equal(t, `topic "a", version "2"`, a.Causes[0].Values.String())
	assert.Equal(t, `topic "a"`, cases.Summarize("web", hour("8"), hour("10")).Name)
}

func TestAToolIsListedOnce(t *testing.T) {
	list := Attributes{{Dimension: chats.Tool, Name: "a", Error: "timeout"}, {Dimension: chats.Tool, Name: "a"}, {Dimension: chats.Topic, Name: "a"}}
	assert.Equal(t, `tool "a": timeout, topic "a"`, list.String())
}

func TestNamesAreInertInMarkdown(t *testing.T) {
	for _, name := range []string{"order_status", "gpt-4.1", "crm/lookup", "Müller", "llama3:8b", "Returns (EU)", "返品",
		"mcp__crm__orders.lookup", "anthropic.claude-3-haiku-v1:0", "faq.opening_hours", "billing:refund", "Q&A", "Returns & refunds"} {
		assert.Equal(t, name, inertName(name))
	}
	for name, want := range map[string]string{
		"<!channel> @here":           "＜!channel＞ ＠here",
		"[a](https://b.example)":     "［a］(https：//b․example)",
		"*a* _b_ ~c~ `d` :e: &lt;\"": "＊a＊ ＿b＿ ～c～ ｀d｀ ：e： ＆lt;＂",
		"_a_":                        "＿a＿",
		":smile:":                    "：smile：",
		"www.b.example":              "www.b․example",
		"b.com":                      "b․com",
		"mailto:b":                   "mailto：b",
		"a\n\xff\u202e":              "a\ufffd\ufffd\ufffd",
	} {
		assert.Equal(t, want, inertName(name))
	}
}

func TestShortFileIsNotCutBeforeItsStart(t *testing.T) {
	cases, whole := explainExample(t, "BotChatsAbandoned\n0-10 300 ask reply\n8-10 100 ask")
	require.False(t, whole.Since.IsZero())
	var found Investigation
	found.Read.Stored = timetext.TimeRange{From: whole.Since, To: whole.Since.Add(time.Minute)}
	found.explain(cases, whole.Question, timetext.TimeRange{To: hour("10")}, true)
	assert.Equal(t, whole.Now, found.Now)
}

func TestSummaryHasTheExactAttributesOnlyIfManyUsersHaveThem(t *testing.T) {
	const healthy = "0-10 300 ask reply\n"
	for name, c := range map[string]struct{ traffic, want string }{
		"topic":         {healthy + "8-10 20 topic=a<b> ask fallback", "topic a<b>"},
		"tool":          {healthy + "0-10 50 ask tool:orders reply\n8-10 20 ask tool:orders:timeout fallback", "tool orders: timeout"},
		"full release":  {"0-8 200 version=1 ask reply\n8-10 25 version=2 ask reply\n8-10 25 version=2 ask fallback", "version 2"},
		"release event": {healthy + "8-8.1 3 custom:release\n8-10 40 ask fallback", ""},
		"two users":     {healthy + "8-10 50 user=anna topic=anna ask fallback\n8-10 50 user=ben topic=anna ask fallback", ""},
	} {
		t.Run(name, func(t *testing.T) {
			cases, _ := explainExample(t, "Fallback rate --from=8\n"+c.traffic)
			got := cases.Summarize("web", hour("8"), hour("10"))
			assert.NotEmpty(t, got.Name)
			assert.Equal(t, c.want, got.With)
		})
	}
}
