package jetstream

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

const (
	// originSilence is how long an upstream stream may send no heartbeat before it counts as
	// silent. Heartbeats normally arrive every few seconds.
	originSilence = 30 * time.Second
	maxOrigins    = 16 // maximum number of upstream streams queried per inspection
)

// origin holds the last known state of an upstream stream, from which the exporter's stream copies
// messages as a mirror or through its sources setting.
//
// The main risk is that the upstream stream is recreated, because its sequence numbers then start
// over. A mirror keeps waiting for the next sequence number of the old stream, and misses all new
// messages below that number. A stream with sources is not affected, because it starts over too (as
// of NATS 2.15).
type origin struct {
	config       *jetstream.StreamConfig // nil until a query succeeds
	created      time.Time
	recreated    bool // whether the upstream stream was recreated while this process was running
	silentChecks int  // consecutive inspections without a recent heartbeat
	unreachable  bool // whether a query timed out, usually because a permission is missing
}

// inspectOrigins adds the replication lag and warnings about upstream streams to the report. It
// does nothing unless the stream copies messages from other streams, as a mirror or through its
// sources setting.
func (s *Source) inspectOrigins(ctx context.Context, current *leaderInfo, at stream.Position, r *Report) {
	setting, list := "sources", current.Sources
	if current.Mirror != nil {
		setting, list = "mirror", []*jetstream.StreamSourceInfo{current.Mirror}
	}
	if len(list) == 0 {
		return
	}
	unqueried := 0
	for i, o := range list {
		r.OriginLag = max(r.OriginLag, o.Lag)
		problem, queried := "", false
		if i < maxOrigins {
			problem, queried = s.inspectOrigin(ctx, current, o, at)
		}
		if !queried {
			unqueried++
		}
		if problem != "" {
			r.Advice = append(r.Advice, stream.Advice{Setting: "origin", Reason: fmt.Sprintf("upstream stream %s: %s", o.Name, problem)})
		}
	}
	reason := "the stream is a mirror, so it misses any messages that the upstream stream deletes before they are copied; " +
		"the exporter counts them as lost when the next message arrives"
	switch {
	case setting == "sources":
		reason = fmt.Sprintf("the stream copies messages from other streams (%d in total); "+
			"if an upstream stream deletes messages before they are copied, the exporter cannot detect the loss", len(list))
	case isFilteredMirror(&current.Config):
		reason = "the stream is a filtered mirror, so the exporter cannot tell lost messages from messages that the filter excludes"
	}
	if unqueried > 0 {
		reason += fmt.Sprintf("; failed to check whether the upstream streams were recreated (%d not checked); "+
			"allow the NATS user to publish to $JS.API.STREAM.INFO for each upstream stream", unqueried)
	}
	r.Advice = append(r.Advice, stream.Advice{Setting: setting, Reason: reason})
}

func (s *Source) originConfig(name string) *jetstream.StreamConfig {
	if known := s.origins[name]; known != nil {
		return known.config
	}
	return nil
}

// inspectOrigin checks one upstream stream for problems, such as having been deleted or recreated.
// It returns a description of the problem, or "" if it finds none, and reports whether the upstream
// stream could be queried.
func (s *Source) inspectOrigin(ctx context.Context, current *leaderInfo, info *jetstream.StreamSourceInfo,
	at stream.Position) (problem string, queried bool) {
	known := s.origins[info.Name]
	if known == nil {
		known = &origin{}
		s.origins[info.Name] = known
	}
	if info.Active < 0 || info.Active > originSilence {
		known.silentChecks++
	} else {
		known.silentChecks = 0
	}
	var upstream *jetstream.StreamInfo
	var err error
	if info.External == nil && !known.unreachable { // an upstream stream in another account or domain is not queried
		ctx, cancel := context.WithTimeout(ctx, s.timing.origin)
		defer cancel()
		var handle jetstream.Stream
		if handle, err = s.js.Stream(ctx, info.Name); err == nil {
			upstream = handle.CachedInfo()
		}
		known.unreachable = errors.Is(err, context.DeadlineExceeded) && ctx.Err() != nil
	}
	queried = upstream != nil || errors.Is(err, jetstream.ErrStreamNotFound)
	if upstream != nil {
		known.recreated = known.recreated || !known.created.IsZero() && !known.created.Equal(upstream.Created)
		known.created, known.config = upstream.Created, &upstream.Config
	}
	switch {
	case errors.Is(err, jetstream.ErrStreamNotFound):
		problem = "it no longer exists"
	case upstream != nil && current.Mirror != nil &&
		(known.recreated && current.Created.Before(upstream.Created) || predatesOrigin(current, upstream, at)):
		problem = "it was recreated, so the mirror skips its messages up to the last sequence number copied from the old stream; " +
			"recreate the mirror too"
	case upstream != nil && current.Mirror != nil && upstream.State.LastSeq < current.State.LastSeq:
		problem = "it has lost its newest messages, so the mirror skips new messages that reuse their sequence numbers"
	case info.Error != nil:
		problem = info.Error.Error()
	case known.silentChecks > 1:
		problem = "it is not responding"
	}
	return problem, queried
}

// predatesOrigin reports whether a mirror's upstream stream must have been recreated. A mirror
// keeps the original timestamp of each message that it copies, and a stream cannot have stored a
// message before it was created. So a message that is older than the current upstream stream came
// from an earlier stream of the same name. The function checks the mirror's first message and the
// last message that the exporter counted.
func predatesOrigin(current *leaderInfo, upstream *jetstream.StreamInfo, at stream.Position) bool {
	first := current.State.FirstTime
	return current.State.Msgs > 0 && first.Before(upstream.Created) || at.Seq > 0 && time.Unix(0, at.Time).Before(upstream.Created)
}
