package count

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/mapping"
)

func TestSortedEventsInheritByTimeAndOtherwiseByFileOrder(t *testing.T) {
	const file = `{"at": 10, "type": "chat.started", "bot": "shop", "channel": "web", "user": "u"}
{"at": 9, "type": "message.user", "id": 1}
{"at": 9, "type": "message.user", "id": 1}
{"at": 9000, "type": "chat.started", "bot": "bank", "channel": "web", "user": "u"}
{"at": 20}
{"at": 60, "type": "csat.offered"}
{"at": 70, "type": "message.bot", "chat": 8}
`
	cfg := config.Defaults()
	var err error
	cfg.Mapping, err = mapping.Parse(`select(.type) | {chat: 7, time: (1773480000 + .at)} + .`)
	require.NoError(t, err)
	set := collectors.New(cfg.KPIs)
	var counted []string
	set.OnFact(func(f *session.Fact) {
		if !f.IsTick() {
			counted = append(counted, fmt.Sprint(f.Kind, " ", f.Bot, " new user: ", f.NewUser))
		}
	})
	result, err := File(t.Context(), cfg, set, strings.NewReader(file), TimeOrder)
	require.NoError(t, err)
	assert.Equal(t, []string{
		"message.user shop new user: true", "chat.started shop new user: false", "csat.offered shop new user: false",
		"chat.started bank new user: true",
	}, counted)
	assert.Equal(t, map[event.Reason]uint64{event.MissingField: 1}, result.Rejected)
}
