package chatlog

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestCellsAreClassified(t *testing.T) {
	isInternalKind := func(cell string) bool { return parseKind(cell) == kindInternal }
	isHandoverValue := func(cell string) bool { return newScanner(&layout{}, Options{}).classifyHandover(cell) >= handoverTrue }
	for name, test := range map[string]struct {
		matches func(string) bool
		yes, no string // cells, separated by "|"
	}{
		"sentence":  {looksLikeSentence, "a b c d|why?|no!|a\nb|Thank you.", "Ann Marie Lee|Dr.|c-1"},
		"personal":  {mayBePersonal, "u123|a@b|why?", "participant12|link click"},
		"fallback":  {isFallbackIntent, "Default Fallback Intent|NO_MATCH|sys.no-match-default", "match|order"},
		"handover":  {isHandoverValue, "Yes|1|Escalated|Handed off", "no|resolved|"},
		"set":       {isSet, "true|Ann", "|false|0|None"},
		"anonymous": {isAnonymous, "anonymous|Guest", "0|ann"},
		"number":    {isNumber, "1,5|-2|.5|５", "|1,5,0|+Inf|one"},
		"not a message": {
			isInternalKind, "session_start|memberJoin|tool.started|link_clicked|page_viewed|agent_typing|function_result|goto",
			"text|review|annual_leave|click_and_collect|path-1",
		},
		"tool traffic": {
			isToolTraffic, `[ {"type": "thinking"}]|[{"tool_use_id": 1, "text": "a"}]|[{"text":null,"functionCall":{}}]`,
			`["thinking"]|{"type": "tool_use"}|[{"type": "tool_use"}, {"text": "a"}]|[{"type": "image"}]`,
		},
	} {
		for cell := range strings.SplitSeq(test.yes, "|") {
			assert.True(t, test.matches(cell), "%s: %q", name, cell)
		}
		for cell := range strings.SplitSeq(test.no, "|") {
			assert.False(t, test.matches(cell), "%s: %q", name, cell)
		}
	}
}

func TestTheEndOfANameStatesItsUnit(t *testing.T) {
	for name, want := range map[string]time.Duration{
		"Wait (s)": time.Second, "wait [MS]": time.Millisecond, "waitMinutes": time.Minute, "wait_us": time.Microsecond, "items": 0, "SMS": 0,
		"_ms": time.Millisecond, "(s)": time.Second, "tMs": time.Millisecond, "Ms": 0, "wait_total": 0, "llm_waitMs": time.Millisecond,
	} {
		assert.Equal(t, want, unitOfName(name), name)
	}
}

func TestAResponseTimeLastsAtMostADay(t *testing.T) {
	for cell, want := range map[string]bool{"0": true, "86400": true, "24:00:00": true, "86400.001": false, "-0.001": false, "0:x:01": false} {
		_, ok := parseDuration(cell, time.Second)
		assert.Equal(t, want, ok, cell)
	}
}

func TestDotsSeparateThousandsBesideSemicolonsIfMostValuesAreShort(t *testing.T) {
	for cells, want := range map[string]bool{
		"1.500": true, "1.500.000": true, "99.500 12.000 100.000": true, "1.500 100.000": false, "100.000": false,
	} {
		assert.Equal(t, want, dotsGroupThousands(strings.Fields(cells), time.Millisecond, true), cells)
	}
}

func TestBlocksWithToolCallsOrReasoningAreNoMessages(t *testing.T) {
	for name := range strings.FieldsSeq("tool_use tool-call tool_call toolCall tool-result tool-return thinking reasoning " +
		"functionCall function_call functionResponse function_response") {
		assert.True(t, isToolTraffic(`[{"type": "`+name+`"}]`), name)
	}
}

func TestANameFromAFlagBecomesValidUTF8(t *testing.T) {
	log := mustRead(t, strings.NewReader(chatTable("role", "user bot")), Options{Bot: "caf\xe9"})
	assert.Equal(t, "caf\uFFFD", eventsOf(t, log)[0].Bot)
}

func TestOnlyShortValuesThatAreNoSentencesAreLabels(t *testing.T) {
	longest := "fallback" + strings.Repeat("x", maxKindBytes-len("fallback"))
	for value, want := range map[string]bool{
		"fallback": true, longest: true, longest + "x": false, "any fallback?": false, "we have no fallback plan": false, "greeting": false,
	} {
		c := column{values: []string{"other", value}}
		assert.Equal(t, want, c.hasLabel(isFallbackIntent), value)
	}
}

func TestWholeNumbersAreOneID(t *testing.T) {
	log := readText(t, "timestamp,chat_id,user_id,role,text\n"+
		"2026-03-09T10:00:00Z,801,7,user,hi\n2026-03-09T10:00:02Z,801.0,7.0,assistant,hello\n"+
		"2026-03-09T11:00:00Z,v1.0,7.0,user,hi\n2026-03-09T11:00:02Z,v1.0,7,assistant,hello\n")
	var ids []string
	for _, e := range eventsOf(t, log) {
		ids = append(ids, e.Chat+" "+e.User)
	}
	assert.Equal(t, []string{"801 7", "v1.0 7"}, slices.Compact(ids))
}
