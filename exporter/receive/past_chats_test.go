package receive

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes"
)

func TestOldEventsAreAcceptedAndTheLogPointsToTheTutorial(t *testing.T) {
	r := newReceiver(t, Config{Chats: ChatConfig{MaxPast: 24 * time.Hour}})
	var log strings.Builder
	r.Handler.(*Receiver).server.Log = slog.New(slog.NewTextHandler(&log, nil))
	post := func(age time.Duration) {
		response := r.post("/", strings.Replace(customEvent, "2026-12-24T09:00:00Z", time.Now().Add(-age).Format(time.RFC3339), 1))
		require.Equal(t, http.StatusAccepted, response.Code)
		require.Empty(t, response.Body.String())
	}
	post(23 * time.Hour)
	post(-48 * time.Hour)
	require.Empty(t, log.String())
	post(25 * time.Hour)
	post(1000 * time.Hour)
	require.Contains(t, log.String(), "deploy/docs/tutorials/analyze-chat-logs.md")
	require.Equal(t, 1, strings.Count(log.String(), "\n"), log.String())
}

func TestPostedTableIsRejectedWithAPointerToTheTutorial(t *testing.T) {
	const table = "chat,time,role,text\n1,2026-03-09 10:00,user,hello\n"
	large := table + strings.Repeat("1,2026-03-09 10:00,user,hello\n", maxBody/20)
	r := newReceiver(t, Config{})
	for name, c := range map[string]struct {
		body, contentType string
		status            int
		advice            bool
	}{
		"CSV":                  {table, "text/csv", http.StatusBadRequest, true},
		"curl's content type":  {table, "application/x-www-form-urlencoded", http.StatusBadRequest, true},
		"declared as JSON":     {table, "application/json", http.StatusBadRequest, true},
		"quoted with a title":  {"Export\n\"chat\";\"time\";\"role\"\n", "", http.StatusBadRequest, true},
		"quoted":               {`"chat","time","role"`, "", http.StatusBadRequest, true},
		"TSV":                  {strings.ReplaceAll(table, ",", "\t"), "", http.StatusBadRequest, true},
		"too large":            {large, "text/csv", http.StatusRequestEntityTooLarge, true},
		"broken JSON":          {`{"a":1,"b":2,"c"`, "", http.StatusBadRequest, false},
		"JSON in shell quotes": {`'{"a":1,"b":2,"c":3}'`, "", http.StatusBadRequest, false},
		"plain text":           {"hello, world", "", http.StatusBadRequest, false},
	} {
		t.Run(name, func(t *testing.T) {
			response := r.post("/", c.body, "Content-Type", c.contentType)
			require.Equal(t, c.status, response.Code)
			require.Equal(t, c.advice, strings.Contains(response.Body.String(), mistakes.PastChatsAdvice), response.Body.String())
		})
	}
}

func TestWhichBodiesLookLikeATable(t *testing.T) {
	r := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/", http.NoBody)
	for body, want := range map[string]bool{
		"a,b,c": true, "title\na;b;c": true, "a\tb\tc": true, "a|b|c": true,
		"a,b\nc,d": false, " [1,2,3]": false, "data={a,b,c}": false, strings.Repeat("x", 1023) + ",,": false,
	} {
		require.Equal(t, want, looksLikeTable(r, []byte(body)), body)
	}
	for _, mediaType := range []string{"text/CSV", "text/tab-separated-values"} {
		r.Header.Set("Content-Type", mediaType)
		require.True(t, looksLikeTable(r, []byte("a")), mediaType)
	}
	r.Header.Set("Ce-Specversion", "1.0")
	require.False(t, looksLikeTable(r, []byte("a,b,c")))
}

func TestEventIsTooOldOnlyBeyondTheLimit(t *testing.T) {
	s := &server{Config: Config{Chats: ChatConfig{MaxPast: time.Minute}}}
	e := &event.Event{Time: 1e9, HasTime: true}
	require.False(t, s.isTooOld(e, time.Unix(61, 0)))
	require.True(t, s.isTooOld(e, time.Unix(61, 1)))
	require.False(t, s.isTooOld(&event.Event{}, time.Unix(99, 0)), "the event has no time")
	require.False(t, new(server).isTooOld(e, time.Unix(99, 0)), "there is no limit")
}
