package mapping

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/expfmt"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/expose"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

const day = 24 * time.Hour

// anyType adds the other fields that some event types require, and ignores messages without a type.
const anyType = `select(.type) | {score: 4, rating: "negative", element: "link", title: "t", "agent.id": "a", event: "e", provider: "p",
	model: "m", tool: "t", guardrail: "g", source: "input", label: "good"}
	+ ({"agent.finished": {result: "success"}, "guardrail.checked": {result: "passed"}, "feedback.given": {message: 1},
	    "evaluation.given": {score: 1, evaluator: "e"}}[.type]) + .`

type fields = map[string]any

// counter counts mapped messages.
type counter struct {
	t       require.TestingT
	cfg     collectors.Config
	set     *collectors.Set
	decoder *Decoder
	now     time.Time
}

func newCounter(t require.TestingT, cfg collectors.Config) *counter {
	p, err := Parse(anyType)
	require.NoError(t, err)
	return &counter{t, cfg, collectors.New(cfg), NewDecoder(p, event.Config{}), time.Date(2026, 3, 6, 9, 0, 0, 0, time.UTC)}
}

// apply counts a message after a pause, and returns its completed event.
func (c *counter) apply(pause time.Duration, message fields) event.Event {
	data, err := json.Marshal(message)
	require.NoError(c.t, err)
	c.now = c.now.Add(pause)
	c.decoder.Reset()
	r := c.decoder.Decode(&stream.Message{Data: data})[0]
	require.Nil(c.t, r.Reject, "%s", data)
	c.set.Apply(c.now.UnixNano(), &r.Event, nil)
	return r.Event
}

// say applies an event such as "1h message.user bot=shop", whose default chat is 7. It returns the bot and channel, or the missing field.
func (c *counter) say(line string) string {
	words := strings.Fields(line)
	pause, err := time.ParseDuration(words[0])
	require.NoError(c.t, err)
	message := fields{"type": words[1], "chat": 7}
	for _, word := range words[2:] {
		name, value, _ := strings.Cut(word, "=")
		message[name] = value
	}
	e := c.apply(pause, message)
	if reject := e.Incomplete(); reject != nil {
		return "no " + strings.TrimPrefix(reject.Field, "data.")
	}
	if e.Stray {
		return "ignored"
	}
	if e.Ambiguous {
		return e.Bot + " " + e.Channel + "?"
	}
	return e.Bot + " " + e.Channel
}

func encode(sections []codec.Section) (list []collectors.RawSection) {
	for _, s := range sections {
		w := codec.NewWriter(nil)
		s.Write(w)
		list = append(list, collectors.RawSection{Name: s.Name, Version: s.Version, Data: w.Bytes()})
	}
	return list
}

// restart restores a checkpoint that lacks the given sections.
func (c *counter) restart(without ...string) {
	saved := slices.DeleteFunc(encode(c.set.Sections()), func(s collectors.RawSection) bool { return slices.Contains(without, s.Name) })
	c.set = collectors.New(c.cfg)
	require.NoError(c.t, c.set.Restore(saved))
}

func (c *counter) origins() []byte {
	for _, s := range encode(c.set.Sections()) {
		if s.Name == session.OriginsSection {
			return s.Data
		}
	}
	return nil
}

func (c *counter) metrics() string {
	var text bytes.Buffer
	require.NoError(c.t, expose.NewSnapshot(c.set, c.set.Clock()).Render(&text, expose.Options{Format: expfmt.NewFormat(expfmt.TypeTextPlain)}))
	return text.String()
}

// total adds up the series whose text starts with a prefix and contains the given labels.
func (c *counter) total(prefix string, labels ...string) (sum int) {
	for line := range strings.Lines(c.metrics()) {
		lacksLabel := slices.ContainsFunc(labels, func(label string) bool { return !strings.Contains(line, label) })
		if strings.HasPrefix(line, prefix) && !lacksLabel {
			words := strings.Fields(line)
			n, err := strconv.Atoi(words[len(words)-1])
			require.NoError(c.t, err)
			sum += n
		}
	}
	return sum
}

func TestRemovingInheritedFieldsChangesNoMetric(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		cfg := collectors.Defaults()
		cfg.MaxBots = rapid.IntRange(1, 2).Draw(t, "limit")
		onlyBot := rapid.SampledFrom([]string{"", "", "bank"}).Draw(t, "only bot")
		full, sparse := newCounter(t, cfg), newCounter(t, cfg)
		full.set.Restrict(onlyBot, "")
		var inKnownChat bool // the event belongs to an open chat that has named its user before
		named := map[uint32]bool{}
		full.set.OnFact(func(f *session.Fact) {
			inKnownChat = named[f.Session]
			named[f.Session] = f.Session != 0
		})
		lastSeen := map[int]time.Time{}
		pauses := rapid.SampledFrom([]time.Duration{0, 0, time.Second, time.Second, time.Minute, time.Minute, time.Hour, 2 * day})
		kinds := rapid.SampledFrom(append([]event.Kind{event.MessageUser, event.MessageBot}, event.Kinds()...))
		restartAt := rapid.IntRange(0, 80).Draw(t, "restart")
		for step := range 80 {
			n := rapid.IntRange(0, 5).Draw(t, "chat")
			kind := kinds.Draw(t, "kind")
			pause := pauses.Draw(t, "pause")
			message := fields{
				"type": kind.String(), "chat": n, "bot": []string{"shop", "bank"}[n%2], "channel": []string{"web", "whatsapp"}[n/4], "user": n / 3,
				"id": rapid.SampledFrom([]any{nil, 1, 2}).Draw(t, "id"),
			}
			inKnownChat = false
			full.apply(pause, message)

			removable := map[string]bool{
				"bot": true, "channel": true, "user": inKnownChat || kind == event.ChatStarted || kind == event.MessageUser,
			}
			for _, name := range slices.Sorted(maps.Keys(removable)) {
				isRemembered := full.now.Sub(lastSeen[n]) < cfg.Session.FeedbackWindow
				if isRemembered && removable[name] && rapid.IntRange(0, 3).Draw(t, "keep") < 3 {
					delete(message, name)
				}
			}
			lastSeen[n] = full.now
			if step == restartAt {
				sparse.restart()
			}
			sparse.set.Restrict(onlyBot, "")
			sparse.apply(pause, message)
		}
		require.Equal(t, full.metrics(), sparse.metrics())
		require.Equal(t, full.origins(), sparse.origins())
	})
}

func TestEventsInheritFromTheLatestChatThatFits(t *testing.T) {
	const shop, bank = " message.user bot=shop channel=web user=u", " message.user bot=bank channel=sms user=u"
	for name, lines := range map[string][]string{
		"unknown chat": {
			"0s csat.submitted: no bot", "0s csat.submitted bot=shop: no channel", "0s llm.called chat=: no bot",
			"0s message.user bot=shop channel=web: shop web",
		},
		"a help desk's own chat": {
			"0s" + shop, "0s handover.requested chat=8: ignored", "0s handover.accepted chat=8: ignored",
			"0s message.operator chat=8 bot=shop: ignored", "0s chat.ended chat=8: ignored", "0s csat.offered chat=8: ignored",
			"0s csat.submitted chat=8: ignored", "0s feedback.given chat=8: ignored",
		},
		"a bot's chat without names": {
			"0s" + shop, "0s chat.started chat=8: no bot", "0s message.user chat=8: no bot", "0s element.clicked chat=8: no bot",
			"0s message.bot chat=8 bot=shop: no channel", "0s llm.called chat=8: no bot",
		},
		"a help desk that names the wrong channel": {"0s" + shop, "0s message.operator channel=desk: no bot"},
		"contradiction":     {"0s" + shop, "0s message.bot bot=bank: no channel", "0s message.bot channel=sms: no bot"},
		"late survey":       {"0s" + shop, "168h29m csat.submitted: shop web"},
		"expiry":            {"0s" + shop, "173h csat.submitted: ignored"},
		"messenger":         {"0s" + bank, "191h message.user: bank sms"},
		"reused ID":         {"0s" + shop, "1h" + bank, "0s csat.submitted bot=shop: shop web", "0s handover.accepted: bank sms"},
		"transfer":          {"0s" + shop, "0s chat.ended", "0s" + bank, "0s handover.accepted: bank sms"},
		"a call is no chat": {"0s" + shop, "0s llm.called bot=gateway channel=api", "0s csat.submitted: shop web"},
		"same ID at the same time": {
			"0s" + shop, "1m" + bank, "0s handover.accepted: bank sms?", "0s handover.accepted channel=web: shop web",
			"48h csat.submitted: bank sms?", "0s" + shop, "0s csat.submitted: shop web",
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCounter(t, collectors.Defaults())
			for _, line := range lines {
				input, want, isChecked := strings.Cut(line, ": ")
				if got := c.say(input); isChecked {
					assert.Equal(t, want, got, input)
				}
				c.restart()
				c.set = c.set.Reconfigure(c.cfg)
			}
		})
	}
}

func TestClosedChatPassesOnItsLastUserOnlyWhereOneIsRequired(t *testing.T) {
	c := newCounter(t, collectors.Defaults())
	c.say("0s chat.started bot=shop channel=web user=guest-1 id=1")
	ada := c.apply(0, fields{"type": "message.user", "chat": 7, "user": "ada"}).UserKey
	c.say("0s chat.started bot=shop channel=web user=guest-1 id=1") // a duplicate
	c.say("1h csat.submitted user=respondent")
	assert.Zero(t, c.apply(0, fields{"type": "feedback.given", "chat": 7}).UserKey)
	assert.Equal(t, ada, c.apply(0, fields{"type": "message.user", "chat": 7}).UserKey)
}

func TestEventsThatInheritFromATestChatAreTests(t *testing.T) {
	c := newCounter(t, collectors.Defaults())
	envOfSurvey := func() string { return c.apply(0, fields{"type": "csat.submitted", "chat": 7}).Env }
	c.say("0s chat.started bot=shop channel=web user=u env=test")
	c.restart()
	c.say("0s message.user")
	assert.Equal(t, "test", envOfSurvey())
	assert.NotContains(t, c.metrics(), "shop")

	c.say("1h chat.started bot=shop channel=web user=u")
	c.say("0s message.bot bot=shop channel=web env=test")
	assert.Empty(t, envOfSurvey(), "a real chat has reused the ID")
}

func TestEventsOfATestChatAreTestsWhicheverFieldsTheyHave(t *testing.T) {
	const names = " bot=shop channel=web user=u"
	c := newCounter(t, collectors.Defaults())
	c.say("0s chat.started env=test" + names)
	for _, kind := range strings.Fields("message.bot message.user llm.called handover.requested chat.ended csat.submitted") {
		c.restart()
		c.say("1m " + kind + names)
	}
	assert.Equal(t, 7, c.total(`bot_events_ignored_total{reason="test"}`))

	c.say("1m message.user" + names)
	c.say("0s message.user chat=8 env=test" + names)
	c.say("0s message.user chat=8 env=production" + names)
	assert.Equal(t, 2, c.total("bot_chats_started_total"), "a later chat and an explicit env are real")
}

func TestRememberedChatsHaveALimitAndExpire(t *testing.T) {
	cfg := collectors.Defaults()
	cfg.Session.MaxMessages = 3
	c := newCounter(t, cfg)
	for _, chat := range []string{"bot=shop chat=1", "bot=bank chat=1", "bot=shop chat=2", "bot=shop chat=3", "bot=shop chat=4"} {
		c.say("1h chat.started channel=web user=u " + chat)
	}
	assert.Equal(t, "ignored", c.say("1h csat.submitted chat=1"))
	assert.Equal(t, "shop web", c.say("0s csat.submitted chat=2"))
	c.say("245h custom bot=shop channel=web chat=")
	assert.Nil(t, c.origins())
}

func TestChatsThatAreOpenAtAnUpgradeCanBeInherited(t *testing.T) {
	c := newCounter(t, collectors.Defaults())
	c.say("0s chat.started bot=shop channel=web user=u chat=1")
	c.say("0s chat.started bot=bank channel=sms user=u chat=2")
	c.restart(session.OriginsSection)
	assert.Equal(t, "shop web", c.say("1m message.user chat=1"))
	c.say("0s chat.ended bot=bank channel=sms chat=2")
	assert.Equal(t, "bank sms", c.say("48h message.user chat=2"))
}

func TestChatThatIsOpenAtAnUpgradeIsRememberedFromItsEnd(t *testing.T) {
	cfg := collectors.Defaults()
	c := newCounter(t, cfg)
	c.say("0s chat.started bot=bank channel=sms user=u chat=1")
	c.restart(session.OriginsSection)
	c.say("0s custom chat=1")
	late := cfg.Session.OperatorTimeout + cfg.Session.FeedbackWindow + time.Minute
	assert.Equal(t, "bank sms", c.say(late.String()+" message.user chat=1"))
}

func TestErasedUserIsNotInherited(t *testing.T) {
	for _, user := range []string{"ada@example.com", strings.Repeat("long", 40)} {
		c := newCounter(t, collectors.Defaults())
		c.say("0s chat.started bot=shop channel=web chat=4915112345 user=" + user)
		c.say("1h chat.started bot=bank channel=web chat=4915112345 user=" + user)
		assert.NotContains(t, string(c.origins()), user)
		assert.NotContains(t, string(c.origins()), "4915112345")

		erased := c.set.Eraser()("shop", []string{"web"}, user)
		assert.Equal(t, session.Erased{Users: 1, Persons: 1, Origins: 1}, erased)
		c.restart()
		assert.Zero(t, c.apply(0, fields{"type": "message.user", "chat": 4915112345, "bot": "shop"}).UserKey)
		assert.Equal(t, "shop web", c.say("0s csat.submitted chat=4915112345 bot=shop"))
		assert.Equal(t, "bank web", c.say("0s message.user chat=4915112345 bot=bank"))

		c.set.Rekey([16]byte{1})
		assert.Nil(t, c.origins())
	}
}

func TestReleasedEventIDsStayTheSame(t *testing.T) {
	const want = "bff10fb3c68e1ef1ea048fac30ed1fd9" // the first half of the SHA-256 hash of "shop""web""7""message.bot""1"
	c := newCounter(t, collectors.Defaults())
	assert.Equal(t, want, c.apply(0, fields{"type": "message.bot", "chat": 7, "id": 1, "bot": "shop", "channel": "web"}).ID)
	assert.Equal(t, want, c.apply(0, fields{"type": "message.bot", "chat": 7, "id": 1}).ID)
}

func TestEventWithoutATimeGetsTheStoredTimeAfterASilentWeekend(t *testing.T) {
	c := newCounter(t, collectors.Defaults())
	c.say("0s message.user bot=shop channel=web user=u")
	c.say("72h message.user bot=shop channel=web user=u")
	assert.Equal(t, c.now.UnixNano(), c.set.Clock())
}

// Replicas compare their required sections, and a replica that was upgraded later has counted fewer ignored messages.
func TestIgnoredMessagesAreCountedInAnOptionalSection(t *testing.T) {
	c := newCounter(t, collectors.Defaults())
	required := func() []collectors.RawSection {
		return slices.DeleteFunc(encode(c.set.Sections()), func(s collectors.RawSection) bool { return collectors.IsOptionalSection(s.Name) })
	}
	c.apply(0, fields{})
	assert.False(t, c.set.HasValidEvents())
	c.say("0s message.bot bot=shop channel=web env=test")
	assert.True(t, c.set.HasValidEvents())
	before := required()
	c.apply(0, fields{})
	c.say("0s chat.ended chat=8")
	assert.Equal(t, before, required())
	c.restart()
	assert.Equal(t, 1, c.total(`bot_events_ignored_total{reason="unknown_chat"}`))
	assert.Zero(t, c.total("bot_events_rejected_total"))
	assert.Contains(t, c.metrics(), "bot_events_ignored_total{reason=\"mapping\"} 2\n")
	assert.Contains(t, c.metrics(), "bot_events_ignored_total{reason=\"test\"} 1\n")
}

// BenchmarkRememberedChats measures the table from which events inherit, at its default limit.
func BenchmarkRememberedChats(b *testing.B) {
	heap := func() float64 {
		runtime.GC()
		var stats runtime.MemStats
		runtime.ReadMemStats(&stats)
		return float64(stats.HeapAlloc)
	}
	for b.Loop() {
		c := newCounter(b, collectors.Defaults())
		before := heap()
		for n := range c.cfg.Session.MaxMessages {
			id := fmt.Sprint(n)
			c.set.Inherit(c.now.UnixNano(), &event.Event{Mapped: true, Kind: event.ChatStarted, Bot: "shop", Channel: "web", Chat: id, User: id})
		}
		b.ReportMetric((heap()-before)/1e6, "MB-heap")
		size := len(c.origins())
		b.ReportMetric(float64(size)/1e6, "MB-checkpoint")

		before = heap()
		for n := range c.cfg.Session.MaxMessages {
			id := fmt.Sprint(n)
			c.set.Inherit(c.now.UnixNano(), &event.Event{Mapped: true, Kind: event.MessageBot, Chat: id, Alias: event.AliasPrefix + id})
		}
		b.ReportMetric((heap()-before)/1e6, "MB-heap/aliases")
		b.ReportMetric(float64(len(c.origins())-size)/1e6, "MB-checkpoint/aliases")
	}
}
