package input

import (
	"context"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/input/count"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes/tracesummary"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// ReportSource returns the events as a source for a report. Its warnings are those for the given period and the period that it is
// compared with. A file must be open.
func (in *Events) ReportSource(period report.Period, limits count.StreamOptions) *report.Events {
	o := ReadOptions{StreamOptions: limits, Scope: Scope{From: period.Previous(period.TimeRange).From, To: period.To}}
	reader := in
	var last ReadResult
	source := &report.Events{
		Config: in.Config.KPIs,
		Run: func(ctx context.Context, set *collectors.Set) (time.Time, error) {
			read, err := reader.Read(ctx, set, o)
			last = read
			reader = in.WithoutLog() // The report may read the events again, which must not repeat the warnings.
			return read.Until, err
		},
		Notes:  func() (about, warnings []string) { return nil, last.Warnings },
		Traces: func() []tracesummary.Report { return last.Traces },
	}
	if in.File == nil {
		source.Expired = func() bool { return last.Expired }
		source.List = func() *stream.Cursor { return last.list }
		source.KnownSenders = in.KnownSenders
		return source
	}
	source.FromFile = true
	source.SinglePass = !in.File.Repeatable()
	source.Finish = in.finishFile
	if in.File.Log != nil {
		s := &in.File.Log.Summary
		source.ChatLog = in.DescribeChatLog()
		source.Notes = func() (about, warnings []string) { return s.Lines(), s.Warnings }
	}
	return source
}

// finishFile closes the last chats of a file, and ends its last day if that day is over.
func (in *Events) finishFile(set *collectors.Set) {
	lastEvent := time.Unix(0, set.MessageClock()).In(in.Config.KPIs.Session.Location)
	in.CloseLastChats(set)
	if end := session.EndOfDay(lastEvent); end.Before(time.Now()) {
		set.AdvanceTo(end.UnixNano())
	}
}
