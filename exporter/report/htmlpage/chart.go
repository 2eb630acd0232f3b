package htmlpage

import (
	"fmt"
	"math"
	"strings"
)

// The edges of the plot area. Horizontal positions are in percent and vertical positions are in pixels, so that a chart fits any width
// while its text keeps its size. The template "chart" uses the same values.
const (
	plotLeft, plotRight = 12.0, 98.0
	plotTop, plotBottom = 14.0, 114.0

	maxDateLabels = 5
)

// Chart is the input of the template "chart". It has either bars, or points that are joined by segments.
type Chart struct {
	ID                 string // empty unless links can lead to the chart
	Title, Description string
	Bars               bool
	Linked             bool // some steps have a URL
	Steps              []ChartPoint
	Segments           []Segment
	Values, Dates      []Mark // the labels of the two axes
	Releases           []Mark
	Previous           *Mark // the value of the previous period
}

// ChartPoint is one step of a chart, such as a day.
type ChartPoint struct {
	Left, Width       float64 // the area that shows the tooltip
	BarLeft, BarWidth float64
	X, Y, Height      float64
	Known             bool
	Incomplete        bool // the step is only partly covered, or has few cases
	Tooltip           string
	URL               string // the report on the step; may be empty
}

// Segment joins two adjacent points.
type Segment struct{ From, To ChartPoint }

// Mark is a text at a position on an axis.
type Mark struct {
	At   float64
	Text string
}

// Plot holds the values that a Chart shows.
type Plot struct {
	Title, Description string
	Bars               bool
	HasClockTimes      bool // the label of a step names its start instead of the whole step
	Steps              []Step
	Ticks              []Mark // at least two values of the vertical axis, in ascending order
	Previous           *Mark  // the value of the previous period; may be nil
	Releases           []Mark // their positions are numbers of steps
}

// Step is one value of a chart or a sparkline.
type Step struct {
	Value         float64 // NaN if it is unknown
	Incomplete    bool
	Date, Tooltip string
}

// Chart converts the values to positions.
func (plot *Plot) Chart() *Chart {
	c := &Chart{Title: plot.Title, Description: plot.Description, Bars: plot.Bars}
	lowest := plot.Ticks[0].At
	highest := plot.Ticks[len(plot.Ticks)-1].At
	y := func(v float64) float64 {
		return roundToTenth(plotBottom - (plotBottom-plotTop)*(v-lowest)/(highest-lowest))
	}
	for _, tick := range plot.Ticks {
		c.Values = append(c.Values, Mark{y(tick.At), tick.Text})
	}
	if plot.Previous != nil {
		c.Previous = &Mark{y(plot.Previous.At), plot.Previous.Text}
	}

	width := (plotRight - plotLeft) / float64(len(plot.Steps))
	x := func(steps float64) float64 { return math.Round(100*(plotLeft+width*steps)) / 100 }
	labelEvery := (len(plot.Steps) + maxDateLabels - 1) / maxDateLabels
	for i, step := range plot.Steps {
		at := float64(i)
		p := ChartPoint{Left: x(at), Width: roundToTenth(width), BarLeft: x(at + 0.15), BarWidth: math.Round(70*width) / 100,
			X: x(at + 0.5), Known: !math.IsNaN(step.Value), Incomplete: step.Incomplete, Tooltip: step.Tooltip}
		if p.Known {
			p.Y = y(step.Value)
			p.Height = roundToTenth(plotBottom - p.Y)
		}
		if !c.Bars && p.Known && i > 0 && c.Steps[i-1].Known {
			c.Segments = append(c.Segments, Segment{c.Steps[i-1], p})
		}
		c.Steps = append(c.Steps, p)
		label := Mark{p.X, step.Date}
		if plot.HasClockTimes {
			label.At = p.Left
		}
		if i%labelEvery == 0 {
			c.Dates = append(c.Dates, label)
		}
	}
	for _, release := range plot.Releases {
		if !c.Bars { // A point includes the end of its step, so a mark to its right would put an effect before its cause.
			release.At = min(release.At, math.Floor(release.At)+0.5)
		}
		c.Releases = append(c.Releases, Mark{x(release.At), release.Text})
	}
	return c
}

// Sparkline is a small line without axes. Its path is in a box of 100 by 20 units.
type Sparkline struct{ Path, Tooltip string }

// NewSparkline draws at least two steps. The box shows the values in a range with the given center and height.
func NewSparkline(steps []Step, center, height float64) *Sparkline {
	var path strings.Builder
	var lines []string
	for i, step := range steps {
		lines = append(lines, step.Tooltip)
		if math.IsNaN(step.Value) {
			continue
		}
		x := 100 * i / (len(steps) - 1)
		y := roundToTenth(10 - 16*(step.Value-center)/height)
		if i > 0 && !math.IsNaN(steps[i-1].Value) {
			fmt.Fprintf(&path, "L%d %g", x, y)
		} else {
			fmt.Fprintf(&path, "M%d %gh0", x, y) // The empty line makes a single value visible as a dot.
		}
	}
	return &Sparkline{path.String(), strings.Join(lines, "\n")}
}

func roundToTenth(v float64) float64 { return math.Round(10*v) / 10 }
