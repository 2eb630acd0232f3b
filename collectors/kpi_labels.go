package collectors

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// Labels that modules share with each other or with the baselines.
var (
	Device  = metric.FreeFormLabel("device", 20, metric.PerExporter)
	Browser = metric.FreeFormLabel("browser", 50, metric.PerExporter)
	Window  = metric.OneOf("window", "1d", "7d", "30d")
	Rating  = metric.EnumLabel[thumbs]("rating")
	Error   = metric.FreeFormLabel("error", MaxNames, metric.PerBotAndChannel).OrNone()
	Tool    = metric.FreeFormLabel("tool", MaxNames, metric.PerBotAndChannel)
	Segment = metric.FreeFormLabel("segment", MaxNames, metric.PerBotAndChannel)
)

// thumbs is a rating used as a label value. Withdrawn ratings have no label value.
type thumbs event.Rating

func (t thumbs) String() string {
	if event.Rating(t) >= event.Withdrawn {
		return ""
	}
	return event.Rating(t).String()
}

// messageKinds lists the event kinds that represent chat messages.
var messageKinds = []event.Kind{event.MessageUser, event.MessageBot, event.MessageOperator}

var (
	messageBuckets = []float64{1, 2, 3, 5, 8, 13, 21, 34, 55, 100}
	// callBuckets are the histogram buckets that OpenTelemetry recommends for LLM call durations.
	callBuckets = []float64{0.01, 0.02, 0.04, 0.08, 0.16, 0.32, 0.64, 1.28, 2.56, 5.12, 10.24, 20.48, 40.96, 81.92}
)

const day = 24 * time.Hour

// WindowName returns the value of the window label for w, which must be a whole number of hours. It
// uses days if possible, as in "7d", and hours otherwise.
func WindowName(w time.Duration) string {
	if w%day == 0 {
		return strconv.Itoa(int(w/day)) + "d"
	}
	return strconv.Itoa(int(w/time.Hour)) + "h"
}

func windowNames(windows []time.Duration) []string {
	var names []string
	for _, w := range windows {
		names = append(names, WindowName(w))
	}
	return names
}

// NearestWindow returns the rolling window that best matches a period of the given length. It
// compares ratios rather than differences, so 15 days is nearer to 30d than to 7d.
func NearestWindow(windows []time.Duration, length time.Duration) time.Duration {
	ratio := func(w time.Duration) float64 { return math.Abs(math.Log(w.Hours() / length.Hours())) }
	return slices.MinFunc(windows, func(a, b time.Duration) int { return cmp.Compare(ratio(a), ratio(b)) })
}
