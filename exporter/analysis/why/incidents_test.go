package why

import (
	"cmp"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/scenario"
)

// atDay returns the time that many days after the start of the traffic.
func atDay(days float64) time.Time {
	return scenario.Start.Add(time.Duration(days * float64(24*time.Hour)))
}

// phase sets the failure rate between two days, for one tool or for all cases.
type phase struct {
	from, to, rate float64
	tool           uint32
}

// repeated returns a phase and its repetitions.
func repeated(p phase, every float64, times int) (list []phase) {
	for range times {
		list = append(list, p)
		p.from += every
		p.to += every
	}
	return list
}

// incidentCase describes traffic with a usual failure rate of 2%, and the right answer. Times are in days, and 0 means no time.
type incidentCase struct {
	phases       []phase // the last phase that applies wins
	from, until  float64
	since, ended float64 // no cause may be found if since is 0
	tolerance    float64 // of since and ended
	cause        string  // empty if all cases are affected
}

func (c *incidentCase) answer(seed uint64) Answer {
	s := dailyTraffic(rand.New(rand.NewPCG(seed, 1)), scenario.Start, atDay(c.until), 50, func(m moment) float64 {
		rate := 0.02
		for _, p := range c.phases {
			if !m.Before(atDay(p.from)) && m.Before(atDay(p.to)) && (p.tool == 0 || p.tool == m.tool) {
				rate = p.rate
			}
		}
		return rate
	})
	s.alwaysOpen = true
	var from time.Time
	if c.from > 0 {
		from = atDay(c.from)
	}
	return s.answer(from, atDay(c.until))
}

func (c *incidentCase) isRight(a *Answer) bool {
	if c.since == 0 || a.Causes == nil {
		return (c.since == 0) == (a.Causes == nil)
	}
	isNear := func(at time.Time, days float64) bool { return at.Sub(atDay(days)).Abs().Hours() <= 24*c.tolerance }
	hasRightEnd := c.ended == 0 && a.Ended.IsZero() || isNear(a.Ended, c.ended)
	hasRightCause := strings.Join(a.Causes[0].Values.Names(), ", ") == c.cause
	return isNear(a.Since, c.since) && hasRightEnd && hasRightCause && a.Now.clearlyWorseThan(a.Before)
}

// TestIncidentsAreComparedWithOrdinaryTime generates each situation 20 times, or WHY_RUNS times 20.
func TestIncidentsAreComparedWithOrdinaryTime(t *testing.T) {
	testutil.Slow(t)
	factor, _ := strconv.Atoi(cmp.Or(os.Getenv("WHY_RUNS"), "1"))
	runs := 20 * factor
	const never, hours = 99, 1.0 / 24
	saturday := float64(time.Saturday - scenario.Start.Weekday())
	outage := phase{9, 10, 1, 0}
	sixHours := phase{16.375, 16.625, 1, 0}
	fivefold := phase{14, never, 0.1, 0}
	nightly := repeated(phase{0.1, 0.25, 1, 0}, 1, 21)
	blips := repeated(phase{0.3, 0.31, 0.6, 0}, 0.53, 40)
	for name, c := range map[string]incidentCase{
		"nothing happens":                {until: 21},
		"nothing happens since a time":   {from: 14, until: 21},
		"nothing follows an outage":      {phases: []phase{outage}, from: 14, until: 21},
		"only a nightly problem":         {phases: nightly, until: 20.7},
		"a week with a nightly problem":  {phases: nightly, from: 14, until: 21},
		"a fault follows an outage":      {phases: []phase{outage, fivefold}, until: 21, since: 14, tolerance: 0.6},
		"a known start after an outage":  {phases: []phase{outage, fivefold}, from: 14, until: 21, since: 14},
		"an outage ends at the start":    {phases: []phase{{13, 14, 1, 0}, fivefold}, from: 14, until: 21, since: 14},
		"an outage during a fault":       {phases: []phase{fivefold, {17, 18, 1, 0}}, until: 21, since: 14, tolerance: 0.6},
		"a fault follows many outages":   {phases: append(repeated(phase{1.4, 1.7, 1, 0}, 2.6, 5), fivefold), until: 21, since: 14, tolerance: 0.6},
		"a fault follows weekly outages": {phases: append(repeated(phase{2, 3, 1, 0}, 7, 2), fivefold), from: 14, until: 21, since: 14},
		"a fault by day, outages by night": {
			phases: append(slices.Clone(nightly), phase{20.3, never, 0.12, 0}), from: 20.3, until: 20.9, since: 20.3,
		},
		"short errors are part of every day": {phases: blips, until: 21},
		"short errors since a time":          {phases: blips, from: 14, until: 21},
		"a fault follows short errors":       {phases: slices.Concat(blips, []phase{outage, fivefold}), from: 14, until: 21, since: 14},
		"a short outage repeats": {
			phases: []phase{{9.6, 9.635, 1, 0}, {16.5, never, 1, 0}}, until: 16.52, since: 16.5, tolerance: hours,
		},
		"a tool fails after an outage": {
			phases: []phase{outage, {16, 17, 0.25, crm}}, until: 21, since: 16, ended: 17, tolerance: 0.4, cause: "tool crm",
		},
		"a tool fails after its own outage": {
			phases: []phase{{9, 10, 1, crm}, {14, never, 0.1, crm}}, from: 14, until: 21, since: 14, cause: "tool crm",
		},
		"a short outage after a long one": {phases: []phase{outage, sixHours}, until: 21, since: 16.375, ended: 16.625, tolerance: hours},
		"an outage recurs every week": {
			phases: repeated(phase{2.375, 2.625, 1, 0}, 7, 3), from: 16.375, until: 16.625, since: 16.375,
		},
		"an outage is long over":           {phases: []phase{{5.4, 5.6, 1, 0}}, until: 21, since: 5.4, ended: 5.6, tolerance: hours},
		"an outage ended hours ago":        {phases: []phase{sixHours}, until: 16.9, since: 16.375, ended: 16.625, tolerance: hours},
		"an outage barely shows in a week": {phases: []phase{{16.5, 16.58, 1, 0}}, from: 14, until: 21, since: 16.5, ended: 16.58, tolerance: 2.5},
		"a mild fault is over":             {phases: []phase{{14, 18, 0.1, 0}}, until: 21, since: 14, ended: 18, tolerance: 0.6},
		"a fix is only partial": {
			phases: []phase{sixHours, {16.625, never, 0.1, 0}}, until: 19, since: 16.375, tolerance: hours,
		},
		"a partial fix is recent": {
			phases: []phase{sixHours, {16.625, never, 0.1, 0}}, until: 16.75, since: 16.375, tolerance: hours,
		},
		"a full fix follows a partial fix": {
			phases: []phase{sixHours, {16.625, 18, 0.15, 0}}, until: 21, since: 16.375, ended: 18, tolerance: 0.3,
		},
		"a fault goes on through a quiet night": {phases: []phase{{16.375, never, 0.3, 0}}, until: 17.25, since: 16.375, tolerance: 3 * hours},
		"a fault pauses for the first night":    {phases: []phase{{16.33, 16.95, 0.5, 0}}, until: 17.25, since: 16.33, tolerance: 3 * hours},
		"a fault pauses every night": {
			phases: repeated(phase{14.375, 14.8, 0.5, 0}, 1, 3), until: 17.33, since: 14.375, tolerance: 3 * hours,
		},
		"every weekend is worse": {phases: repeated(phase{saturday, saturday + 2, 0.1, 0}, 7, 3), until: saturday + 16},
		"a fault between bad weekends": {
			phases: append(repeated(phase{saturday, saturday + 2, 0.13, 0}, 7, 3), phase{saturday + 10, saturday + 11, 0.15, 0}),
			until:  saturday + 13.9, since: saturday + 10, ended: saturday + 11, tolerance: 0.4,
		},
		"a fault returns after a busy day": {
			phases: []phase{{16.2, 16.37, 0.9, 0}, {16.8, never, 0.9, 0}}, until: 16.83, since: 16.8, tolerance: hours,
		},
		"another tool fails after the known start": {
			phases: []phase{{14, 15, 1, crm}, {20.4, never, 0.3, orders}}, from: 14, until: 21, since: 14, cause: "tool crm",
		},
	} {
		t.Run(name, func(t *testing.T) {
			right, wrongEnds := 0, 0
			for seed := range runs {
				a := c.answer(uint64(seed))
				if c.isRight(&a) {
					right++
					continue
				}
				if c.ended == 0 && !a.Ended.IsZero() {
					wrongEnds++
				}
				t.Logf("seed %d: %s", seed, strings.ReplaceAll(describeAnswer(&a), "\n", "; "))
			}
			t.Logf("%d of %d answers are right, and %d have an end that did not happen", right, runs, wrongEnds)
			assert.GreaterOrEqual(t, 100*right, 85*runs)
			assert.LessOrEqual(t, 100*wrongEnds, 2*runs)
		})
	}
}
