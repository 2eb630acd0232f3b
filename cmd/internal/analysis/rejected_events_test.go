package analysis

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/commandtest"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/analysistest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

var rejectionWarning = regexp.MustCompile(`rejected events are missing .* events=1\n`)

// commandsThatWarn runs the commands for 10 December, and returns those that warn about one rejected event.
func commandsThatWarn(t *testing.T, input string) string {
	t.Helper()
	var warning []string
	for _, command := range []string{"chats", "report", "verdict", "why Fallback+rate"} {
		name, _, _ := strings.Cut(command, " ")
		output := commandtest.RunLine(t, commands[name], command+" --from=2025-12-10 --to=2025-12-10 "+input)
		if strings.Contains(output, "rejected events are missing") {
			require.Regexp(t, rejectionWarning, output)
			warning = append(warning, name)
		}
	}
	return strings.Join(warning, " ")
}

// dailyChats returns the events of one chat for each day from 1 to 20 December.
func dailyChats() (days []string) {
	for day := 1; day <= 20; day++ {
		days = append(days, analysistest.TurnLines(december(day, 0, 0), fmt.Sprint("/v1 shop web c", day), "", ""))
	}
	return days
}

func TestWarningCountsOnlyTheRejectedEventsThatCanAffectTheResult(t *testing.T) {
	const message, rating = "message.user", "csat.submitted"
	for name, c := range testutil.SampleMap(2, map[string]struct {
		at         time.Time
		kind, want string
	}{
		"before the previous period": {december(2, 23, 59), message, "verdict why"},
		"in the previous period":     {december(3, 0, 1), message, "report verdict why"},
		"in an earlier contact":      {december(6, 0, 1), message, "chats report verdict why"},
		"in the last minute":         {december(10, 23, 59), message, "chats report verdict why"},
		"in a chat that goes on":     {december(11, 23, 59), message, "chats verdict why"},
		"in a repeat contact":        {december(16, 23, 59), message, "chats"},
		"later":                      {december(17, 0, 1), message, ""},
		"late rating":                {december(19, 0, 1), rating, "chats verdict why"},
	}) {
		t.Run(name, func(t *testing.T) {
			analysistest.EnterExampleDir(t)
			invalid := analysistest.EventLine(c.at, "/v1 shop web x", c.kind, `,"env":7`)
			events := strings.Join(slices.Insert(dailyChats(), c.at.Day(), invalid), "")
			require.Equal(t, c.want, commandsThatWarn(t, "--nats.url="+analysistest.ServeEvents(t, events).URL()), "stream")

			unsorted := invalid + strings.Join(dailyChats(), "")
			require.NoError(t, os.WriteFile("events.ndjson", []byte(unsorted), 0o600))
			require.Equal(t, c.want, commandsThatWarn(t, "events.ndjson"), "file")
		})
	}
}

func TestRejectedEventWithoutATimeCanAffectAnyPeriod(t *testing.T) {
	analysistest.EnterExampleDir(t)
	events := strings.Join(dailyChats(), "")
	invalidTime := strings.Replace(analysistest.EventLine(december(20, 1, 0), "/v1 shop web x", "message.user", ""), "2025-12-20T", "20.12. ", 1)
	for _, invalid := range []string{"not an event\n", "{}\n", invalidTime} {
		require.NoError(t, os.WriteFile("events.ndjson", []byte(events+invalid), 0o600))
		require.Equal(t, "chats report verdict why", commandsThatWarn(t, "events.ndjson"), invalid)
	}

	const stored = `{"storedtime":"2025-12-20T01:00:00Z"}` + "\n"
	require.NoError(t, os.WriteFile("events.ndjson", []byte(events+stored), 0o600))
	require.Empty(t, commandsThatWarn(t, "events.ndjson"), "a stored time is enough")
}
