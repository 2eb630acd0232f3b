package dashboards

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
)

func TestSharedPanelMustBePlaced(t *testing.T) {
	tile := func(b *board) []*panel {
		return []*panel{b.stat("Extra", "A tile of another module.").instant("chats", b.total(collectors.Chats))}
	}
	for uid, want := range map[string]string{
		"bot-llm":      `dashboard bot-llm does not place the shared panel "Extra"`, // it takes only charts and tables
		"bot-messages": `dashboard bot-messages does not place the shared panel "Extra"`,
		"bot-typo":     "shared panels are meant for the unknown dashboard bot-typo",
	} {
		t.Run(uid, func(t *testing.T) {
			extra := module{sharedPanels: map[string]func(*board) []*panel{uid: tile}}
			_, err := buildModules(Defaults(), []module{messagesModule(), llmModule(), toolsModule(), extra})
			require.EqualError(t, err, want)
		})
	}
}
