package span

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/internal/spantest"
)

func decodeOne(t *testing.T, d *Decoder, resource string, attrs ...string) (span *Span) {
	t.Helper()
	require.NoError(t, d.Spans(bytes.NewReader(spantest.JSONRequest(resource, "app", spantest.JSONAttributes(attrs...))), true, func(s *Span) error {
		span = s
		return nil
	}))
	return span
}

func TestCustomAttributeNames(t *testing.T) {
	d := NewDecoder(AttributeNames{Conversation: []string{"app.ticket", "metadata.case.number"}, User: []string{"app.login"}, Version: []string{"app.build"}})
	for name, c := range map[string]struct {
		attrs []string
		want  [2]string
	}{
		"before built-in names":  {[]string{"app.ticket", "t", "gen_ai.conversation.id", "c"}, [2]string{"t", "app.ticket"}},
		"absent":                 {[]string{"gen_ai.conversation.id", "c"}, [2]string{"c", "gen_ai.conversation.id"}},
		"blank":                  {[]string{"app.ticket", " ", "session.id", "c"}, [2]string{"c", "session.id"}},
		"member of JSON":         {[]string{"metadata", `{"case": {"number": 7}}`}, [2]string{"7", "metadata.case.number"}},
		"string in JSON":         {[]string{"metadata", `{"case": {"number": "\u00fc"}}`}, [2]string{"ü", "metadata.case.number"}},
		"object in JSON":         {[]string{"metadata", `{"case": {"number": {}}}`, "session.id", "c"}, [2]string{"c", "session.id"}},
		"first name, sent last":  {[]string{"metadata.case.number", "7", "app.ticket", "t"}, [2]string{"t", "app.ticket"}},
		"first name, sent first": {[]string{"app.ticket", "t", "metadata.case.number", "7"}, [2]string{"t", "app.ticket"}},
	} {
		t.Run(name, func(t *testing.T) {
			id, attribute := repack(t, []*Span{decodeOne(t, d, "", c.attrs...)})[0].Conversation()
			require.Equal(t, c.want, [2]string{id, attribute})
		})
	}
	s := repack(t, []*Span{decodeOne(t, d, spantest.JSONAttributes("app.build", "17", "service.version", "1.0"), "app.login", "ann")})[0]
	id, _ := s.UserID()
	version, attribute := s.Version()
	require.Equal(t, []string{"ann", "17", "app.build"}, []string{id, version, attribute})
}

func TestUnreadIDs(t *testing.T) {
	s := decodeOne(t, NewDecoder(AttributeNames{User: []string{"app.member_id"}}), "",
		"app.dialogId", "1", "shop.customer.id", "2", "metadata", `{"room_id": "3", "order_id": "4"}`,
		"thread.id", "5", "mcp.session.id", "6", "order.id", "7", "app.member_id", "8", "session.id", "9")

	require.Equal(t, []UnreadID{{"app.dialogId", false}, {"shop.customer.id", true}, {"metadata.room_id", false}}, s.UnreadIDs())
}

func TestIDsAreFoundInJSONAttributesThatHoldApplicationValues(t *testing.T) {
	d := NewDecoder(AttributeNames{})
	d.AlwaysReadMessages = true
	const object = `{"user_id": "1", "order_id": "2"}`
	s := decodeOne(t, d, "", "app.session.attributes", object, "app.runContext", `{"chatId": 3}`, "app.arguments", object,
		"app.properties", "user_id", "app.metadata", `{"text": "`+strings.Repeat("x", maxSearchedBytes)+`", "user_id": "1"}`)

	require.Equal(t, []UnreadID{{"app.session.attributes.user_id", true}, {"app.runContext.chatId", false}}, s.UnreadIDs())
	require.Empty(t, s.attrs)
}
