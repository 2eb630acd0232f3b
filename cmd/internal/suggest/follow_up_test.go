package suggest

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestFollowUpCommandQuotesOrOmitsUnusualBotNames(t *testing.T) {
	for bot, want := range map[string]string{
		"":           "",
		"my shop":    " --bot='my shop'",
		"$(date)":    " --bot='$(date)'",
		"it's":       "",
		`a\`:         "",
		"two\nlines": "",
	} {
		require.Equal(t, "bot-exporter why 'Containment rate'"+want, FollowUp{Program: "bot-exporter"}.Command(bot, "why", "Containment rate"))
	}
}
