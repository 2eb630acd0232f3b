package dashboards

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// The bounds are those of Grafana's function roundInterval.
func TestStepsAreRoundedAsInGrafana(t *testing.T) {
	const s, m, h = time.Second, time.Minute, time.Hour
	stepFor := func(perPoint time.Duration) time.Duration {
		view, err := new(Panel).View(1000*perPoint, time.Time{})
		require.NoError(t, err)
		return view.Step
	}
	shorter := m
	for _, c := range []struct{ from, step time.Duration }{
		{90 * s, 2 * m}, {210 * s, 5 * m}, {450 * s, 10 * m}, {750 * s, 15 * m}, {1050 * s, 20 * m}, {25 * m, 30 * m}, {45 * m, h},
		{90 * m, 2 * h}, {150 * m, 3 * h}, {270 * m, 6 * h}, {9 * h, 12 * h}, {day, day}, {7 * day, 7 * day}, {21 * day, 30 * day},
		{42 * day, 365 * day},
	} {
		require.Equal(t, shorter, stepFor(c.from-1), "just below %s per point", c.from)
		require.Equal(t, c.step, stepFor(c.from), "%s per point", c.from)
		shorter = c.step
	}
}

func TestViewAppliesTheLimitsOfAPanel(t *testing.T) {
	var p Panel
	p.MaxDataPoints = new(24.0)
	p.Interval = new("7m")
	end := time.Unix(100_000, 0)
	for length, step := range map[time.Duration]time.Duration{day: time.Hour, time.Hour: 7 * time.Minute} {
		view, err := p.View(length, end)
		require.NoError(t, err)
		require.Equal(t, View{Range: length, Step: step, End: end}, view)
	}
	p.Interval = new("soon")
	_, err := p.View(day, end)
	require.ErrorContains(t, err, "invalid minimum step")
}

func TestPointsAreRoundedDownToTheStep(t *testing.T) {
	first, last := View{Range: time.Hour, Step: time.Minute, End: time.Unix(6059, 0)}.Points()
	require.Equal(t, []int64{2400, 6000}, []int64{first.Unix(), last.Unix()})
}

func TestFillExpandsEveryVariable(t *testing.T) {
	const query = "$__range $__interval $window $job ${bot:regex}, @ ${__from:date:seconds} offset $offset, " +
		"@ ${__from:date:seconds}, @ ${__to:date:seconds}"
	view := View{Range: time.Hour, Step: time.Minute}
	require.Equal(t, "3600s 60s 7d .* .*, offset 608400s, offset 3600s, @ end()", view.Fill(query))
	view.End = time.Unix(10_000, 0)
	view.Compare = day
	require.Equal(t, "3600s 60s 7d .* .*, @ 6400 offset 86400s, @ 6400, @ 10000", view.Fill(query))
}
