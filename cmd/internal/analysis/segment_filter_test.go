package analysis

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/alecthomas/kingpin/v2"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
)

// event writes an event of a chat on the bot "shop". The fields start with a comma.
func (s *chatScript) event(at time.Time, chat, user, kind, fields string) {
	s.chats++
	stamp := at.Format(time.RFC3339)
	stored := ""
	if s.isSorted {
		stored = `,"storedtime":"` + stamp + `"`
	}
	fmt.Fprintf(s, `{"specversion":"1.0","id":"%d","source":"/b","type":"bot.%s","time":%q,%s`+
		`"data":{"bot":"shop","channel":"web","chat":%q,"user":%q%s}%s}`+"\n",
		s.chats, kind, stamp, s.attributes, chat, user, fields, stored)
}

func (s *chatScript) run(t *testing.T, register func(*kingpin.Application) (string, cli.Command), args ...string) (string, int, error) {
	t.Helper()
	app := kingpin.New("", "")
	name, command := register(app)
	if _, err := app.Parse(append([]string{name, "--events=-"}, args...)); err != nil {
		return "", 2, err
	}
	var out bytes.Buffer
	code, err := command(t.Context(), cli.Stdio{In: strings.NewReader(s.String()), Out: &out, Err: io.Discard})
	return out.String(), code, err
}

// tenantScript returns two days of chats of n tenants with different failure rates. From 12:00 on the second day, most chats of
// "tenant 7" have the given fault. Only chat.ended names the segment, and it arrives after the short idle timeout of the commands.
func tenantScript(n int, fault string) *chatScript {
	s, rng := &chatScript{isSorted: true}, rand.New(rand.NewPCG(1, 2))
	const total = 4000
	for i := range total {
		at, id, tenant := scriptStart.Add(48*time.Hour/total*time.Duration(i)), fmt.Sprint("c", i), rng.IntN(n)
		fails := func(kind string) bool {
			return rng.Float64() < 0.04+0.02*float64(tenant%8) || kind == fault && tenant == 7 && i >= total*3/4 && rng.Float64() < 0.8
		}
		s.event(at, id, id, "message.user", "")
		s.event(at, id, id, "tool.called", `,"tool":"crm"`+map[bool]string{true: `,"error":"503"`}[fails("tool")])
		if !fails("silence") {
			s.event(at.Add(time.Second), id, id, "message.bot", "")
		}
		if fails("handover") {
			s.event(at.Add(2*time.Second), id, id, "handover.requested", `,"via":"takeover"`)
		}
		s.event(at.Add(20*time.Minute), id, id, "chat.ended", fmt.Sprintf(`,"segment":"tenant %d"`, tenant))
	}
	lines := slices.Collect(strings.Lines(s.String()))
	storedTime := func(line string) string { return line[strings.LastIndexByte(line, ','):] }
	slices.SortStableFunc(lines, func(a, b string) int { return strings.Compare(storedTime(a), storedTime(b)) })
	s.Reset()
	s.WriteString(strings.Join(lines, ""))
	return s
}

func TestWhyNamesTheBrokenTenant(t *testing.T) {
	for _, c := range []struct{ fault, alert, rate string }{
		{"silence", "BotChatsAbandoned", "were abandoned"},
		{"tool", "BotToolErrorsHigh", "failed"},
		{"silence", "BotSegmentUnhealthy", "were abandoned"},
		{"handover", "BotSegmentUnhealthy", "were escalated"},
	} {
		t.Run(c.alert+" "+c.fault, func(t *testing.T) {
			script := tenantScript(20, c.fault)
			out := script.why(t, c.alert)
			require.Regexp(t, `^Since 2025-12-02 1[123]:.*\n\nLikely cause: segment "tenant 7"\n.* `+c.rate, out)
			require.Equal(t, 1, strings.Count(out, "Likely cause"), out)
			require.Regexp(t, ` why `+c.alert+` --from=\S+ --segment='tenant 7' `, out)

			out = script.why(t, c.alert, "--bot=shop", "--segment= tenant \t7")
			require.Regexp(t, `^Only the chats of the segment "tenant 7" were analyzed.\nSince 2025-12-02 1[1-4]:\S+ UTC, [6-9]\d% .* `+c.rate, out)
		})
	}
}

func TestWhyNamesNoHealthyTenant(t *testing.T) {
	script := tenantScript(200, "")
	for _, alert := range []string{"BotSegmentUnhealthy", "BotHandoverRateHigh", "BotToolErrorsHigh"} {
		require.Contains(t, script.why(t, alert), "No likely cause was found.", alert)
	}
	out := script.why(t, "BotSegmentUnhealthy", "--segment=tenant 3")
	require.Regexp(t, `Overall, .* were abandoned`, out)
	require.Regexp(t, `Overall, .* were escalated`, out)
}

func TestSearchForASegmentRulesOutNoOtherCause(t *testing.T) {
	s := &chatScript{isSorted: true}
	for i := range 2000 {
		at, id := scriptStart.Add(time.Duration(i)*time.Minute), fmt.Sprint("c", i)
		s.event(at, id, id, "message.user", fmt.Sprintf(`,"topic":"topic %d","segment":"tenant %d"`, i%3, i%20))
		s.event(at, id, id, "message.bot", "")
		if i%31 == 0 || i > 1500 && i%3 == 0 {
			s.event(at, id, id, "handover.requested", "")
		}
	}
	out := s.why(t, "BotSegmentUnhealthy")
	require.Contains(t, out, "The problem is not limited to one segment.")
	require.Contains(t, out, " why 'Chat handover rate' ")
	require.NotContains(t, out, "Check the bot itself")
	require.Contains(t, s.why(t, "Chat handover rate"), `Likely cause: topic "topic 0"`)
}

func TestVerdictJudgesOnlyTheSelectedSegment(t *testing.T) {
	script := tenantScript(8, "silence")
	out, code, err := script.run(t, VerdictCommand, "--from=2025-12-02T12:00:00Z", "--segment=tenant 7")
	require.NoError(t, err)
	require.Equal(t, exitWorse, code, out)
	require.Contains(t, out, " --segment='tenant 7' ")

	out, code, err = script.run(t, VerdictCommand, "--from=2025-12-02T12:00:00Z", "--segment=tenant 1")
	require.NoError(t, err)
	require.NotEqual(t, exitWorse, code, out)

	_, code, err = script.run(t, VerdictCommand, "--from=2025-12-02T12:00:00Z", "--segment=acme", "--too-few=pass")
	require.ErrorContains(t, err, `no chats match --segment="acme"; the events contain the segments "tenant 0", "tenant 1", `)
	require.Equal(t, 1, code)
}

func TestChatsSelectsWholeChatsByTheirFirstSegment(t *testing.T) {
	var s chatScript
	long := strings.Repeat("é", 70)
	s.event(scriptStart, "a", "ada", "message.user", "")
	s.event(scriptStart.Add(time.Second), "a", "ada", "tool.called", `,"tool":"crm","segment":"0042"`)
	s.event(scriptStart.Add(2*time.Second), "a", "ada", "message.bot", `,"segment":"other"`)
	s.event(scriptStart.Add(2*time.Hour), "b", "ada", "message.user", `,"segment":"`+long+`"`)
	s.event(scriptStart.Add(3*time.Hour), "c", "bob", "message.user", "")
	type row struct {
		Chat, Segment string
		CameBack      int `json:"came_back"`
		UserMessages  int `json:"user_messages"`
	}
	rows := func(args ...string) (list []row) {
		out, _, err := s.run(t, ChatsCommand, append(args, "--format=json")...)
		require.NoError(t, err)
		require.NoError(t, json.Unmarshal([]byte(out), &list))
		return list
	}
	all := []row{{"a", "0042", 1, 1}, {"b", long[:128], 0, 1}, {"c", "", 0, 1}}
	require.Equal(t, all, rows())
	require.Equal(t, all[:1], rows("--segment=0042"))
	require.Equal(t, all[1:2], rows("--segment="+long))

	out, _, err := s.run(t, ChatsCommand, "--format=excel")
	require.NoError(t, err)
	require.Regexp(t, `(?s)\tcost_usd\tsegment\r\n.*\t"=""0042"""\r\n`, strings.ReplaceAll(strings.ToValidUTF8(out, ""), "\x00", ""))

	_, _, err = s.run(t, ChatsCommand, "--segment=other")
	require.ErrorIs(t, err, errNoSegmentMatch)
	_, _, err = s.run(t, ChatsCommand, "--segment= ")
	require.ErrorContains(t, err, "to include all chats, omit the flag")
}
