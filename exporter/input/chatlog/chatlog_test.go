package chatlog

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/tools/txtar"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

func layouts(t testing.TB) []txtar.File {
	t.Helper()
	archive, err := txtar.ParseFile("testdata/layouts.txtar")
	if err != nil {
		t.Fatal(err)
	}
	return archive.Files
}

func readText(t *testing.T, table string, flags ...string) *Log {
	t.Helper()
	return mustRead(t, strings.NewReader(table), parseFlags(t, flags))
}

func TestLayoutsAreRecognizedWithoutFlags(t *testing.T) {
	for files := layouts(t); len(files) > 0; files = files[2:] {
		t.Run(files[0].Name, func(t *testing.T) {
			log := readText(t, string(files[0].Data))
			if diff := cmp.Diff(string(files[1].Data), transcript(eventsOf(t, log))); diff != "" {
				t.Errorf("events (-want +got):\n%s\n%s", diff, strings.Join(log.Summary.Lines(), "\n"))
			}
		})
	}
}

func TestAmbiguousTablesAreRefusedUntilAFlagIsAdded(t *testing.T) {
	const at, later = "2025-03-01 10:00:00", "2025-03-01 10:00:01"
	for _, test := range []struct {
		name, table, refusal string
		flags                []string
		want                 string
	}{
		{
			"an agent without a bot", "chat,role,time\nc,customer,@\nc,agent,@\nc,agent,+\n",
			"add --role agent=ROLE", []string{"role agent=bot"}, "c: user(c)@0 bot@0 bot@1\n",
		},
		{
			"a user beside a customer", "chat,role,time\nc,customer,@\nc,bot,@\nc,User,+\nc,User,+\n",
			"add --role User=ROLE", []string{"role user=operator"}, "c: user(c)@0 bot@0 operator@1 operator@1\n",
		},
		{
			"an unknown role beside a direction", "chat,sender,direction,time\nc,user,in,@\nc,Ann's team,out,+\nc,Ann's team,out,+\n",
			`add --role 'Ann'\''s team=ROLE'`, []string{"role Ann's team=operator"}, "c: user(c)@0 operator@1 operator@1\n",
		},
		{
			"the names of users as roles", "chat,sender,time\nc,Eve,@\nc,Bot,+\nd,Max,+\n",
			"the value in line 2", []string{"role *=user"}, "c: user(Eve)@0 bot@1\nd: user(Max)@0\n",
		},
		{
			"an agent's name on some outgoing rows", "chat,direction,agent_name,time\nc,in,,@\nc,out,,@\nc,out,Ann,+\n",
			"add --column operator=agent_name", []string{"column operator=agent_name"}, "c: user(c)@0 bot@0 operator@1\n",
		},
		{
			"two chat columns", "Session ID,thread_id,role,time\ns,a,user,@\ns,b,user,+\n",
			"add --column 'chat=Session ID' or --column chat=thread_id", []string{"column chat=Session ID"}, "s: user(s)@0 user(s)@1\n",
		},
		{
			"two user columns", "chat,user_id,customer_id,role,time\nc,1,8,user,@\nc,2,8,user,+\n",
			"add --column user=user_id or --column user=customer_id", []string{"column user="}, "c: user(c)@0 user(c)@1\n",
		},
		{
			"only message IDs", "id,role,time\n1,user,@\n1,bot,+\n",
			"The columns are: id, role, time", []string{"column chat=id"}, "1: user(1)@0 bot@1\n",
		},
		{
			"the ID of the author as the chat", "user_id,ref,role,time\nu,1,user,@\nb,1,bot,+\nv,2,user,+\n",
			"column user_id occurs in both", []string{"column chat=ref"}, "1: user(u)@0 bot@1\n2: user(v)@0\n",
		},
		{
			"unknown names for a pair", "time,asked,told\n@,secret,secret\n",
			"--column question=NAME --column answer=NAME", []string{"column question=Asked", "column answer=3"},
			"row:1: user(row:1)@0 bot@0\n",
		},
		{
			"no header", "c1,user,@,secret\nc1,bot,+,secret\n",
			"use the numbers 1 to 4", []string{"column chat=1"}, "c1: user(c1)@0 bot@1\n",
		},
		{
			"two columns of times", "chat,role,a,b\nc,user,@,@\nc,bot,+,@\n",
			"add --column time=NAME", []string{"column time=a"}, "c: user(c)@0 bot@1\n",
		},
	} {
		t.Run(test.name, func(t *testing.T) {
			table := strings.NewReplacer("@", at, "+", later).Replace(test.table)
			_, err := Read(t.Context(), strings.NewReader(table), Options{})
			if err == nil || !strings.Contains(err.Error(), test.refusal) || strings.Contains(err.Error(), "secret") {
				t.Errorf("got the error %v, want one with %q and without message text", err, test.refusal)
			}
			if got := transcript(eventsOf(t, readText(t, table, test.flags...))); got != test.want {
				t.Errorf("with the flags, got %q, want %q", got, test.want)
			}
		})
	}
}

func TestUnusableTablesAreRefusedWithoutShowingText(t *testing.T) {
	const table = "chat,role,time,text,latency\nc,user,2025-03-01 10:00:00,my secret is 1234,\nc,bot,2025-03-01 10:00:01,secret,12\n"
	for _, test := range []struct{ table, flag, want string }{
		{table, "column role=text", "the value in line 2"},
		{table, "column time=text", "does not contain times"},
		{table, "column rating=text", "neither thumbs nor scores"},
		{table, "column response_time=latency", "add --column response_time=latency:ms if it has response times in milliseconds, or --column response_time=latency:s"},
		{table, "column chat=ticket", "the table does not have"},
		{table, "role user=skip", "no message in the table is from a user"},
		{table + "c,user,,secret,\n", "role x=skip", "1 of 3 messages have no readable time in column time, the first in line 4"},
		{"chat,role,time\n", "role x=skip", "no "},
		{"chat,role,time,private\nc,user,2025-03-01 10:00:00,t\n", "role x=skip", "private note: 1 row"},
	} {
		_, err := Read(t.Context(), strings.NewReader(test.table), parseFlags(t, []string{test.flag}))
		if err == nil || !strings.Contains(err.Error(), test.want) || strings.Contains(err.Error(), "secret") {
			t.Errorf("--%s: got the error %v, want one with %q and without message text", test.flag, err, test.want)
		}
	}
}

func TestInvalidFlagValuesAreRejected(t *testing.T) {
	var o Options
	for want, err := range map[string]error{
		`"chat" is not of the form MEANING=NAME, such as chat=session_id`:            o.SetColumn("chat"),
		`unknown meaning "color"; use one of ` + strings.Join(meaningNames[:], ", "): o.SetColumn("color=x"),
		`"agent" is not of the form VALUE=ROLE, such as agent=bot`:                   o.SetRole("agent"),
		`unknown role "unknown"; use user, bot, operator or skip`:                    o.SetRole("agent=unknown"),
	} {
		if err == nil || err.Error() != want {
			t.Errorf("got the error %v, want %s", err, want)
		}
	}
}

func TestScalesAreDecidedPerColumn(t *testing.T) {
	for _, test := range []struct{ name, cells, want string }{
		{"feedback", "1;0;-1", "positive negative"},
		{"feedback", "1;0;", "positive negative"},
		{"feedback", "0;;", "negative"},
		{"feedback", "0;0;0", ""},
		{"feedback", "Thumbs Up;👎🏽;neutral;too slow", "positive negative neutral"},
		{"helpful", "TRUE;false", "positive negative"},
		{"rating", "1;5;0", "csat(1/5) csat(5/5)"},
		{"rating", "1;2", ""},
		{"csat", "1;2", "csat(1/5) csat(2/5)"},
		{"csat", "0;3;10", "csat(1/11) csat(4/11) csat(11/11)"},
		{"csat", "3;9", "csat(3/10) csat(9/10)"},
		{"csat", "[4];[2]", "csat(4/5) csat(2/5)"},
		{"csat", "good;bad;0", "csat(3/3) csat(1/3)"},
		{"csat", "1;-1;0", "csat(3/3) csat(1/3)"},
		{"csat", "3;7", ""},
		{"csat", "3;80", ""},
		{"satisfaction", "good;bad;offered", "csat(3/3) csat(1/3)"},
	} {
		table := "time,question,answer," + test.name + "\n"
		for i, cell := range strings.Split(test.cells, ";") {
			table += fmt.Sprintf("2025-03-01 10:00:0%d,Hi,Hello,%s\n", i, cell)
		}
		votes := regexp.MustCompile(`positive|negative|neutral|csat\(.*\)`).FindAllString(transcript(eventsOf(t, readText(t, table))), -1)
		if got := strings.Join(votes, " "); got != test.want {
			t.Errorf("%s with %s gives %q, want %q", test.name, test.cells, got, test.want)
		}
	}
}

func TestResponseTimesTakeTheirUnitFromTheNameTheCellOrTheFlag(t *testing.T) {
	for _, test := range []struct {
		name, cell, column string
		want               float64
	}{
		{"latencyMs", "1500", "", 1.5},
		{"response_time_ms", "1,500", "", 1.5},
		{"response_time_ms", "1.500", "", 1.5},
		{"response_time_ms", "1.500,0", "", 1.5},
		{"response_time_ms", "1 500", "", 1.5},
		{"response_time_in_seconds", "1.500,5", "", 1500.5},
		{"response_time_ms", "1\u202f500,0", "", 1.5},
		{"response_time_ms", "1'500", "", 1.5},
		{"response_time_ms", "500.000", "", 0.5},
		{"ｌａｔｅｎｃｙ（ｍｓ）", "１５００", "", 1.5},
		{"response_time_in_seconds", "1.500", "", 1.5},
		{"response_time_in_seconds", "1,500", "", 1.5},
		{"latency", "1.5s", "", 1.5},
		{"latency", "00:01:01.5", "", 61.5},
		{"latency", "1500", "", 0},
		{"latency_ms", "-3", "", 0},
		{"latency", "1500", "latency:ms", 1.5},
		{"wait_ms", "1500", "wait_ms", 1.5},
	} {
		var o Options
		if test.column != "" {
			o.Columns = map[string][]string{"response_time": {test.column}}
		}
		table := "time;question;answer;" + test.name + "\n2025-03-01 10:00:00;Hi;Hello;" + test.cell + "\n"
		log := mustRead(t, strings.NewReader(table), o)
		got := log.Summary.Last.Sub(log.Summary.First).Seconds()
		if got != test.want || log.Summary.HasResponseTimes != (test.want > 0) {
			t.Errorf("%+v: got %v s and HasResponseTimes = %v", test, got, log.Summary.HasResponseTimes)
		}
	}
}

func TestKeysAndRolesAfterTheSampleAreNoticed(t *testing.T) {
	var b strings.Builder
	for i := range maxSampleRows {
		fmt.Fprintf(&b, `{"chat_id": %d, "role": %q, "text": "Hi", "ts": %d}`+"\n", i/2, []string{"user", "bot"}[i%2], 1740823200+i)
	}
	t.Run("new keys", func(t *testing.T) {
		got := transcript(eventsOf(t, readText(t, b.String()+`
			{"chat_id": "z", "role": "user", "text": "Hi", "ts": 1750000000, "user_id": "u"}
			{"chat_id": "z", "role": "bot", "text": "Eh?", "ts": 1750000001, "fallback": true, "escalated": true, "feedback": {"rating": -1}}`)))
		if want := "z: user(u)@0 fallback@1 negative@1 handover@1\n"; !strings.HasSuffix(got, want) {
			t.Errorf("the events end with %q, want %q", got[len(got)-len(want):], want)
		}
	})
	t.Run("another key for the text", func(t *testing.T) {
		log := readText(t, b.String()+`{"chat_id": 1, "role": "bot", "payload": {"text": "Hi"}, "ts": 1750000000}`)
		if got, want := log.Len(), maxSampleRows+1; got != want {
			t.Errorf("got %d events, want %d", got, want)
		}
	})
	t.Run("response time without a unit", func(t *testing.T) {
		log := readText(t, b.String()+`{"chat_id": 1, "role": "bot", "text": "Hi", "ts": 1750000000, "latency": 5, "elapsed_ms": 7}`)
		if got, want := columnFor(log, "response_time"), "elapsed_ms"; got != want {
			t.Errorf("the response time is in the column %q, want %q", got, want)
		}
	})
	t.Run("unknown role", func(t *testing.T) {
		table := b.String() + `{"chat_id": 1, "role": "coach", "text": "Hi", "ts": 1750000000}`
		_, err := Read(t.Context(), strings.NewReader(table), Options{})
		if want := fmt.Sprint("line ", maxSampleRows+1); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got the error %v, want one that names %s", err, want)
		}
	})
}

func TestLongIDsStayDistinct(t *testing.T) {
	long := strings.Repeat("ü", event.MaxName)
	events := eventsOf(t, readText(t, "chat,role,time\n"+long+"1,user,2025-03-01 10:00:00\n"+long+"2,user,2025-03-01 10:00:00\n"))
	if events[0].Chat == events[1].Chat {
		t.Errorf("both chats have the ID %s", events[0].Chat)
	}
}

func TestDifferentTablesHaveDifferentEventSources(t *testing.T) {
	source := func(chat string) string {
		return eventsOf(t, readText(t, "chat,role,time\n"+chat+",user,2025-03-01 10:00:00\n"))[0].Source
	}
	if a, b, again := source("a"), source("b"), source("a"); a == b || a != again {
		t.Errorf("the sources are %s, %s and %s, want only the first and last to be equal", a, b, again)
	}
}

func TestSummaryNamesColumnsRolesAndSkippedRows(t *testing.T) {
	log := readText(t, "Chat ID,role,time,text\nc,system,1740823200,Be brief.\nc,user,1740823200,Hi\nc,bot,1740823201,Hello\n")
	want := []string{
		"Read 3 rows of CSV.",
		`Columns: chat="Chat ID" (also stands for the user), time=time (Unix time), role=role, text=text`,
		"Roles: system=skip (1 row), user=user (1 row), bot=bot (1 row)",
		"Skipped 1 row: not written by a user, bot or human agent.",
	}
	if diff := cmp.Diff(want, log.Summary.Lines()); diff != "" {
		t.Errorf("summary (-want +got):\n%s", diff)
	}
	if s := log.Summary; s.HasUsers || s.HasBots || s.HasChannels || s.HasFallbacks || !s.HasResponseTimes {
		t.Errorf("the summary is %+v, want only HasResponseTimes to be set", s)
	}
}

func TestAnswersThatPrecedeTheirQuestionsCauseAWarning(t *testing.T) {
	log := readText(t, "chat,role,ts\na,bot,1740823200\na,user,1740823200\nb,bot,1740823260\nb,user,1740823260\n")
	if got, want := strings.Join(log.Summary.Warnings, "\n"), "In 2 of 2 chats, the last answer precedes"; !strings.Contains(got, want) {
		t.Errorf("the warnings are %q, want %q", got, want)
	}
}

func TestEventsGiveTheExpectedKPIs(t *testing.T) {
	metrics := metricsOf(t, eventsOf(t, readText(t, `chat,user_id,role,ts,feedback,csat
a,u,user,1740823200,,5
a,u,bot,1740823202,up,5
b,u,user,1740830400,,
c,v,user,1740830400,,2
c,v,bot,1740830401,,2
c,v,agent,1740830460,,2
`)))
	for _, test := range []struct {
		name, label string
		want        float64
	}{
		{"chats_outcome_total", "contained", 1}, {"chats_outcome_total", "abandoned", 1}, {"chats_outcome_total", "escalated", 1},
		{"chats_recontacted_total", "contained", 1}, {"users_new_total", "", 2}, {"handover_requests_total", "", 0},
		{"reviewable_responses_total", "", 2}, {"feedback_total", "positive", 1},
		{"csat_score_sum", "", 7}, {"response_seconds_sum", "", 3},
	} {
		var got float64
		samples := regexp.MustCompile(`(?m)^bot_` + test.name + `\{.*` + test.label + `.*\} (\S+)`)
		for _, match := range samples.FindAllStringSubmatch(metrics, -1) {
			value, _ := strconv.ParseFloat(match[1], 64)
			got += value
		}
		if got != test.want {
			t.Errorf("bot_%s %s = %v, want %v", test.name, test.label, got, test.want)
		}
	}
}

func TestAChatThatExceedsTheMemoryLimitKeepsAllMessages(t *testing.T) {
	const rows = maxChatRows + 10
	if got := mustRead(t, &generatedTable{rows: rows, rowsPerChat: rows}, Options{}).Len(); got != rows {
		t.Errorf("got %d events, want %d", got, rows)
	}
}

func TestReadStopsWhenTheContextIsCanceled(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := Read(ctx, &generatedTable{rows: 10, rowsPerChat: 2}, Options{}); !errors.Is(err, context.Canceled) {
		t.Errorf("got the error %v, want %v", err, context.Canceled)
	}
}

// FuzzRead checks that every table is either refused or gives valid, sorted events.
func FuzzRead(f *testing.F) {
	for files := layouts(f); len(files) > 0; files = files[2:] {
		f.Add(string(files[0].Data))
	}
	f.Fuzz(func(t *testing.T, table string) {
		if log, err := Read(t.Context(), strings.NewReader(table), Options{}); err == nil {
			defer log.Close()
			eventsOf(t, log)
		}
	})
}

func TestTheWholeColumnDecidesWhetherDotsSeparateThousands(t *testing.T) {
	for cells, want := range map[string]bool{
		"1.500 870": true, "1.500 2.250": false, "1.500 870 2.25": false, "1.500 870 0.250": false, "1.500 870 1234.567": false, "1.500 0": false,
	} {
		if got := dotsGroupThousands(strings.Fields(cells), time.Millisecond, false); got != want {
			t.Errorf("%s: got %v, want %v", cells, got, want)
		}
	}
}

func TestWarningsAboutTimesReachTheSummary(t *testing.T) {
	zone, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	log := mustRead(t, strings.NewReader("chat,role,time\nc,user,2025-10-26 02:30:00\nc,bot,2025-10-26 02:30:05\n"), Options{Zone: zone})
	if got := strings.Join(log.Summary.Warnings, "\n"); !strings.Contains(got, "daylight saving time") {
		t.Errorf("the warnings are %q, want one about the change of the clocks", got)
	}
}
