package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cespare/xxhash/v2"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

const week = 7 * oneDay

// scenarioEnd is the time of the last scrape in every scenario, on a Wednesday afternoon. It is 25
// minutes past a multiple of 30 minutes, so a chart that omits its last, incomplete step stands out.
var scenarioEnd = time.Date(2026, 12, 16, 14, 55, 0, 0, time.UTC)

// scenario describes a data set from which .tools/scripts/pictures takes screenshots of the
// dashboards.
type scenario struct {
	bots   []scenarioBot
	past   time.Duration // length of the history
	large  bool          // whether to store fewer scrapes; see [scenario.periods]
	dense  bool          // whether to store one scrape per minute throughout
	config string        // configuration file of bot-dashboards
	alert  string        // name of an alert that must be firing at the end
	cause  string        // what the command why finds for the first bot's handovers and fallbacks since its release
	events int64         // maximum number of events; 0 for no limit
	died   time.Duration // how long before the end the exporter died; 0 if it is still running
}

// scenarioBot describes the traffic and the faults of one bot.
type scenarioBot struct {
	name         string
	role         simulate.Role
	chatsPerHour float64       // before the events of other channels are dropped
	channel      string        // the bot's only channel; empty for all channels
	silent       time.Duration // how long before the end the bot stopped replying; 0 if it still replies
	released     time.Duration // how long before the end a release doubled the bot's fallbacks; 0 for no release
	understaffed time.Duration // how long before the end handovers and waits began to rise; 0 if they did not
	brokenTool   string        // the tool that the release broke, instead of doubling the fallbacks

	// edit, if set, returns the events that replace a simulated event.
	edit func(ago time.Duration, e event.Event) []event.Event
}

// scenarios returns all scenarios by name.
func scenarios() map[string]scenario {
	const twoWeeks = 2*week + 2*oneDay // covers the comparison of a week with the week before, and the month to date
	shop := scenarioBot{name: "shop", chatsPerHour: 160}
	bank := scenarioBot{name: "bank", role: simulate.Bank, chatsPerHour: 80}
	support := scenarioBot{name: "support", role: simulate.Bank, chatsPerHour: 24, channel: "web"}
	failing, released, silent := shop, shop, support
	failing.chatsPerHour, failing.edit = 400, providerOutage(25*time.Minute, 0) // enough calls for the fastest alert
	released.released, silent.silent = 6*time.Hour, 50*time.Minute
	smallOutage := scenarioBot{name: "helpdesk", chatsPerHour: 90, channel: "web", edit: providerOutage(55*time.Minute, 0)}
	pastOutage := scenarioBot{name: "helpdesk", chatsPerHour: 90, channel: "web", edit: providerOutage(65*time.Hour, 64*time.Hour)}
	understaffed := scenarioBot{name: "returns", chatsPerHour: 120, channel: "web", understaffed: 4 * time.Hour}
	tenants := scenarioBot{name: "portal", chatsPerHour: 260, channel: "web", edit: brokenCustomer("monarch", 9*time.Hour)}
	deskDown := scenarioBot{name: "helpdesk", chatsPerHour: 200, channel: "web", edit: helpDeskOutage(50 * time.Minute)}
	toolDown := scenarioBot{name: "helpdesk", chatsPerHour: 90, channel: "web", edit: toolOutage("returns", 3*time.Hour)}
	badRelease := scenarioBot{ // the open incident of the demo
		name: "bank", role: simulate.Bank, chatsPerHour: 160, channel: "web", released: 4 * time.Hour,
		brokenTool: "accounts", edit: inOneCurrency,
	}
	brokenTopic := scenarioBot{
		name: "shop", chatsPerHour: 90, channel: "web", released: 2 * time.Hour, brokenTool: "orders", edit: withoutChatEnded,
	}
	return map[string]scenario{
		// The images in deploy/grafana/screenshots show bad-release (overview.png) and small-outage (alert.png).
		"bad-release":     {bots: []scenarioBot{badRelease}, past: twoWeeks, alert: "BotHandoverRateHigh", cause: `tool "accounts"`},
		"broken-topic":    {bots: []scenarioBot{brokenTopic}, past: twoWeeks, alert: "BotHandoverRateHigh"},
		"tool-outage":     {bots: []scenarioBot{toolDown}, past: twoWeeks, alert: "BotToolErrorsHigh"},
		"small-outage":    {bots: []scenarioBot{smallOutage, bank}, past: twoWeeks, alert: "BotModelErrorsHigh"},
		"past-outage":     {bots: []scenarioBot{pastOutage, bank}, past: twoWeeks},
		"handover":        {bots: []scenarioBot{understaffed, bank}, past: twoWeeks, alert: "BotHandoverRateHigh"},
		"stopped-desk":    {bots: []scenarioBot{deskDown}, past: twoWeeks, alert: "BotHandoverWaitLong"},
		"broken-customer": {bots: []scenarioBot{tenants, bank}, past: twoWeeks, alert: "BotSegmentUnhealthy"},

		"calm":    {bots: []scenarioBot{shop, bank, support}, past: twoWeeks},
		"outage":  {bots: []scenarioBot{failing, bank, support}, past: twoWeeks, alert: "BotModelErrorsHigh"},
		"silent":  {bots: []scenarioBot{shop, bank, silent}, past: twoWeeks, alert: "BotSilent"},
		"release": {bots: []scenarioBot{released, bank, support}, past: twoWeeks},
		"budget": {
			bots: []scenarioBot{shop, bank, support}, past: twoWeeks, alert: "BotBudgetRunningOut",
			config: `rules: {budgets: [{bot: shop, amount: 150}, {match: 'provider="anthropic"', amount: 250}]}`,
		},
		"first-day":     {bots: []scenarioBot{{name: "concierge", chatsPerHour: 23, channel: "web"}}, past: 20 * time.Hour},
		"traces-only":   {bots: []scenarioBot{{name: "assistant", chatsPerHour: 100, channel: "web", edit: tracesOnly}}, past: twoWeeks},
		"forty-bots":    {bots: fortyBots(), past: twoWeeks, large: true},
		"two-months":    {bots: []scenarioBot{bank, support}, past: 61 * oneDay, large: true},
		"one-hour":      {bots: []scenarioBot{support}, past: time.Hour},
		"tiny-bot":      {bots: []scenarioBot{{name: "shop", chatsPerHour: 2}}, past: week},
		"one-event":     {bots: []scenarioBot{shop}, past: time.Hour, events: 1},
		"dead-exporter": {bots: []scenarioBot{bank, support}, past: week, died: 40 * time.Minute, alert: "BotExporterDown"},
	}
}

// fortyBots returns more bots than fit in a table. Only hr-assistant has a fault. The users of
// facilities write in bursts, which is healthy.
func fortyBots() []scenarioBot {
	bots := []scenarioBot{
		{name: "hr-assistant", role: simulate.Bank, chatsPerHour: 26, channel: "web", edit: manyFallbacks(46, 75, time.Hour)},
		{name: "facilities", chatsPerHour: 40, channel: "whatsapp", edit: burstsOfThree},
	}
	for i := range 38 {
		name := fmt.Sprintf("%s-%d", []string{"shop", "bank"}[i%2], i/2+1)
		b := scenarioBot{name: name, role: simulate.Role(i % 2), chatsPerHour: 100 / float64(i+1)}
		if i >= 4 {
			b.channel = "web"
		}
		bots = append(bots, b)
	}
	return bots
}

// providerOutage returns an edit that makes 29 of 30 LLM calls to the main provider fail. The outage
// begins and ends the given times before the end of the scenario.
func providerOutage(since, until time.Duration) func(time.Duration, event.Event) []event.Event {
	return func(ago time.Duration, e event.Event) []event.Event {
		during := ago <= since && ago >= until
		if during && e.Kind == event.LLMCalled && e.Provider == "openai" {
			if xxhash.Sum64String(e.ID)%30 != 0 {
				e.Error, e.Tokens, e.HasCost, e.HasFirstChunk = "503", event.Tokens{}, false, false
			}
		}
		return []event.Event{e}
	}
}

// inOneCurrency reports all costs in one currency.
func inOneCurrency(_ time.Duration, e event.Event) []event.Event {
	if e.HasCost {
		e.Currency = "USD"
	}
	return []event.Event{e}
}

// withoutChatEnded leaves it to the idle timeouts to close chats.
func withoutChatEnded(_ time.Duration, e event.Event) []event.Event {
	if e.Kind == event.ChatEnded {
		return nil
	}
	return []event.Event{e}
}

// toolOutage returns an edit that makes all calls to a tool fail.
func toolOutage(tool string, since time.Duration) func(time.Duration, event.Event) []event.Event {
	return func(ago time.Duration, e event.Event) []event.Event {
		if ago <= since && e.Kind == event.ToolCalled && e.Tool == tool {
			e.Error = "503"
		}
		return []event.Event{e}
	}
}

// helpDeskOutage returns an edit after which no human agent joins a chat, and no chat is ended.
func helpDeskOutage(since time.Duration) func(time.Duration, event.Event) []event.Event {
	return func(ago time.Duration, e event.Event) []event.Event {
		if ago <= since && slices.Contains([]event.Kind{event.HandoverAccepted, event.MessageOperator, event.ChatEnded}, e.Kind) {
			return nil
		}
		return []event.Event{e}
	}
}

// brokenCustomer returns an edit that spreads the chats over 20 customers, and turns the replies to one
// of them into fallbacks.
func brokenCustomer(broken string, since time.Duration) func(time.Duration, event.Event) []event.Event {
	customers := strings.Fields("acme acme acme acme globex globex globex initech initech umbrella hooli stark wayne wonka " +
		"tyrell cyberdyne soylent oscorp vandelay aperture massive gringotts dunder 104857 " + broken)
	customers = append(customers, `27" monitors`)
	return func(ago time.Duration, e event.Event) []event.Event {
		e.Segment = customers[xxhash.Sum64String(e.Chat)%uint64(len(customers))]
		if ago <= since && e.Segment == broken {
			e.Fallback = e.Kind == event.MessageBot
			e.Resolved = false
		}
		return []event.Event{e}
	}
}

// manyFallbacks returns an edit that turns a fixed share of the bot's messages into fallbacks.
func manyFallbacks(fallbacks, of int, since time.Duration) func(time.Duration, event.Event) []event.Event {
	n := 0
	return func(ago time.Duration, e event.Event) []event.Event {
		if ago <= since && e.Kind == event.MessageBot {
			n++
			e.Fallback = n*fallbacks/of > (n-1)*fallbacks/of
		}
		return []event.Event{e}
	}
}

// burstsOfThree splits each user message into three messages, which one reply answers.
func burstsOfThree(_ time.Duration, e event.Event) []event.Event {
	if e.Kind != event.MessageUser {
		return []event.Event{e}
	}
	burst := slices.Repeat([]event.Event{e}, 3)
	for i := range burst {
		burst[i].ID += strconv.Itoa(i)
		burst[i].Message += strconv.Itoa(i)
	}
	return burst
}

// tracesOnly keeps only what the traces of an instrumented AI agent report.
func tracesOnly(_ time.Duration, e event.Event) []event.Event {
	kinds := []event.Kind{event.MessageUser, event.MessageBot, event.AgentTriggered, event.AgentFinished, event.LLMCalled, event.ToolCalled}
	if !slices.Contains(kinds, e.Kind) || e.Proactive {
		return nil
	}
	e.Fallback, e.Reviewable = false, false
	e.Topic, e.Device, e.Browser, e.UserAgent = "", "", "", ""
	return []event.Event{e}
}

// TestStates writes each scenario into a directory below $STATES, for viewing the dashboards
// manually. Set $STATE to write only one scenario. The directory holds the Prometheus blocks (data),
// the configuration of bot-dashboards (config.yml) and the time at which to view the scenario (now).
func TestStates(t *testing.T) {
	root, only := os.Getenv("STATES"), os.Getenv("STATE")
	if root == "" {
		t.Skip("STATES is not set")
	}
	program, all := proctest.Tool(t, "PROMETHEUS"), scenarios()
	if only != "" {
		require.Contains(t, all, only, "STATE must be the name of a scenario")
		all = map[string]scenario{only: all[only]}
	}
	for name, s := range all {
		t.Run(name, func(t *testing.T) {
			dir := filepath.Join(root, name)
			data, config := filepath.Join(dir, "data"), filepath.Join(dir, "config.yml")
			require.NoError(t, os.RemoveAll(data))
			require.NoError(t, os.MkdirAll(data, 0o755))
			require.NoError(t, os.WriteFile(config, []byte(s.config), 0o600))
			// People do not open a dashboard at the very moment of a scrape.
			require.NoError(t, os.WriteFile(filepath.Join(dir, "now"), []byte(scenarioEnd.Add(20*time.Second).Format(time.RFC3339)), 0o600))
			cfg, _, err := loadConfig(config)
			require.NoError(t, err)
			s.writeScrapes(t, data)
			s.writeRuleResults(t, program, data, cfg)
		})
	}
}
