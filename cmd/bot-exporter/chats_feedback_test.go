package main

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// ratedChats writes an event file. The ID of each chat ends in its ratings, with u for a thumb up and d for a thumb down.
func ratedChats(t *testing.T) string {
	t.Helper()
	var events []string
	add := func(kind, thumbs, fields string) {
		events = append(events, fmt.Sprintf(`{"specversion":"1.0","id":"%d","source":"/b","type":"bot.%s","time":"2026-03-02T08:00:%02[1]dZ",`+
			`"data":{"bot":"shop","channel":"web","chat":"id_%[3]s"%s}}`, len(events), kind, thumbs, fields))
	}
	ratings := map[rune]string{'u': "positive", 'd': "negative"}
	for _, thumbs := range []string{"u", "uud", "ud", "udd", "d", ""} {
		add("message.user", thumbs, `,"user":"id_user"`)
		for i, thumb := range thumbs {
			add("feedback.given", thumbs, fmt.Sprintf(`,"message":"%s%d","rating":%q`, thumbs, i, ratings[thumb]))
		}
		add("chat.ended", thumbs, "")
	}
	return testutil.TempFile(t, "events.ndjson", strings.Join(events, "\n"))
}

func ratedChatIDs(text string) string {
	return strings.Join(regexp.MustCompile(`id_\w*`).FindAllString(text, -1), " ")
}

func TestChatsExportsAFeedbackType(t *testing.T) {
	path := ratedChats(t)
	for feedback, want := range map[string]string{
		"only_positive": "id_u", "More positive": "id_uud", "balanced": "id_ud", "only-negative,more_negative": "id_udd id_d", "none": "id_",
	} {
		for _, format := range []string{"csv", "json"} {
			code, out, text := runCommand(t, "", "chats", path, "--feedback="+feedback, "--format="+format)
			require.Zero(t, code, text)
			assert.Equal(t, want, ratedChatIDs(out), "%s as %s", feedback, format)
		}
	}
	_, _, text := runCommand(t, "", "chats", path, "--feedback=balanced", "--from=2026-03-03")
	assert.Contains(t, text, "No closed chats with this feedback started in the selected period.")
}

func TestChatsRejectsAnUnknownFeedbackType(t *testing.T) {
	code, _, text := runCommand(t, "", "chats", ratedChats(t), "--feedback=none,bad")
	assert.Equal(t, 2, code)
	assert.Contains(t, text, `invalid --feedback="bad": expected one or more of these types: only_positive, more_positive, balanced, `)
}

func TestReportSuggestsAnExportInsteadOfShowingIDs(t *testing.T) {
	code, page, text := runCommand(t, "", "report", ratedChats(t), "--from=2026-03-02", "--to=2026-03-02", "--format=html")
	require.Zero(t, code, text)
	assert.Empty(t, ratedChatIDs(page))
	command := regexp.MustCompile(`>bot-exporter (chats .*?)</code>`).FindStringSubmatch(page)
	require.NotNil(t, command)

	t.Chdir(t.TempDir())
	code, _, text = runCommand(t, "", strings.Fields(command[1])...)
	require.Zero(t, code, text)
	exported := testutil.ReadText(t, "chats-by-feedback.csv")
	assert.Equal(t, "id_udd id_d", ratedChatIDs(exported))
}
