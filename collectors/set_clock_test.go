package collectors

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

func rawSectionsOf(s *Set) (list []RawSection) {
	for _, section := range s.Sections() {
		w := codec.NewWriter(nil)
		section.Write(w)
		list = append(list, RawSection{section.Name, section.Version, w.Bytes()})
	}
	return list
}

// randomPause returns a pause that is usually short. Some pauses exceed time.max_jump, and some the week of steps.
func randomPause(random *rand.Rand) time.Duration {
	longest := 3 * time.Minute
	switch n := random.IntN(200); {
	case n == 0:
		longest = 12 * 24 * time.Hour
	case n < 4:
		longest = 40 * time.Hour
	case n < 20:
		longest = time.Hour
	}
	pause := time.Duration(random.Int64N(int64(longest)))
	if random.IntN(4) == 0 { // lets messages, timeouts and full minutes coincide
		return pause.Truncate(time.Minute)
	}
	return pause.Truncate(time.Second)
}

func randomChatEvent(random *rand.Rand, id int, at int64) event.Event {
	kinds := []event.Kind{
		event.MessageUser, event.MessageUser, event.MessageUser, event.MessageBot, event.MessageBot, event.MessageOperator,
		event.HandoverRequested, event.HandoverAccepted, event.ChatEnded, event.CSATSubmitted,
	}
	chat := random.IntN(12)
	e := event.Event{
		Kind: kinds[random.IntN(len(kinds))], ID: fmt.Sprint(id), Bot: "shop", Channel: []string{"web", "web", "whatsapp"}[chat%3],
		Chat: fmt.Sprint("c", chat), User: fmt.Sprint("u", chat%8), HasTime: random.IntN(5) > 0,
	}
	if e.HasTime {
		e.Time = at - random.Int64N(int64(time.Minute))
	}
	switch e.Kind {
	case event.MessageUser:
		e.Input = event.InputText
	case event.HandoverRequested:
		e.Via = event.ViaTakeover
	case event.CSATSubmitted:
		e.Score = 2
		e.Scale = 5
	}
	return e
}

// The replayed Set sees only the messages. The live Set also advances between them, and is restored from checkpoints.
func TestEarlyStepsDoNotChangeTheStateAfterTheNextMessage(t *testing.T) {
	t.Parallel()
	for seed := range uint64(3) {
		random := rand.New(rand.NewPCG(seed, 0))
		cfg := Defaults()
		cfg.Session.Location = time.FixedZone("east", int(seed)*5400)
		replayed := New(cfg)
		live := New(cfg)
		stored := time.Date(2026, 3, 2, 6, 0, 0, 0, time.UTC).UnixNano()
		for i := range 500 {
			stored += int64(randomPause(random))
			for i > 0 && stored > live.Clock() && random.IntN(3) > 0 {
				live.AdvanceTo(live.Clock() + random.Int64N(stored-live.Clock()))
				if random.IntN(30) == 0 {
					saved := rawSectionsOf(live)
					live = New(cfg)
					require.NoError(t, live.Restore(saved))
				}
			}
			e := randomChatEvent(random, i, stored)
			var reject *event.Reject
			switch random.IntN(10) {
			case 0:
				reject = &event.Reject{Reason: event.Malformed}
			case 1:
				e = event.Event{} // a stored tick
			}
			live.Apply(stored, new(e), reject)
			replayed.Apply(stored, new(e), reject)
			if isDoubted := replayed.Clock() < stored; !isDoubted { // A doubted message leaves each clock where it was.
				require.Equal(t, rawSectionsOf(replayed), rawSectionsOf(live), "seed %d, message %d", seed, i)
			}
		}
	}
}

func TestWhatIsDueIsCountedAtItsDueTime(t *testing.T) {
	cfg := Defaults()
	cfg.Session.Location = time.FixedZone("east", 3600)
	s := New(cfg)
	var counted []string
	s.OnFact(func(f *session.Fact) {
		at := time.Unix(0, f.Clock).In(cfg.Session.Location).Format("Mon 15:04:05.999999999")
		for range f.Closed {
			counted = append(counted, "chat on "+at)
		}
		for range f.Days {
			counted = append(counted, "day on "+at)
		}
	})
	friday := time.Date(2026, 12, 18, 17, 40, 7, 0, cfg.Session.Location)
	for _, at := range []time.Time{friday, friday.AddDate(0, 0, 3)} {
		s.Apply(at.UnixNano(), &event.Event{Kind: event.MessageUser, Bot: "shop", Channel: "web", Chat: "c", User: "u"}, nil)
	}
	require.Equal(t, []string{"chat on Fri 18:10:07", "day on Fri 23:59:59.999999999"}, counted)
}

func TestMessagesInTheLastNanosecondBelongToTheirDay(t *testing.T) {
	s := New(Defaults())
	var days []session.Day
	s.OnFact(func(f *session.Fact) { days = append(days, f.Days...) })
	midnight := time.Date(2026, 12, 19, 0, 0, 0, 0, time.UTC).UnixNano()
	for _, at := range []int64{midnight - 2, midnight - 1, midnight - 1, midnight} {
		s.Apply(at, &event.Event{Kind: event.MessageUser, Bot: "shop", Channel: "web", Chat: "c", User: "u"}, nil)
	}
	require.Len(t, days, 1)
	require.EqualValues(t, 3, days[0].Messages)
}

func TestClockStopsAWeekAfterTheLastMessage(t *testing.T) {
	s := New(Defaults())
	start := time.Date(2026, 3, 2, 6, 0, 30, 0, time.UTC)
	s.AdvanceTo(start.UnixNano())
	require.Zero(t, s.Clock(), "only a message starts the clock")
	s.Apply(start.UnixNano(), &event.Event{}, nil)
	s.AdvanceTo(start.AddDate(1, 0, 0).UnixNano())
	require.Equal(t, 7*24*time.Hour+30*time.Second+1, time.Unix(0, s.Clock()).Sub(start))
	require.Equal(t, start.UnixNano(), s.MessageClock())
}
