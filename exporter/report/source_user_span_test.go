package report

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/history"
)

func uniqueUsers(t *testing.T, h *HistorySource, first, last int) int {
	t.Helper()
	r, err := Make(t.Context(), h, Options{Period: PeriodOf(inJune(first), inJune(last), time.UTC)})
	if noData := (*NoDataError)(nil); errors.As(err, &noData) {
		return 0
	}
	require.NoError(t, err)
	return int(zeroIfUnknown(rowsOfKPI(r.rowsByKPI(), "Unique users")[0].Value))
}

// randomVisits returns the history of the first days of June, and the users of each day. A user's device becomes known at
// a random visit.
func randomVisits(random *rand.Rand, days int) (h *HistorySource, users [][]string) {
	cfg := collectors.Defaults()
	set := collectors.New(cfg)
	recorder := history.NewRecorder(set, time.UTC)
	users = make([][]string, 1+days)
	for day := 1; day <= days; day++ {
		for i := range 1 + random.IntN(15) {
			id := fmt.Sprint(day, "/", i)
			e := event.Event{Kind: event.MessageUser, ID: id, Bot: "shop", Channel: "web", Chat: id, User: strconv.Itoa(random.IntN(20))}
			if random.IntN(3) == 0 {
				e.Device = "mobile"
			}
			users[day] = append(users[day], e.User)
			set.Apply(inJune(day).UnixNano(), &e, nil)
		}
	}
	return &HistorySource{Files: recorder.Unstored(inJune(days + 1).UnixNano()), Settings: cfg.Session}, users
}

func TestLongerPeriodNeverHasFewerUsers(t *testing.T) {
	const days = 7
	for seed := range shortOr(1, 60) {
		random := rand.New(rand.NewPCG(uint64(seed), 0))
		h, users := randomVisits(random, days)
		missing := make([]bool, 1+days)
		for day := days; day >= 1; day-- {
			switch random.IntN(6) {
			case 0:
				h.Files = slices.Delete(h.Files, day-1, day)
			case 1:
				h.Files[day-1].Read = func() ([]byte, error) { return nil, io.ErrUnexpectedEOF }
			default:
				continue
			}
			missing[day] = true
			users[day] = nil
		}
		counts := map[[2]int]int{}
		for last := 1; last <= days; last++ {
			for first := last; first >= 1; first-- {
				name := fmt.Sprintf("seed %d, days %d to %d", seed, first, last)
				got := uniqueUsers(t, h, first, last)
				counts[[2]int{first, last}] = got
				require.GreaterOrEqual(t, got, counts[[2]int{first + 1, last}], name)
				require.GreaterOrEqual(t, got, counts[[2]int{first, last - 1}], name)

				recorded := len(slices.Compact(slices.Sorted(slices.Values(slices.Concat(users[first : last+1]...)))))
				require.LessOrEqual(t, got, recorded, name)
				runs := slices.Compact(slices.Clone(missing[first : last+1]))
				hasGapInside := len(runs) > 2 && slices.Contains(runs[1:len(runs)-1], true)
				if !hasGapInside {
					require.Equal(t, recorded, got, name)
				}
			}
		}
	}
}

func TestRegularUsersCountOnceDespiteMissingDays(t *testing.T) {
	cfg := collectors.Defaults()
	set := collectors.New(cfg)
	sendDaily(set, "shop", 1, 10) // before the upgrade that started the history
	recorder := history.NewRecorder(set, time.UTC)
	sendDaily(set, "shop", 11, 20)
	files := recorder.Unstored(inJune(21).UnixNano())
	h := &HistorySource{Files: slices.Delete(files, 4, 6), Settings: cfg.Session}
	for _, first := range []int{1, 10, 11, 14} {
		require.Equal(t, 10, uniqueUsers(t, h, first, 20), "from %d June", first)
	}
}
