package collectors

import (
	"fmt"
	"strconv"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// Traffic counts messages by weekday and hour. The local time is computed here because PromQL only
// supports UTC.
var Traffic = metric.Counter("bot_traffic_messages_total",
	"Number of chat messages, by weekday (1 is Monday) and hour in the configured time zone.",
	metric.EnumLabel[weekday]("weekday"), metric.EnumLabel[dayHour]("hour"))

// weekday is 1 (Monday) to 7 (Sunday), as in ISO 8601.
type weekday uint8

func (d weekday) String() string {
	if d < 1 || d > 7 {
		return ""
	}
	return strconv.Itoa(int(d))
}

// dayHour is an hour of the day plus 1, because enum label values must start at 1.
type dayHour uint8

func (h dayHour) String() string {
	if h < 1 || h > 24 {
		return ""
	}
	return fmt.Sprintf("%02d", h-1)
}

// KPIs of traffic, which show the busiest weekdays and hours.
var (
	MessagesByWeekday = Number("",
		"Number of messages sent on each day of the week, in the configured time zone.",
		All(Traffic)).groupBy("Messages by weekday", Traffic.Label("weekday")).formatWith(weekdayName)
	MessagesByHour = Number("",
		"Number of messages sent in each hour of the day, in the configured time zone.",
		All(Traffic)).groupBy("Messages by hour of the day", Traffic.Label("hour")).formatWith(hourName)
)

func weekdayName(value string) string {
	day, _ := strconv.Atoi(value) // cannot fail, because the label is an enum of numbers
	return time.Weekday(day % 7).String()
}

func hourName(value string) string { return value + ":00" }

// weekdayOrHourName formats a value of either label. Hours have two digits, and weekdays have one.
func weekdayOrHourName(value string) string {
	if len(value) == 1 {
		return weekdayName(value)
	}
	return hourName(value)
}

var trafficHeatmap = breakdown("Weekdays and hours", "",
	Dimension{"Weekday", Traffic.Label("weekday")}, Dimension{"Hour", Traffic.Label("hour")}).
	column("Messages", countOf(All(Traffic)).formatWith(weekdayOrHourName)).shownAs(WeekHeatmap)

func newTraffic(d deps) *Module {
	messages := metric.NewCounterVec2[weekday, dayHour](Traffic, d.pairs)
	local := localHourCache{zone: d.cfg.Session.Location, from: 1}
	return &Module{
		Name: "traffic", Title: "Traffic",
		families: []metric.Family{messages},
		kinds:    messageKinds,
		count: func(f *session.Fact) {
			if f.Kind.Sender() != 0 && !f.IsContinuation {
				day, hour := local.at(f.At)
				messages.Inc(f.Pair, day, hour)
			}
		},
		KPIs:       []KPI{MessagesByWeekday, MessagesByHour},
		Breakdowns: []Breakdown{trafficHeatmap},
		Headlines:  []KPI{MessagesByWeekday, MessagesByHour},
	}
}

// localHourCache caches the local weekday and hour for the most recently requested minute. A time
// zone lookup costs more than the rest of applying a message, and most messages fall in the same
// minute as the previous message. The cache is not saved in checkpoints.
type localHourCache struct {
	zone     *time.Location
	from, to int64
	day      weekday
	hour     dayHour
}

func (l *localHourCache) at(t int64) (weekday, dayHour) {
	if t < l.from || t >= l.to {
		local := time.Unix(0, t).In(l.zone)
		into := int64(local.Second())*int64(time.Second) + int64(local.Nanosecond())
		l.from = t - into
		l.to = t - into + int64(time.Minute)
		l.day = weekday((local.Weekday()+6)%7 + 1)
		l.hour = dayHour(local.Hour() + 1)
	}
	return l.day, l.hour
}
