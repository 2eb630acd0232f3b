package why

import (
	"cmp"
	"context"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/lookback"
	"github.com/bot-exporter/bot-exporter/exporter/input"
	"github.com/bot-exporter/bot-exporter/exporter/input/count"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// If --bot, --channel and --segment select less than rareShare of the budget, the why command reads again, with
// a budget that should yield enoughShare of the first budget.
const rareShare, enoughShare = 0.01, 0.04

// Scope selects the events to analyze.
type Scope struct {
	Span                  timetext.TimeRange // either end may be zero
	Bot, Channel, Segment string
	MaxEvents             uint64 // 0 chooses the budget automatically

	mayBeEncoded bool // see readDecoded
	limits       count.StreamOptions
	more         []*Question // further questions for the same pass
}

// casesRead is the result of readCases.
type casesRead struct {
	input.ReadResult
	cases    *Cases
	more     []*Cases        // for Scope.more
	set      *collectors.Set // has fed the cases
	coverage Coverage
}

// ReadBot reads the cases of a bot for each question in one pass over about in.Budget events. If the stream has more events, it reads
// a sample that suits a problem that began at the given time, and reports that.
func ReadBot(ctx context.Context, in *input.Events, questions []*Question, bot string, since time.Time,
	limits count.StreamOptions) (list []*Cases, isSample bool, _ error) {
	scope := Scope{Span: timetext.TimeRange{From: since}, Bot: bot, MaxEvents: in.Budget, limits: limits, more: questions[1:]}
	read, err := readCases(ctx, in, questions[0], scope)
	return append([]*Cases{read.cases}, read.more...), read.coverage.Partial, err
}

// readCases reads the events that a question needs.
func readCases(ctx context.Context, in *input.Events, q *Question, scope Scope) (casesRead, error) {
	request := lookback.Request{
		From: scope.Span.From, To: scope.Span.To, IdleTimeout: q.IdleTimeout(), Zone: in.Config.KPIs.Session.Location,
		Budget: cmp.Or(scope.MaxEvents, in.Budget),
	}
	for _, other := range scope.more {
		request.IdleTimeout = max(request.IdleTimeout, other.IdleTimeout())
	}
	read, err := readDecoded(ctx, in, q, scope, request)
	if err != nil {
		return read, err
	}
	isFiltered := scope.Bot+scope.Channel+scope.Segment != ""
	share := float64(read.cases.Matched) / float64(request.Budget)
	if scope.MaxEvents > 0 || !isFiltered || !read.coverage.Partial || share >= rareShare {
		return read, nil
	}
	// Only the matching chats are kept, so the larger budget costs time but little memory.
	request.Budget = uint64(min(float64(read.coverage.Extent.Messages), float64(request.Budget)*enoughShare/share))
	return readDecoded(ctx, in, q, scope, request)
}

// readSample reads as many events as the request allows.
func readSample(ctx context.Context, in *input.Events, q *Question, scope Scope, request lookback.Request) (casesRead, error) {
	sample, err := chooseSample(ctx, in, q, request)
	if err != nil {
		return casesRead{}, err
	}
	list, set := newSeveral(in.Config.KPIs, append([]*Question{q}, scope.more...)...)
	set.FactsOnly()
	for _, cases := range list {
		cases.Bot = scope.Bot
		cases.Channel = scope.Channel
		cases.Segment = scope.Segment
		cases.Periods = sample.Periods
		cases.Until = scope.Span.To
	}
	part := input.ReadOptions{StreamOptions: scope.limits, Extent: sample.Extent, UntilNow: true}
	part.Ranges = sample.Ranges
	part.Scope = in.ScopeOfChats(timetext.TimeRange{To: scope.Span.To}, 0) // the chats before --from are the baseline
	read, err := in.Read(ctx, set, part)
	if err != nil {
		return casesRead{}, err
	}
	in.CloseLastChats(set)
	known := in.KnownSenders()
	for _, cases := range list {
		if in.IsChatLog() {
			cases.Senders.IgnoreColumns()
		}
		cases.Senders.Add(known)
		cases.sendersExpired = read.Expired && known == nil
		if sample.Partial && known == nil { // A help desk may have stopped before the events that are read.
			cases.Senders = nil
		}
		cases.Finish()
	}
	return casesRead{ReadResult: read, cases: list[0], more: list[1:], set: set, coverage: sample}, nil
}

// chooseSample returns the part of the stream to read, which is empty if all events are to be read.
func chooseSample(ctx context.Context, in *input.Events, q *Question, r lookback.Request) (c Coverage, err error) {
	source, extent, disconnect := in.OpenLargeStream(ctx, r.Budget)
	c.Extent = extent
	if source == nil {
		return c, nil
	}
	defer disconnect()
	if q.Traffic { // The silence after the last message must be compared with the same hours of earlier days.
		extent.To = extent.Now
	}
	c.Sample, err = lookback.Choose(ctx, source, extent, r)
	if err == nil {
		c.HasFrom = !r.From.IsZero()
		c.Partial = len(c.Periods) > 1 || c.Periods[0].From.After(extent.From)
	}
	return c, err
}

// Coverage describes the part of a stream that the why command has analyzed.
type Coverage struct {
	lookback.Sample
	Partial bool // some events before --to were not read
	HasFrom bool // the user has said when the problem began
	Extent  stream.Extent
}
