package jetstream

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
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
// messages below that number. A stream with sources can do the same. NATS 2.15 restarts the source,
// but with opt_start_time, it skips the messages that are older than the newest copy from any source.
type origin struct {
	config       *jetstream.StreamConfig // nil until a query succeeds
	created      time.Time
	recreated    bool   // whether the upstream stream is known to have been recreated
	problem      string // finding of the last query that was answered; empty if there is none
	silentChecks int    // consecutive inspections without a recent heartbeat
	denied       bool   // whether the server reported that the query is not permitted
	reconnects   uint64 // the connection's reconnect count at the last query
}

// These errors say why an upstream stream was not checked. They complete a sentence in the advice.
var (
	errOriginDenied = errors.New("allow the NATS user to publish to $JS.API.STREAM.INFO for each upstream stream, " +
		"and restart the exporter")
	errOriginNoAnswer = errors.New("NATS did not answer in time, so the exporter will try again")
	errOriginExternal = errors.New("the exporter cannot check a stream in another account or JetStream domain")
	errTooManyOrigins = fmt.Errorf("the exporter checks at most %d upstream streams", maxOrigins)
)

// inspectOrigins adds the replication lag and warnings about upstream streams to the report. It
// does nothing unless the stream copies messages from other streams, as a mirror or through its
// sources setting.
func (s *Source) inspectOrigins(ctx context.Context, current *leaderInfo, at stream.Position, r *Report) {
	setting := "sources"
	list := current.Sources
	if current.Mirror != nil {
		setting = "mirror"
		list = []*jetstream.StreamSourceInfo{current.Mirror}
	}
	if len(list) == 0 {
		return
	}
	unchecked := 0
	var causes []string
	for i, o := range list {
		r.OriginLag = max(r.OriginLag, o.Lag)
		problem := ""
		err := errTooManyOrigins
		if i < maxOrigins {
			problem, err = s.inspectOrigin(ctx, current, o, at)
		}
		if err != nil {
			unchecked++
			if !slices.Contains(causes, err.Error()) {
				causes = append(causes, err.Error())
			}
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
	if unchecked > 0 {
		reason += fmt.Sprintf("; failed to check whether the upstream streams were recreated (%d not checked); %s",
			unchecked, strings.Join(causes, "; "))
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
// It returns a description of the problem, or "" if it finds none. The error says why the upstream
// stream could not be queried. The finding of the previous query then still applies.
func (s *Source) inspectOrigin(ctx context.Context, current *leaderInfo, info *jetstream.StreamSourceInfo,
	at stream.Position) (problem string, err error) {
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
	upstream, err := s.queryOrigin(ctx, known, info)
	firstAnswer := upstream != nil && known.created.IsZero()
	if firstAnswer && current.Mirror == nil && current.Created.Before(upstream.Created) {
		// The upstream stream may have been recreated before this process started.
		known.recreated, err = s.hasCopyOlderThan(ctx, upstream)
	}
	if err == nil {
		known.update(current, upstream, at)
	}
	switch {
	case known.problem != "":
		problem = known.problem
	case info.Error != nil:
		problem = info.Error.Error()
	case known.silentChecks > 1:
		problem = "it is not responding"
	}
	return problem, err
}

// queryOrigin returns information about an upstream stream, or nil if that stream does not exist.
func (s *Source) queryOrigin(ctx context.Context, known *origin, info *jetstream.StreamSourceInfo) (*jetstream.StreamInfo, error) {
	if info.External != nil {
		return nil, errOriginExternal
	}
	// The server logs every forbidden request, so such a request is sent only once per connection.
	reconnects := s.nc.Stats().Reconnects
	if known.denied && known.reconnects == reconnects {
		return nil, errOriginDenied
	}
	known.denied = false
	known.reconnects = reconnects

	ctx, cancel := context.WithTimeout(ctx, s.timing.origin)
	defer cancel()
	before := s.nc.LastError()
	handle, err := s.js.Stream(ctx, info.Name)
	switch {
	case err == nil:
		return handle.CachedInfo(), nil
	case errors.Is(err, jetstream.ErrStreamNotFound):
		return nil, nil
	case newViolation(s.nc, before, "STREAM.INFO."+info.Name) != nil:
		known.denied = true
		return nil, errOriginDenied
	}
	return nil, errOriginNoAnswer
}

// hasCopyOlderThan reports whether the stream's sources copied a message from an earlier stream with
// the same name as upstream. Creation times alone cannot tell, because a new stream may have been
// added to the sources later. The function checks the first message on each of upstream's subjects.
func (s *Source) hasCopyOlderThan(ctx context.Context, upstream *jetstream.StreamInfo) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, s.timing.origin)
	defer cancel()
	handle, err := s.js.Stream(ctx, s.opts.Stream)
	if err != nil {
		return false, errOriginNoAnswer
	}
	for _, subject := range upstream.Config.Subjects {
		first, err := handle.GetMsg(ctx, 1, jetstream.WithGetMsgSubject(subject))
		if errors.Is(err, jetstream.ErrMsgNotFound) {
			continue
		}
		if err != nil {
			return false, errOriginNoAnswer
		}
		copiedFrom, _, _ := strings.Cut(first.Header.Get("Nats-Stream-Source"), " ")
		if copiedFrom == upstream.Config.Name && first.Time.Before(upstream.Created) {
			return true, nil
		}
	}
	return false, nil
}

// update records the answer to a query, which is nil if the upstream stream does not exist.
func (o *origin) update(current *leaderInfo, upstream *jetstream.StreamInfo, at stream.Position) {
	if upstream == nil {
		o.problem = "it no longer exists"
		return
	}
	if !o.created.IsZero() && !o.created.Equal(upstream.Created) {
		o.recreated = true
	}
	o.created = upstream.Created
	o.config = &upstream.Config
	o.problem = ""
	recreatedAfterCopy := o.recreated && current.Created.Before(upstream.Created)
	if current.Mirror == nil {
		if recreatedAfterCopy {
			o.problem = "it was recreated, so NATS may skip its messages; recreate the stream that copies it, " +
				"with the current time as every source's opt_start_time, and restart the exporter once with --on-stream-mismatch=rebase"
		}
		return
	}
	switch {
	case recreatedAfterCopy || predatesOrigin(current, upstream, at):
		o.problem = "it was recreated, so the mirror skips its messages up to the last sequence number copied from the old stream; " +
			"recreate the mirror too"
	case upstream.State.LastSeq < current.State.LastSeq:
		o.problem = "it has lost its newest messages, so the mirror skips new messages that reuse their sequence numbers"
	}
}

// predatesOrigin reports whether a mirror's upstream stream must have been recreated. A mirror
// keeps the original timestamp of each message that it copies, and a stream cannot have stored a
// message before it was created. So a message that is older than the current upstream stream came
// from an earlier stream of the same name. The function checks the mirror's first message and the
// last message that the exporter counted.
func predatesOrigin(current *leaderInfo, upstream *jetstream.StreamInfo, at stream.Position) bool {
	firstIsOlder := current.State.Msgs > 0 && current.State.FirstTime.Before(upstream.Created)
	countedIsOlder := at.Seq > 0 && time.Unix(0, at.Time).Before(upstream.Created)
	return firstIsOlder || countedIsOlder
}
