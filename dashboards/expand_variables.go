package dashboards

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"strings"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/promql/parser"

	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// View holds the values that Fill substitutes for Grafana's variables.
type View struct {
	Range     time.Duration // length of the time range
	Step      time.Duration // step of charts
	Compare   time.Duration // how far back the comparison period lies; defaults to a week
	Smoothing time.Duration // trailing window of trends; defaults to the option "auto"
	// End is the end of the time range. Range queries need it. If it is zero, the time range ends
	// at the evaluation time.
	End time.Time
}

// Grafana's settings for panels that do not limit their steps.
const (
	defaultPoints  = 1000        // approximates one step per pixel
	scrapeInterval = time.Minute // matches timeInterval in the generated data source
)

// roundSteps lists the steps that Grafana uses, each with the exclusive upper bound of the steps that
// it replaces.
var roundSteps = []struct{ below, step time.Duration }{
	{90 * time.Second, time.Minute}, {210 * time.Second, 2 * time.Minute}, {450 * time.Second, 5 * time.Minute},
	{750 * time.Second, 10 * time.Minute}, {1050 * time.Second, 15 * time.Minute}, {25 * time.Minute, 20 * time.Minute},
	{45 * time.Minute, 30 * time.Minute}, {90 * time.Minute, time.Hour}, {150 * time.Minute, 2 * time.Hour},
	{270 * time.Minute, 3 * time.Hour}, {9 * time.Hour, 6 * time.Hour}, {day, 12 * time.Hour}, {7 * day, day}, {21 * day, 7 * day},
	{42 * day, 30 * day}, {math.MaxInt64, 365 * day},
}

// View returns the view in which Grafana shows the panel for the time range with the given length and
// end.
func (p *Panel) View(length time.Duration, end time.Time) (View, error) {
	points := float64(defaultPoints)
	minStep := model.Duration(scrapeInterval)
	if p.MaxDataPoints != nil {
		points = *p.MaxDataPoints
	}
	if p.Interval != nil {
		if err := minStep.Set(*p.Interval); err != nil {
			return View{}, fmt.Errorf("invalid minimum step: %w", err)
		}
	}
	return View{Range: length, Step: max(roundStep(length/time.Duration(points)), time.Duration(minStep)), End: end}, nil
}

func roundStep(d time.Duration) time.Duration {
	i := 0
	for i < len(roundSteps)-1 && d >= roundSteps[i].below {
		i++
	}
	return roundSteps[i].step
}

// Points returns the times of a chart's first and last points. Like Grafana in the UTC time zone, it
// rounds both ends of the time range down to a multiple of the step.
func (v View) Points() (first, last time.Time) {
	align := func(t time.Time) time.Time { return time.Unix(t.Unix()-t.Unix()%int64(v.Step/time.Second), 0) }
	return align(v.End.Add(-v.Range)), align(v.End)
}

var labelVariable = regexp.MustCompile(`\$[a-z_]+|\$\{[a-z_]+:regex\}`)

// Fill expands the Grafana variables in a query. Variables that filter by a label are set to "All".
func (v View) Fill(expr string) string {
	seconds := func(d time.Duration) string { return fmt.Sprintf("%ds", int64(d/time.Second)) }
	compare := cmp.Or(v.Compare, 7*day)
	trailing := cmp.Or(v.Smoothing, autoSmoothing.in(v.Range))
	ends := []string{
		"@ " + promql.Start + " offset " + string(compareOffset), "offset " + seconds(v.Range+compare),
		"@ " + promql.Start, "offset " + seconds(v.Range), "@ " + promql.End, "@ end()",
	}
	if !v.End.IsZero() {
		ends = []string{promql.Start, fmt.Sprint(v.End.Add(-v.Range).Unix()), promql.End, fmt.Sprint(v.End.Unix())}
	}
	expr = strings.NewReplacer(append(ends,
		promql.RangeSeconds, fmt.Sprint(int64(v.Range/time.Second)), string(promql.Range), seconds(v.Range),
		string(userWindow), "7d", string(compareOffset), seconds(compare),
		string(autoSmoothing.variable), seconds(autoSmoothing.in(v.Range)),
		string(wholeDays), seconds(autoDays.in(v.Range)), string(peakWindow), seconds(autoPeak.in(v.Range)),
		string(promql.Interval), seconds(v.Step), string(smoothing), seconds(trailing), string(outageWindow), seconds(autoOutage.in(v.Range)),
	)...).Replace(expr)
	return labelVariable.ReplaceAllString(expr, ".*")
}

// Parse parses a PromQL expression as Prometheus does.
func Parse(expr string) (parser.Expr, error) {
	return parser.NewParser(parser.Options{}).ParseExpr(expr)
}
