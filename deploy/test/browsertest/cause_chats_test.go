package browsertest

import (
	"encoding/csv"
	"fmt"
	"net"
	"net/http"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/crypto/bcrypt"
	"golang.org/x/text/encoding/unicode"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/analysistest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// causeName needs escaping in HTML, in a URL and in a spreadsheet.
const causeName = "=a&b+<c> #ü"

// plantedCause is an incident of the bot that is named after the kind of its cause.
type plantedCause struct {
	kind, kpi, title string
	event, fields    string // of the event that has the attribute; %q stands for its name
}

var plantedCauses = []plantedCause{
	{"version", "csat", "CSAT", "message.user", `"botversion":%q,`},
	{"model", "fallback", "Fallback rate", "llm.called", `,"provider":"p","model":%q`},
	{"provider", "fallback", "Fallback rate", "llm.called", `,"provider":%q,"model":"m"`},
	{"segment", "negative_feedback", "Negative feedback rate", "message.user", `,"segment":%q`},
	{"browser", "abandonment", "Abandonment rate", "message.user", `,"browser":%q`},
	{"device", "fallback", "Fallback rate", "message.user", `,"device":%q`},
	{"agent", "fallback", "Fallback rate", "agent.triggered", `,"agent":{"id":%q}`},
	{"topic", "fallback", "Fallback rate", "message.user", `,"topic":%q`},
	{"tool", "fallback", "Fallback rate", "tool.called", `,"tool":%q`},
}

// chat returns the events of a chat in which the attribute has the given name.
func (c plantedCause) chat(at time.Time, channel, id, name string, fails bool) string {
	var events strings.Builder
	add := func(kind, fields string) {
		at = at.Add(time.Second)
		events.WriteString(analysistest.EventLine(at, fmt.Sprintf("/%s/%s %[1]s %[2]s %s", c.kind, channel, id), kind, fields))
	}
	failsBy := func(kpi string) bool { return fails && c.kpi == kpi }
	fields := fmt.Sprintf(c.fields, name)
	if c.kind == "tool" && fails {
		fields += `,"error":"timeout"`
	}
	attributes := ""
	if c.kind == "version" {
		attributes = fields
		fields = ""
	}
	if c.event != "message.user" {
		add("message.user", "")
	}
	add(c.event, fields)
	if !failsBy("abandonment") {
		add("message.bot", fmt.Sprintf(`,"message":"m","fallback":%t`, failsBy("fallback")))
	}
	switch c.kpi {
	case "csat":
		add("csat.submitted", `,"score":`+map[bool]string{true: "1", false: "5"}[fails])
	case "negative_feedback":
		add("feedback.given", `,"message":"m","rating":`+map[bool]string{true: `"negative"`, false: `"positive"`}[fails])
	}
	return strings.ReplaceAll(events.String(), `"data":`, attributes+`"data":`)
}

// traffic returns three days of events, and the IDs of the chats of the incident on the web. Other chats have the cause too, but they
// succeeded, or failed on another channel or on the day before. All chats have timed out, so the counts no longer change.
func (c plantedCause) traffic(now time.Time) (events string, failed []string) {
	var text strings.Builder
	for i := range 225 {
		at := now.Add(-76*time.Hour + time.Duration(i)*19*time.Minute)
		text.WriteString(c.chat(at, "web", fmt.Sprint("old", i), []string{causeName, "other"}[i%2], i == 150))
	}
	for i := range 100 {
		at := now.Add(-3*time.Hour + time.Duration(i)*time.Minute)
		id := fmt.Sprint("new", i)
		fails := i%2 == 0 && i%10 != 8
		text.WriteString(c.chat(at, "web", id, []string{causeName, "other"}[i%2], fails))
		if fails {
			failed = append(failed, id)
		}
	}
	text.WriteString(c.chat(now.Add(-2*time.Hour), "app", "elsewhere", causeName, true))
	return text.String(), failed
}

// readExcel returns the header and the rows of a download of chats.
func readExcel(t *testing.T, content string) [][]string {
	t.Helper()
	utf16 := unicode.UTF16(unicode.LittleEndian, unicode.ExpectBOM).NewDecoder()
	file := csv.NewReader(utf16.Reader(strings.NewReader(content)))
	file.Comma = '\t'
	rows, err := file.ReadAll()
	require.NoError(t, err)
	return rows
}

func TestEachKindOfCauseLeadsToTheChatsOfItsIncident(t *testing.T) {
	chromium := proctest.Tool(t, "CHROMIUM")
	program := proctest.Program(t)
	var events []string
	failed := map[string][]string{}
	now := time.Now().UTC()
	for _, c := range plantedCauses {
		text, ids := c.traffic(now)
		events = slices.AppendSeq(events, strings.Lines(text))
		failed[c.kind] = ids
	}
	timeOf := func(line string) string { return line[strings.Index(line, `"time":`):] }
	slices.SortFunc(events, func(a, b string) int { return strings.Compare(timeOf(a), timeOf(b)) })
	natsFlag := "--nats.url=" + analysistest.ServeEvents(t, strings.Join(events, "")).URL()
	hash, err := bcrypt.GenerateFromPassword([]byte("secret"), bcrypt.MinCost)
	require.NoError(t, err)
	users := testutil.TempFile(t, "web.yml", "basic_auth_users: {me: "+string(hash)+"}")
	server := proctest.Listening(proctest.Start(t, exec.Command(program, "serve", natsFlag, "--storage.path="+t.TempDir(),
		"--web.listen-address="+proctest.Loopback()+":0", "--web.enable-chat-downloads", "--web.config.file="+users)))
	anonymous := proctest.Listening(server.Process)
	server.Address = "me:secret@" + server.Address
	host, _, err := net.SplitHostPort(anonymous.Address)
	require.NoError(t, err)
	browser := startChromium(t, chromium, host)

	var metrics string
	server.Until("each incident has its cause", func() bool {
		_, metrics = server.Get("/metrics")
		for _, c := range plantedCauses {
			cause := fmt.Sprintf(`cause="%s \"`, c.kind)
			if proctest.Value(metrics, "bot_incident_cause_info", `bot="`+c.kind+`"`, `channel="web"`, cause) < 1 {
				server.Saw("the bot %s lacks its cause: %s", c.kind, regexp.MustCompile(`bot_incident_cause_info\{.*`).FindAllString(metrics, -1))
				return false
			}
		}
		return true
	})

	page := newTab(browser, t)
	page.load(chromedp.Navigate(server.URL() + "/"))
	for _, c := range plantedCauses {
		t.Run(c.kind, func(t *testing.T) {
			b := tab{t, page.ctx}
			gauge := func(name string) float64 {
				return proctest.Value(metrics, name, `bot="`+c.kind+`"`, `channel="web"`, `kpi="`+c.kpi+`"`)
			}
			counted := gauge("bot_incident_observed")
			if c.kpi == "csat" { // The gauge has the sum of the scores, which are 5 or 1.
				counted = (5*gauge("bot_incident_observations") - counted) / 4
			}
			links := fmt.Sprintf(`#incidents a[href*="format=chats"][href*="bot=%s&"]`, c.kind)
			rows := readExcel(t, b.save(b.click(links, c.title+" on web"), ".csv"))
			var ids []string
			for _, row := range rows[1:] {
				ids = append(ids, strings.Trim(row[slices.Index(rows[0], "chat")], `="`))
				assert.NotContains(t, row, causeName, "a spreadsheet would take the name for a formula")
			}
			assert.Len(t, ids, int(counted))
			assert.ElementsMatch(t, failed[c.kind], ids)
		})
	}

	link := eval[string](page, `document.querySelector('#incidents a[href*="format=chats"]').getAttribute("href")`)
	status, _ := anonymous.Get("/" + link)
	assert.Equal(t, http.StatusUnauthorized, status)
}
