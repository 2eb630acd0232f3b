package rules

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/configfile"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// Each invalid setting gives a one-line error that names the setting and does not mention Go types.
func TestInvalidSettingsGiveReadableErrors(t *testing.T) {
	for text, want := range map[string]string{
		"alerts:\n  BotFallbackRateHigh: {above: high}":               "line 2: alerts.BotFallbackRateHigh.above is high; it must be a number, such as 0.3 or 100",
		"alerts: {BotFallbackRateHigh: {above: quite a lot}}":         "line 1: alerts.BotFallbackRateHigh.above is quite a lot; it must be a number, such as 0.3 or 100",
		"alerts: {BotFallbackRateHigh: {under: 1}}":                   "line 1: there is no setting under here; thresholds.yml has those of rules",
		"alerts: {BotFallbackRateHigh: {abov: 1}}":                    "line 1: there is no setting abov here; did you mean above?",
		"alerts: {BotFallbackRateHigh: {minCount: 1}}":                "line 1: there is no setting minCount here; did you mean min_count?",
		"alerts:\n  BotFallbackRateHihg: {above: 0.3}":                "line 2: there is no setting BotFallbackRateHihg here; did you mean BotFallbackRateHigh?",
		"overrides:\n- bot: shop\n  alerts: {BotCsatLow: {below: 3}}": "line 3: there is no setting BotCsatLow here; did you mean BotCSATLow?",
		"overrides: [{bots: shop}]":                                   "line 1: there is no setting bots here; did you mean bot?",
		"alert: {}":                                                   "line 1: there is no setting alert here; did you mean alerts?",
		"alerts: {BotFallbackRateHigh: 0.3}":                          "line 1: alerts.BotFallbackRateHigh is 0.3; it must hold settings, such as {above: 0.3}",
		"alerts: {BotFallbackRateHigh: {disabled: maybe}}":            "line 1: alerts.BotFallbackRateHigh.disabled is maybe; it must be true or false",
		"alerts: {BotFallbackRateHigh: {for: soon}}":                  "line 1: alerts.BotFallbackRateHigh.for is soon; it must be a duration, such as 30m or 1d",
		"windows: [1h]\nwindows: [1d]":                                "line 2: windows is set twice",
		"windows: 1h":                                                 "line 1: windows is 1h; it must be a list, such as [1h, 1d]",
		"labels: {a: [b]}":                                            "line 1: labels.a must be a text",
		"[a]":                                                         "line 1: the file must hold settings, such as {above: 0.3}",
		"overrides: [{bot: b, alerts: {BotCSATLow: {below: x}}}]":     "line 1: overrides[0].alerts.BotCSATLow.below is x; it must be a number, such as 0.3 or 100",
		"alerts: {BotFallbackRateHigh: {above: 30}}":                  "BotFallbackRateHigh: above is 30; it must be between 0 and 1, such as 0.3 for 30%",
		"keep_firing: 10 min":                                         "line 1: keep_firing is 10 min; it must be a duration, such as 30m or 1d",
		"alerts: {BotFallbackRateHigh: {above: 0,6}}":                 "line 1: 0,6 is two settings, as a comma ends the first; write a point before decimals, and nothing between thousands",

		"alerts: {BotFallbackRateHigh: {severity: page}}":              "BotFallbackRateHigh: severity is page; it must be critical, warning or info",
		"alerts: {BotChatsAbandoned: {disabled: true, min_count: -1}}": "BotChatsAbandoned: min_count is -1; it must not be negative",
		"alerts: {BotEventsLate: {quantile: 1}}":                       "BotEventsLate: quantile is 1; it must be between 0 and 1",
		"alerts: {BotFallbackRateHigh: {windows: [1h, 5s]}}":           "BotFallbackRateHigh: windows is [1h 5s]; it must list windows of at least a minute",
		"alerts: {BotTrafficStopped: {time_zone: Rome}}":               "BotTrafficStopped: time_zone is Rome; it must be a zone such as Europe/Rome",
		"alerts:\n  BotTrafficStopped:\n    mute_days: [Christmas]":    `line 3: "Christmas" is not a day; write 2026-04-06, or 12-25 for every year`,
		"windows: []":    "windows is []; it must list windows of at least a minute",
		"confidence: 95": "confidence is 95; it must be between 0 and 1",
		"held_above: -1": "held_above is -1; it must not be negative",
		"overrides: [{alerts: {BotFallbackRateHigh: {above: 0.3}}}]":     "overrides[0] names neither bot nor channel",
		"overrides: [{bot: b, alerts: {BotCSATLow: {below: -1}}}]":       "overrides[0]: BotCSATLow: below is -1; it must be between 1 and 5",
		"overrides:\n- bot: b\n  alerts:\n    BotEventsLost: {above: 1}": "line 4: there is no setting BotEventsLost here; thresholds.yml has those of rules", // BotEventsLost cannot be overridden per bot

		"conversations_url: chat.example.com/{bot}":                           "conversations_url is chat.example.com/{bot}; it must begin with https:// or http:// and a host",
		"budgets: [{bot: b, amount: 1.000}]":                                  "line 1: budgets[0].amount is 1.000; write 1000 or 1",
		"budgets:\n- bot: shop, bank":                                         "line 2: budgets[0].bot is shop, bank; it must be one name " + configfile.NameForm,
		"budgets: [{bot: b}]":                                                 "budgets[0]: amount is 0; it must be above 0, such as 500",
		"budgets: [{bot: b, amount: 5}, {bot: b, amount: 9, currency: USD}]":  "budgets[1] is for the same cost as another; keep one",
		"budgets: [{bot: b, amount: 5, currency: USD}, {bot: b, amount: 9}]":  "budgets[1] is for the same cost as another; keep one",
		"budgets: [{amount: 5}]":                                              "budgets[0]: match is ; it must be matchers such as 'provider=\"openai\"', where there is no bot",
		"budgets: [{bot: b, amount: 5}, {match: provider=openai, amount: 5}]": "budgets[1]: match is provider=openai; it must be matchers such as 'provider=\"openai\"', where there is no bot",
		"budgets: [{bot: b, match: 'model=\"m\"', amount: 5}]":                "budgets[0]: match is model=\"m\"; it cannot stand beside bot: write bot=\"b\" into it",
		"budgets: [{bot: b, amount: 5, currency: €}]":                         "budgets[0]: currency is €; it must be three capital letters, such as USD",
	} {
		t.Run(text, func(t *testing.T) {
			c := Defaults()
			err := Decode(text, &c, new(Warnings))
			if err == nil {
				err = c.Check(new(Warnings))
			}
			require.EqualError(t, err, want, text)
		})
	}
	c := Defaults()
	require.NoError(t, Decode("\ufeffgrafana_url: https://grafana.example.com/monitoring\r\n", &c, new(Warnings)))
	require.NoError(t, c.Check(new(Warnings)))
}

// Names are normalized as in events, and placeholders and time zones are case-insensitive.
func TestNamesPlaceholdersAndZonesAreNormalized(t *testing.T) {
	c := Defaults()
	require.NoError(t, Decode(`
conversations_url: "https://chat.example.com/?b={Bot}&c={{ channel }}&p={{ $labels.job }}"
alerts: {BotTrafficStopped: {mute_days: [12-25], time_zone: europe/rome}, BotModelCostHigh: {factor: 1.125, above: 1500}}
overrides:
- {bot: " shop  assistant ", channel: "“web”, or fax"}
`, &c, new(Warnings)))
	require.NoError(t, c.Check(new(Warnings)))
	require.Equal(t, []labelWithValue{{metric.Bot, "shop assistant"}, {metric.Channel, "“web”, or fax"}}, c.Overrides[0].labels())
	require.Equal(t, "https://chat.example.com/?b={{ $labels.bot | urlquery }}&c={{ $labels.channel | urlquery }}&p={{ $labels.job }}", withLabelTemplates(c.ConversationsURL))
}
