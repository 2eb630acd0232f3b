package expose

import (
	"iter"
	"slices"

	dto "github.com/prometheus/client_model/go"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// seriesPerPart is the number of series that a scrape converts at once. It keeps the memory of a scrape independent of the size of
// its families.
const seriesPerPart = 64

var metricTypes = map[metric.Type]dto.MetricType{
	metric.TypeCounter:   dto.MetricType_COUNTER,
	metric.TypeGauge:     dto.MetricType_GAUGE,
	metric.TypeHistogram: dto.MetricType_HISTOGRAM,
}

// converter converts the series of a snapshot to the data model of the client library. It reuses its messages for each part.
type converter struct {
	labelValues []string
	since       uint64 // see Options.Since
	messages    [seriesPerPart]seriesMessages
	metrics     [seriesPerPart]*dto.Metric
}

// seriesMessages holds the messages of one series.
type seriesMessages struct {
	metric    dto.Metric
	labels    []*dto.LabelPair
	value     float64
	start     timestamppb.Timestamp
	counter   dto.Counter
	gauge     dto.Gauge
	histogram histogramMessage
}

// parts yields the series of a family in order, in lists that are valid until the next iteration.
func (c *converter) parts(f *familyValues) iter.Seq[[]*dto.Metric] {
	return func(yield func([]*dto.Metric) bool) {
		for part := range slices.Chunk(f.order, seriesPerPart) {
			for i, series := range part {
				c.metrics[i] = c.convert(&c.messages[i], f, series)
			}
			if !yield(c.metrics[:len(part)]) {
				return
			}
		}
	}
}

// convert fills m with a series of the family.
func (c *converter) convert(m *seriesMessages, f *familyValues, series uint32) *dto.Metric {
	ids, origin := f.row(series)
	for len(m.labels) < len(ids) {
		m.labels = append(m.labels, new(dto.LabelPair))
	}
	for i, id := range ids {
		m.labels[i].Name = &f.names[i]
		m.labels[i].Value = &c.labelValues[id]
	}
	m.metric = dto.Metric{Label: m.labels[:len(ids)]}

	isNew := c.since > 0 && origin.copy >= c.since
	if f.def.Type == metric.TypeHistogram {
		var value metric.HistogramValue
		if !isNew {
			value = f.hist(series)
		}
		m.metric.Histogram = m.histogram.set(&value, f.def.Buckets)
		m.metric.Histogram.CreatedTimestamp = m.startTime(origin.start)
		return &m.metric
	}

	m.value = f.values[series]
	if isNew {
		m.value = 0
	}
	if f.def.Type == metric.TypeGauge {
		m.gauge.Value = &m.value
		m.metric.Gauge = &m.gauge
		return &m.metric
	}
	m.counter.Value = &m.value
	m.counter.CreatedTimestamp = m.startTime(origin.start)
	m.metric.Counter = &m.counter
	return &m.metric
}

// startTime converts a time in Unix nanoseconds. It returns nil if the time is unknown.
func (m *seriesMessages) startTime(nanos int64) *timestamppb.Timestamp {
	if nanos <= 0 {
		return nil
	}
	m.start.Seconds = nanos / 1e9
	m.start.Nanos = int32(nanos % 1e9)
	return &m.start
}
