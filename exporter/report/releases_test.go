package report

import (
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
)

func TestReleasesAreLimitedToThePeriodTheDayBeforeAndTheChannel(t *testing.T) {
	r := weekReport(&Result{Pairs: []Pair{{"shop", "web"}, {"bank", "web"}, {"phone", "voice"}}})
	r.filter.Channel = "web"
	q := &Query{Period: decemberRange(14, 21)}
	r.result.AddRelease(q, "shop", inDecember(19)) // not requested
	q.Releases = releaseCount(collectors.Catalog())
	at := inDecember(15)
	for _, release := range []Release{
		{"shop", at}, {"bank", at}, {"phone", at}, {"shop", at.Add(-9 * time.Minute)}, {"shop", at.Add(10 * time.Minute)},
		{"shop", inDecember(13)}, {"shop", inDecember(12.9)}, {"shop", inDecember(21)},
	} {
		r.result.AddRelease(q, release.Bot, release.At)
	}
	require.Equal(t, []Release{{"shop", inDecember(13)}, {"bank", at}, {"shop", at}, {"shop", at.Add(10 * time.Minute)}}, r.releases())
	for bot := range 201 {
		r.result.AddRelease(q, strconv.Itoa(bot), at)
	}
	require.Len(t, r.result.Releases, 200)
}
