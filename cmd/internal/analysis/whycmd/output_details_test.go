package whycmd

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/commandtest"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/analysistest"
)

func jsonOutput(t *testing.T, s *analysistest.Script, args ...string) (doc map[string]json.RawMessage) {
	t.Helper()
	require.NoError(t, json.Unmarshal([]byte(commandtest.ScriptOutput(t, s, Command, append(args, "--format=json")...)), &doc))
	return doc
}

func TestWhyNamesTheBotThatIsNotAffected(t *testing.T) {
	// Of every 20 chats, so many are abandoned before and since the onset.
	bots := []struct {
		name          string
		before, since int
	}{{"a", 4, 16}, {"b", 6, 17}, {"c", 9, 18}, {"d", 4, 5}}
	var script analysistest.Script
	for i := range 160 {
		for n, bot := range bots {
			steps := []string{"message.user", "message.bot"}
			switch {
			case i%20 == 0:
				steps = []string{"message.user", "fallback"}
			case i%20 < bot.before:
				steps = append(steps, "message.user")
			case i >= 120 && i%20 < bot.since:
				steps = []string{"message.bot", "message.user"} // A greeting is not an answer.
			}
			script.Add(analysistest.ScriptStart.Add(time.Duration(4*i+n)*time.Minute), bot.name, steps...)
		}
	}
	args := []string{"BotChatsAbandoned", "--from=2025-12-01T08:00:00Z"}
	require.Contains(t, commandtest.ScriptOutput(t, &script, Command, args...), `
Affected:
  bot "a": 80% of 40 chats, compared with 20% before.
  bot "b": 85% of 40 chats, compared with 30% before.
  bot "c": 90% of 40 chats, compared with 45% before.
Not affected:
  bot "d": 25% of 40 chats, compared with 20% before.

How the abandoned chats ended:
  Never answered: 66, or 41% of all chats, compared with 0% before.
  Last message unanswered: 38, or 24% of all chats, compared with 24% before.
  Left after a fallback: 8, or 5% of all chats, compared with 5% before.

Check what only the affected groups have in common`)
	doc := jsonOutput(t, &script, args...)
	var groups, endings []json.RawMessage
	require.NoError(t, json.Unmarshal(doc["groups"], &groups))
	require.JSONEq(t, `{"dimension":"bot","name":"d","status":"unaffected","current":{"affected":10,"total":40,"rate":0.25},
		"before":{"affected":24,"total":120,"rate":0.2}}`, string(groups[3]))
	require.NoError(t, json.Unmarshal(doc["abandoned_chats"], &endings))
	require.JSONEq(t, `{"ending":"left_after_fallback","overall":{"affected":32,"total":640,"rate":0.05},
		"current":{"affected":8,"total":160,"rate":0.05},"before":{"affected":24,"total":480,"rate":0.05}}`, string(endings[2]))
}

func TestWhyListsASurgeOfHandoversAsAffected(t *testing.T) {
	// The topic "fraud" has so many of the handovers that it is taken for a handover step. The topic "sale" grows too, but harmlessly.
	topics := []struct {
		name          string
		before, since int // chats per hour
		handovers     int // of every 20 chats
	}{{"fraud", 40, 240, 16}, {"orders", 100, 100, 1}, {"sale", 20, 120, 1}}
	var script analysistest.Script
	for hour := range 5 {
		for _, topic := range topics {
			count := topic.before
			if hour == 4 {
				count = topic.since
			}
			for i := range count {
				at := analysistest.ScriptStart.Add(time.Duration(hour)*time.Hour + time.Duration(i)*time.Hour/time.Duration(count))
				id := fmt.Sprint(topic.name, hour, i)
				script.Event(at, id, id, "message.user", fmt.Sprintf(`,"topic":%q`, topic.name))
				if i%20 < topic.handovers {
					script.Event(at, id, id, "handover.requested", `,"via":"takeover"`)
				}
			}
		}
	}
	args := []string{"BotHandoverRateHigh", "--from=2025-12-01T04:00:00Z"}
	require.Contains(t, commandtest.ScriptOutput(t, &script, Command, args...), `
Affected:
  topic "fraud": 80% of 240 chats, compared with 80% before.
    The rate is not much higher, but the number of chats rose from the usual 115 to 240.
Not affected:
  topic "orders": 5% of 100 chats, compared with 5% before.
Too few chats to tell:
  topic "sale": 5% of 120 chats, compared with 5% before.
`)
	var groups []json.RawMessage
	require.NoError(t, json.Unmarshal(jsonOutput(t, &script, args...)["groups"], &groups))
	require.JSONEq(t, `{"dimension":"topic","name":"fraud","status":"affected","current":{"affected":192,"total":240,"rate":0.8},
		"before":{"affected":128,"total":160,"rate":0.8},"expected_total":115}`, string(groups[0]))
}

func TestWhySaysAllBotsOnlyIfEachIsAffected(t *testing.T) {
	var script analysistest.Script
	for i := range 400 {
		steps := []string{"message.user", "message.bot"}
		if i >= 300 {
			steps = steps[:1]
		}
		script.Add(analysistest.ScriptStart.Add(time.Duration(i)*time.Minute), []string{"a", "b"}[i%2], steps...)
	}
	require.Contains(t, commandtest.ScriptOutput(t, &script, Command, "BotSilent"), "\nAll bots are affected:\n  bot \"a\": 100% of 50 chats, compared with 0% before.\n")
	script.Add(analysistest.ScriptStart.Add(400*time.Minute), "c", "message.user")
	text := commandtest.ScriptOutput(t, &script, Command, "BotSilent")
	require.NotContains(t, text, "All bots")
	require.Contains(t, text, "\nToo few chats to tell:\n  bot \"c\": 100% of 1 chat. There were none before.\n")
}

func TestWhyTellsTheClosedServiceDeskFromAHoliday(t *testing.T) {
	var script analysistest.Script
	for at := analysistest.ScriptStart; at.Before(analysistest.ScriptStart.Add(110 * time.Hour)); at = at.Add(10 * time.Minute) {
		steps := []string{"message.user", "handover.requested", "handover.accepted"}
		if at.Hour() >= 21 || at.Hour() < 7 || at.Day() == 5 {
			steps = steps[:2]
		}
		script.Add(at, "shop", steps...)
	}
	night := []string{"BotHandoverUnanswered", "--from=2025-12-04T21:00:00Z", "--to=2025-12-05T02:00:00Z"}
	require.Contains(t, commandtest.ScriptOutput(t, &script, Command, night...), `
The rate is high, as usual at this time of day.
  100% of 30 handover requests were never accepted by a human agent, compared with 100% in the same hours of earlier days.

No likely cause was found.
`)
	require.JSONEq(t, `[{"attributes":[],"recurs":"daily","since":"2025-12-04T21:00:01Z","current":{"affected":30,"total":30,"rate":1},
		"usual":{"affected":102,"total":102,"rate":1}}]`, string(jsonOutput(t, &script, night...)["usual_patterns"]))

	holiday := commandtest.ScriptOutput(t, &script, Command, "BotHandoverUnanswered")
	require.Contains(t, holiday, "Since 2025-12-05 07:00 UTC, 100% of 42 handover requests")
	require.Contains(t, holiday, "\nCheck the service desk")
	require.NotContains(t, holiday, "release")
}

// On the second day, 40% of the chats request a handover instead of 10%, but the requests are rejected.
func TestWhyWarnsIfMoreEventsAreRejected(t *testing.T) {
	var script analysistest.Script
	for i := range 2400 {
		steps := []string{"message.user", "message.bot"}
		if i < 1200 && i%10 == 0 {
			steps = append(steps, "handover.requested")
		} else if i >= 1200 && i%10 < 4 {
			steps = append(steps, "invalid")
		}
		script.Add(analysistest.ScriptStart.Add(time.Duration(i)*72*time.Second), "shop", steps...)
	}
	require.Contains(t, commandtest.ScriptOutput(t, &script, Command, "BotHandoverRateHigh"),
		"This answer may be wrong, because 16.7% of all events were rejected since 2025-12-02 00:00 UTC, compared with 0.0% before.")
	require.Contains(t, string(jsonOutput(t, &script, "BotHandoverRateHigh")["rejected_events"]), `"affected": 480`)
	require.NotContains(t, commandtest.ScriptOutput(t, &script, Command, "BotHandoverRateHigh", "--to=2025-12-01T23:00:00Z"), "rejected")
}

func TestWhySaysWhenAnIncidentEnded(t *testing.T) {
	var script analysistest.Script
	for i := range 900 {
		steps := []string{"message.user", "message.bot"}
		if i >= 100 && i < 200 || i >= 600 && i < 660 && i%2 == 1 {
			steps[1] = "fallback"
		}
		script.Add(analysistest.ScriptStart.Add(time.Duration(i)*10*time.Minute), "shop", steps...)
	}
	require.Equal(t, []string{
		"From 2025-12-05 04:10 UTC to 2025-12-05 13:50 UTC, 51% of 59 bot messages were fallbacks, compared with 0% before.",
		"The problem has ended. Afterward, 0% of 240 bot messages were fallbacks.",
		"The comparison leaves out the period from 2025-12-01 16:40 UTC to 2025-12-02 09:10 UTC, which had a much higher rate than other times.",
	}, strings.Split(commandtest.ScriptOutput(t, &script, Command, "Fallback rate"), "\n")[:3])
	doc := jsonOutput(t, &script, "Fallback rate")
	require.JSONEq(t, `"2025-12-05T13:50:01Z"`, string(doc["ended"]))
	require.JSONEq(t, `{"affected":0,"total":501,"rate":0}`, string(doc["before"]))
	require.Contains(t, string(doc["overall"]), `"total": 900`)
}

func TestWhyDuringAnIncidentSeesHandoversAndCountsTheChatsThatItLeavesOut(t *testing.T) {
	var script analysistest.Script
	now := time.Now()
	for i := range 100 {
		script.Add(now.Add(time.Duration(i-200)*time.Minute), "shop", "message.user", "message.bot")
	}
	for i := range 50 {
		steps := []string{"message.user", "handover.requested"}
		if i%10 == 9 {
			steps[1] = "message.bot"
		}
		script.Add(now.Add(time.Duration(i-60)*time.Second), "shop", steps...)
	}
	require.Regexp(t, `^Since [\d-]+ \d\d:\d\d UTC, 90% of 50 chats had a handover, compared with 0% before`, commandtest.ScriptOutput(t, &script, Command, "BotHandoverRateHigh"))
	require.Regexp(t, `^This answer leaves out 50 chats with activity after .*\nOverall, 0% of 100 chats`, commandtest.ScriptOutput(t, &script, Command, "Containment rate"))
	require.JSONEq(t, "50", string(jsonOutput(t, &script, "Containment rate")["excluded_chats"]))
}

func TestOutputHasTheCauseOfEachChannel(t *testing.T) {
	var script analysistest.Script
	for i, c := range []struct {
		from, to       time.Duration
		chats          int
		channel, topic string
		score          int
	}{
		{0, 8, 200, "web", "a", 5}, {0, 10, 300, "web", "b", 5}, {8, 10, 50, "web", "a", 2},
		{0, 10, 50, "app", "a", 5}, {0, 8, 40, "app", "b", 5}, {8, 10, 10, "app", "b", 4},
		{0, 10, 30, "kiosk", "a", 5}, {0, 10, 5, "kiosk", "a", 2},
	} {
		for n := range c.chats {
			at := december(1, 0, 1).Add(c.from*time.Hour + (c.to-c.from)*time.Hour*time.Duration(n)/time.Duration(c.chats))
			sender := fmt.Sprintf("/b shop %s c%d-%d", c.channel, i, n)
			at = at.Add(time.Duration(i) * time.Second) // The ID of an event is its time.
			script.WriteString(analysistest.EventLine(at, sender, "message.user", fmt.Sprintf(`,"topic":%q`, c.topic)))
			script.WriteString(analysistest.EventLine(at.Add(time.Second), sender, "csat.submitted", fmt.Sprint(`,"score":`, c.score)))
		}
	}
	args := []string{"CSAT score", "--from=2025-12-01T08:00:00Z"}
	text := commandtest.ScriptOutput(t, &script, Command, args...)
	require.Contains(t, text, `Likely cause: topic "a"`)
	require.Contains(t, text, `Likely cause: topic "b", channel "app"`+
		"\n  100% of 10 matching CSAT ratings were 4 or lower on the 5-point scale, compared with 0% before.")
	document := commandtest.ScriptOutput(t, &script, Command, append(args, "--format=json")...)
	require.Contains(t, document, `"topic b"`)
	require.Contains(t, document, `"description": "CSAT ratings were 4 or lower on the 5-point scale"`)
}
