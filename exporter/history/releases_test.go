package history

import (
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
)

func TestReleaseTimesComeFromFinishedDaysAndTheOpenDay(t *testing.T) {
	midnight := time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC)
	at := func(minutes time.Duration) int64 { return midnight.Add(minutes * time.Minute).UnixNano() }
	set := collectors.New(collectors.Defaults())
	recorder := NewRecorder(set, time.UTC)
	assert.Empty(t, recorder.OpenReleases())
	for i, r := range []Release{
		{"shop", at(-121)}, {"shop", at(-60)}, {"bank", at(-30)}, {"shop", at(-1)}, {"shop", at(1)}, {"shop", at(60)}, {"shop", at(120)},
	} {
		recorder.Advance(r.At)
		set.Apply(r.At, &event.Event{Kind: event.Custom, ID: strconv.Itoa(i), Bot: r.Bot, Channel: "web", Key: collectors.ReleaseEvent}, nil)
	}
	damaged := InMemory(recorder.Finished()[0].Label, nil)
	var got []int64
	for _, release := range ReleaseTimes(append(recorder.Finished(), damaged), recorder.OpenReleases(), "shop", Range{at(-120), at(120)}) {
		got = append(got, release.UnixNano())
	}
	assert.Equal(t, []int64{at(-60), at(-1), at(60)}, got, "the events just before and after midnight are one release")
}

func TestReleasesAreSeparateFromTheGapOn(t *testing.T) {
	for gap, want := range map[time.Duration]int{ReleaseGap - 1: 1, ReleaseGap: 2} {
		list := []Release{{"shop", 1}, {"shop", 1 + int64(gap)}}
		assert.Len(t, ReleaseTimes(nil, list, "shop", Range{0, int64(time.Hour)}), want, gap)
	}
}
