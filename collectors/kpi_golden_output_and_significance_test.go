package collectors

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// unlistedKPIs holds, by module name, the KPIs that appear in neither Module.KPIs nor
// Module.Headlines. Listing them here gets them checked by the golden tests too.
var unlistedKPIs = map[string][]KPI{
	"messages": {MessagesPerUserPerDay}, "chats": {ChatsWithoutRecontact}, "engagement": {NewUserRate, TotalUsers},
	"feedback": {Reviewable, RatedShare, NegativeShare}, "satisfaction": {SurveysShown}, "stream": {RejectedEvents, AverageEventDelay},
}

// formatKPIs renders a module's KPIs as text for the golden file kpis.txt. Each line shows one
// KPI's value after the last event, or its numerator and denominator. Headline KPIs start with "!".
// The value of a KPI's [Series.Legacy] counters is printed after the words "first ratings". Distinct
// users are counted over the 1d window. Unlike in reports and dashboards, negative differences are
// not clamped to 0.
func formatKPIs(s *Set, m *Module) string {
	var out strings.Builder
	fmt.Fprintf(&out, "%s, filled by %s, shown in %s\n", m.Title, strings.Join(m.Needs(), " "), m.Dashboard)
	done := map[string]bool{}
	for _, k := range slices.Concat(m.KPIs, m.Headlines, unlistedKPIs[m.Name]) {
		if done[k.Name] {
			continue
		}
		done[k.Name] = true
		if slices.ContainsFunc(m.Headlines, func(h KPI) bool { return h.Name == k.Name }) {
			out.WriteString("! ")
		}
		fmt.Fprintf(&out, "%s (%s)", k.Name, strings.Join(attributesOf(k), ", "))
		sums, between := sampleReader{s}.count(k.Numerator, k.GroupBy), ":"
		for _, item := range slices.Sorted(maps.Keys(sums)) {
			if k.GroupBy != nil {
				fmt.Fprintf(&out, "%s %s", between, k.ItemName(strings.Split(item, "\x00")))
				between = ";"
			}
			fmt.Fprintf(&out, " %s", formatShort(sums[item]))
		}
		if k.Denominator.Series != nil {
			fmt.Fprintf(&out, " of %s", formatShort(sampleReader{s}.count(k.Denominator, nil)[""]))
		}
		if first := k.Numerator.Series[0].Legacy; first != nil {
			fmt.Fprintf(&out, ", first ratings %s", formatShort(sampleReader{s}.count(Count{first}, nil)[""]))
		}
		out.WriteByte('\n')
	}
	return out.String()
}

func formatShort(v float64) string { return strconv.FormatFloat(v, 'g', 7, 64) }

// attributesOf returns the words that describe a KPI's unit and flags in the golden file.
func attributesOf(k KPI) []string {
	words := []string{k.Unit.String()}
	for _, w := range []struct {
		is   bool
		word string
	}{
		{k.Primary, "primary"}, {k.LowIsBad, "low is bad"}, {k.MissingIsZero, "missing is zero"}, {k.Windowed(), "rolling window"}, {k.AtEnd(), "at the end"},
		{k.Numerator.IsNetChange(), "net change"}, {k.Testable(), "tested"}, {k.FreeForm(), "free-form"}, {k.NoDirection, "no direction"},
	} {
		if w.is {
			words = append(words, w.word)
		}
	}
	if k.Bounds != nil {
		words = append(words, fmt.Sprintf("%v to %v", k.Bounds[0], k.Bounds[1]))
	}
	return words
}

// count evaluates c, grouped by the given labels.
func (n sampleReader) count(c Count, each []metric.Label) map[string]float64 {
	sums := map[string]float64{}
	for _, s := range c.Series {
		suffix, bucket := map[Read]string{ReadCount: "_count", ReadSum: "_sum"}[s.Read], ""
		if s.UpTo > 0 {
			suffix, bucket = "_bucket", fmt.Sprintf(`le="%v"`, s.UpTo)
		}
		n.each(s.Metric, suffix, func(labels []string, v float64) {
			value := func(l metric.Label) string {
				i := slices.IndexFunc(labels, func(one string) bool { return strings.HasPrefix(one, l.Name+"=") })
				text, _ := strconv.Unquote(strings.TrimPrefix(labels[i], l.Name+"="))
				return text
			}
			if bucket != "" && !slices.Contains(labels, bucket) || s.Windowed() && value(Window) != "1d" ||
				slices.ContainsFunc(s.Where, func(m Match) bool { return slices.Contains(m.Values, value(m.Label)) == m.Not }) {
				return
			}
			var item []string
			for _, l := range each {
				item = append(item, value(l))
			}
			if s.Minus {
				v = -v
			}
			sums[strings.Join(item, "\x00")] += v
		})
	}
	return sums
}

// Significance must return NaN for fewer than 30 samples. With enough samples, it must return 1 for
// an increase of 2.5 standard deviations.
func TestSignificanceScalesWithSampleSize(t *testing.T) {
	require.True(t, math.IsNaN(Containment.Significance(0.9, 0.1, 29, 1000)))
	require.True(t, math.IsNaN(Containment.Significance(0.9, 0.1, 1000, 29)))
	require.True(t, math.IsNaN(Containment.Significance(0.9, 0.1, math.NaN(), 1000)))
	for _, c := range []struct {
		kpi                     KPI
		now, before, cases, was float64
		least, most             float64
	}{
		{Containment, 0.5, 0.5, 30, 30, 0, 0},
		{Containment, 0.55, 0.5, 1250, 1250, 0.99, 1.01},   // the standard deviation is 0.02
		{Containment, 0.5, 0.55, 1250, 1250, -1.01, -0.99}, // the same difference, as a decrease
		{Containment, 0.55, 0.5, 2500, 1e9, 3.95, 4.05},    // the standard deviation is 0.01 if the earlier period has a huge sample
		{Containment, 0.1, 0.07, 1e9, 625, 1.1, 1.2},       // the standard deviation is smaller near 0 or 1
		{AverageCSAT, 3.2, 3, 1e9, 625, 1.99, 2.02},        // the standard deviation is 0.0566 on the scale from 1 to 5
		{AverageCSAT, 3, 3.2, 1250, 1250, -2.02, -1.99},    // the same standard deviation as above, from two equal samples

		{KPI{Unit: UnitScore, NoDirection: true}, 0.55, 0.5, 1250, 1250, 0.99, 1.01}, // an evaluation score varies like a ratio
	} {
		t.Run(fmt.Sprintf("%s from %v (n=%v) to %v (n=%v)", c.kpi.Name, c.before, c.was, c.now, c.cases), func(t *testing.T) {
			have := c.kpi.Significance(c.now, c.before, c.cases, c.was)
			require.GreaterOrEqual(t, have, c.least)
			require.LessOrEqual(t, have, c.most)
		})
	}
}

func TestWindowsAreNamedAndMatchedByLength(t *testing.T) {
	windows := []time.Duration{12 * time.Hour, day, 36 * time.Hour, 7 * day, 30 * day}
	require.Equal(t, []string{"12h", "1d", "36h", "7d", "30d"}, windowNames(windows))
	for length, want := range map[time.Duration]string{
		time.Hour: "12h", 16 * time.Hour: "12h", 18 * time.Hour: "1d", day: "1d", 31 * time.Hour: "36h", 3 * day: "36h", 4 * day: "7d", 14 * day: "7d", 15 * day: "30d", 365 * day: "30d",
	} {
		t.Run(length.String(), func(t *testing.T) { require.Equal(t, want, WindowName(NearestWindow(windows, length))) })
	}
}
