package collectors

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/reference"
)

// person identifies a user by the bot name, channel name and user ID in their events.
type person struct{ bot, channel, user string }

func people(all [][]byte) (list []person) {
	d := event.NewDecoder(event.Config{})
	var e event.Event
	for _, line := range all {
		if d.Decode(nil, line, &e) == nil && e.User != "" {
			list = append(list, person{string([]byte(e.Bot)), string([]byte(e.Channel)), string([]byte(e.User))})
		}
	}
	return list
}

// isWindowed reports whether a metric is a gauge of distinct users in a rolling window. Erasure may
// lower such gauges.
func isWindowed(d *metric.Def) bool { return slices.Contains(d.LabelNames(), Window.Name) }

// requireSameTotals checks that all metrics are unchanged, except that gauges of distinct users may
// have decreased.
func requireSameTotals(t require.TestingT, before, after *Set) {
	for i, f := range before.Families() {
		was, is := samples(f, before.Clock()), samples(after.Families()[i], after.Clock())
		require.Len(t, is, len(was))
		if IsBaseline(f.Def()) { // a checkpoint does not keep the order of these series
			byID := func(a, b sample) int { return strings.Compare(a.id(), b.id()) }
			slices.SortFunc(was, byID)
			slices.SortFunc(is, byID)
		}
		for k := range was {
			if isWindowed(f.Def()) {
				require.LessOrEqual(t, is[k].value, was[k].value)
				was[k].value = is[k].value
			}
			require.Equal(t, was[k], is[k])
		}
	}
}

// requireChatsBalance checks that every started chat has either ended or is still open.
func requireChatsBalance(t require.TestingT, s *Set) {
	total := func(d *metric.Def) (sum float64) {
		for _, f := range s.Families() {
			if f.Def() == d {
				for _, one := range samples(f, s.Clock()) {
					sum += one.value
				}
			}
		}
		return sum
	}
	require.Equal(t, total(ChatsStarted), total(ChatsEnded)+total(ChatsOpen))
}

// The test erases a few users in the middle of a stream, and then all users. The totals must not
// change, no user may remain, and the state must stay usable.
func TestEraseRemovesUsersAndKeepsTotals(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		cfg, all := someStream(t)
		cut := rapid.IntRange(0, len(all)).Draw(t, "cut")
		f := newReplayer(cfg)
		f.applyAll(all[:cut])
		known := people(all[:cut])
		before := f.restarted(t)
		if len(known) > 0 {
			for range 3 {
				p := rapid.SampledFrom(known).Draw(t, "person")
				f.set.Eraser()(p.bot, []string{p.channel}, p.user)
				require.False(t, f.set.Eraser()(p.bot, []string{p.channel}, p.user).Any(), "the user was found again after erasure")
			}
		}
		require.False(t, f.set.Eraser()("nobody", []string{"web"}, "nobody").Any())
		requireSameTotals(t, before.set, f.set)
		resumed := f.restarted(t)
		resumed.applyAll(all[cut:])
		requireChatsBalance(t, resumed.set)

		for _, p := range known {
			f.set.Eraser()(p.bot, []string{p.channel}, p.user)
		}
		requireSameTotals(t, before.set, f.set)
		requireNoUsers(t, f.set)
		f.restarted(t).applyAll(all[cut:])
	})
}

// The final metrics must be the same whether a user is erased in the middle of the stream or at its
// end. This only holds for a user who has no open chat and sends no further events.
func TestTimeOfErasureDoesNotAffectMetrics(t *testing.T) {
	testutil.Slow(t)
	rapid.Check(t, func(t *rapid.T) {
		all := lines(reference.Stream(rapid.Int64Range(0, 1<<40).Draw(t, "seed"), rapid.IntRange(2, 400).Draw(t, "lines")))
		if len(all) < 2 {
			t.Skip("the stream is too short")
		}
		cut := rapid.IntRange(1, len(all)-1).Draw(t, "cut")
		later := people(all[cut:])
		gone := slices.DeleteFunc(people(all[:cut]), func(p person) bool { return slices.Contains(later, p) })
		if len(gone) == 0 {
			t.Skip("all users return")
		}
		p := rapid.SampledFrom(gone).Draw(t, "person")
		erase := func(f *replayer) session.Erased { return f.set.Eraser()(p.bot, []string{p.channel}, p.user) }
		now, then := newReplayer(Defaults()), newReplayer(Defaults())
		now.applyAll(all[:cut])
		if erase(now).Chats > 0 {
			t.Skip("the chat may continue without identifying the user")
		}
		now.applyAll(all[cut:])
		then.applyAll(all)
		erase(then)
		require.Equal(t, series(then.set, then.set.Clock()), series(now.set, now.set.Clock()))
	})
}

// requireNoUsers checks that no user remains in a rolling window or in the checkpoint's tables.
func requireNoUsers(t require.TestingT, s *Set) {
	for _, f := range s.Families() {
		if isWindowed(f.Def()) {
			for _, one := range samples(f, s.Clock()) {
				require.Zero(t, one.value, one)
			}
		}
	}
	for _, section := range encodeSections(s.Sections()) {
		if slices.Contains([]string{"session.users", "session.persons", "session.days"}, section.Name) {
			n, _ := binary.Uvarint(section.Data)
			require.Zero(t, n, section.Name)
		}
	}
}

// Erasing a user on one channel removes the records for all of the user's devices. It does not
// affect the same user ID on another channel, which counts as a different person.
func TestEraseCoversAllDevicesOfOneChannel(t *testing.T) {
	f := newReplayer(Defaults())
	say := func(second, channel, user, device string) {
		f.apply([]byte(`{"specversion":"1.0","id":"` + second + `","source":"/s","type":"bot.message.user","time":"2026-03-02T09:00:` + second +
			`Z","data":{"bot":"b","channel":"` + channel + `","chat":"` + channel + user + device + `","user":"` + user + `","device":"` + device + `"}}`))
	}
	say("01", "web", "ann", "mobile")
	say("02", "web", "ann", "desktop")
	say("03", "web", "bob", "desktop")
	say("04", "voice", "ann", "phone")
	names, complete := f.set.Channels()
	require.Equal(t, []string{"voice", "web"}, names)
	require.True(t, complete)
	require.Equal(t, session.Erased{Users: 2, Days: 2, Chats: 2, Persons: 1}, f.set.Eraser()("b", []string{"web"}, "ann"))
	require.Equal(t, session.Erased{Users: 1, Days: 1, Chats: 1, Persons: 1}, f.set.Eraser()("b", names, "ann"))
	require.False(t, f.set.Eraser()("b", names, "ann").Any())
	active := func() (n float64) {
		for id, v := range series(f.set, f.set.Clock()) {
			if bytes.HasPrefix([]byte(id), []byte(UsersActive.Name)) && bytes.Contains([]byte(id), []byte(`window="1d"`)) {
				n += v
			}
		}
		return n
	}
	require.Equal(t, 1.0, active(), "bob")
	say("05", "web", "ann", "mobile")
	require.Equal(t, 2.0, active(), "an erased user who returns is new")
	require.Equal(t, session.Erased{Users: 1, Days: 1, Chats: 1, Persons: 1}, f.set.Eraser()("b", names, "ann"))
}

func TestEraseFindsUsersOnOverflowChannels(t *testing.T) {
	cfg := Defaults()
	cfg.MaxChannels = 1
	f := newReplayer(cfg)
	f.apply(eventAt("2026-03-02T09:00:00Z", "message.user", "c", `,"user":"u"`))
	f.apply(bytes.ReplaceAll(eventAt("2026-03-02T09:00:01Z", "message.user", "c", `,"user":"u"`), []byte(`"web"`), []byte(`"sms"`)))
	names, complete := f.set.Channels()
	require.Equal(t, []string{"web"}, names)
	require.False(t, complete)
	names, complete = f.set.Bots()
	require.Equal(t, []string{"b"}, names)
	require.True(t, complete)
	require.Equal(t, session.Erased{Users: 1, Days: 1, Chats: 1, Persons: 1}, f.set.Eraser()("b", []string{"sms"}, "u"))
}

func TestEraseNormalizesWhitespace(t *testing.T) {
	f := newReplayer(Defaults())
	for i, channel := range []string{`web`, `web `, `Facebook\u00a0Messenger`} {
		f.apply(bytes.ReplaceAll(eventAt("2026-03-02T09:00:0"+strconv.Itoa(i)+"Z", "message.user", "c", `,"user":"u  1"`), []byte(`"web"`), []byte(`"`+channel+`"`)))
	}
	names, complete := f.set.Channels()
	require.Equal(t, []string{"Facebook Messenger", "web"}, names)
	require.True(t, complete)
	require.Equal(t, session.Erased{Users: 1, Days: 1, Chats: 1, Persons: 1}, f.set.Eraser()(" b", []string{" web "}, " u  1"))
	require.Equal(t, session.Erased{Users: 1, Days: 1, Chats: 1, Persons: 1}, f.set.Eraser()(" b", names, " u  1"))
}

// Earlier releases did not normalize whitespace in names. Erasure must remove both the raw and the
// normalized spelling.
func TestEraseFindsLegacySpellings(t *testing.T) {
	for i := range 3 {
		f := newReplayer(Defaults())
		named := []string{"b", "web", "u"}
		for k := range 2 { // bypass the decoder, which would normalize the names
			e := event.Event{Kind: event.CSATSubmitted, Source: "s", ID: strconv.Itoa(k), Bot: named[0], Channel: named[1], User: named[2], Chat: "c", Score: 1}
			f.set.Apply(1, &e, nil)
			named[i] += " "
		}
		named[i] = named[i][:len(named[i])-1]
		require.Equal(t, session.Erased{Users: 2, Persons: 2}, f.set.Eraser()(named[0], []string{named[1]}, named[2]), "%q", named)
	}
}

// After a key change, the totals and open chats are kept, and no user hashed with the old key
// remains.
func TestRekeyRemovesUsersAndKeepsTotals(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		cfg, all := someStream(t)
		cut := rapid.IntRange(0, len(all)).Draw(t, "cut")
		f := newReplayer(cfg)
		f.applyAll(all[:cut])
		before := f.restarted(t)
		key := [16]byte{1, 2, 3}
		f.set.Rekey(key)
		requireSameTotals(t, before.set, f.set)
		requireNoUsers(t, f.set)

		cfg.Session.Key = key
		resumed := &replayer{set: New(cfg), decoder: f.decoder, stored: f.stored}
		require.NoError(t, resumed.set.Restore(encodeSections(f.set.Sections())))
		requireSameState(t, f.set, resumed.set)
		requireChatsBalance(t, resumed.set)
		resumed.applyAll(all[cut:])
		f.applyAll(all[cut:])
		requireSameState(t, f.set, resumed.set)
		requireChatsBalance(t, resumed.set)
	})
}
