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
	// skipWarning is how long skipped messages are reported after copying has resumed. Nothing can
	// recover them, so the warning only needs to last long enough for an alert.
	skipWarning = time.Hour
)

// origin holds the last known state of an upstream stream, from which the exporter's stream copies
// messages as a mirror or through its sources setting.
//
// The main risk is that the upstream stream is recreated, because its sequence numbers then start
// over. A mirror keeps waiting for the next sequence number of the old stream, and misses all new
// messages below that number. A stream with sources can do the same. NATS 2.15 restarts the source,
// but with opt_start_time, it skips the messages that are older than the newest copy from any source.
// A stream that is restored from a backup has a new creation time too, but keeps its sequence numbers.
type origin struct {
	config       *jetstream.StreamConfig // nil until a query succeeds
	created      time.Time
	recreated    bool   // whether the upstream stream was recreated while this process was running
	restored     bool   // whether the upstream stream has had messages from before its creation
	copies       copies // only for a stream with sources
	problem      string // finding of the last query that was answered; empty if there is none
	silentChecks int    // consecutive inspections without a recent heartbeat
	denied       bool   // whether the server reported that the query is not permitted
	reconnects   uint64 // the connection's reconnect count at the last query
}

// copies describes a source's copies around the time at which its upstream stream was created.
type copies struct {
	lastOld, firstNew uint64    // upstream sequence numbers of the copies before and after that time; 0 if there is none
	resumed           time.Time // when firstNew was copied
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
	switch {
	case upstream == nil:
		problem = "it no longer exists"
	case current.Mirror != nil:
		known.update(upstream)
		problem = known.mirrorProblem(current, upstream, at)
	default:
		known.update(upstream)
		problem, err = s.inspectCopies(ctx, current, info, upstream)
	}
	if err == nil {
		known.problem = problem
	}
	switch {
	case known.problem != "":
		return known.problem, err
	case info.Error != nil:
		return info.Error.Error(), err
	case known.silentChecks > 1:
		return "it is not responding", err
	}
	return "", err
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

// inspectCopies describes the messages that a source has skipped since its upstream stream was created, or returns "".
func (s *Source) inspectCopies(ctx context.Context, current *leaderInfo, info *jetstream.StreamSourceInfo,
	upstream *jetstream.StreamInfo) (problem string, err error) {
	if !current.Created.Before(upstream.Created) || upstream.State.LastTime.Before(upstream.Created) {
		return "", nil // the upstream stream is the original, or has no new messages
	}
	source := &jetstream.StreamSource{Name: info.Name, FilterSubject: info.FilterSubject, SubjectTransforms: info.SubjectTransforms}
	config := jetstream.StreamConfig{Sources: []*jetstream.StreamSource{source}, SubjectTransform: current.Config.SubjectTransform}
	subjects := possibleSubjects(&config, s.originConfig)
	known := s.origins[info.Name]
	if known.copies.firstNew == 0 {
		if known.copies, err = s.findCopies(ctx, current, upstream, subjects); err != nil {
			return "", err
		}
	}
	found := known.copies
	if found.firstNew == 0 && (found.lastOld != 0 || known.recreated) {
		return "it was recreated, and NATS has not copied its new messages; if this lasts, recreate the stream that copies it, " +
			"with the current time as every source's opt_start_time, and restart the exporter once with --on-stream-mismatch=rebase", nil
	}
	next := upstream.State.FirstSeq
	if known.restored {
		next = found.lastOld + 1
	}
	isUnfiltered := coversAll(subjects, StoredSubjects(&upstream.Config))
	isRecent := time.Since(found.resumed) < skipWarning
	if found.lastOld != 0 && found.firstNew > next && isUnfiltered && isRecent {
		return fmt.Sprintf("it was recreated, and NATS skipped its messages %d to %d before it resumed copying", next, found.firstNew-1), nil
	}
	return "", nil
}

// findCopies bisects the stream on each subject for the copies that are closest to the creation of upstream.
func (s *Source) findCopies(ctx context.Context, current *leaderInfo, upstream *jetstream.StreamInfo, subjects []string) (copies, error) {
	ctx, cancel := context.WithTimeout(ctx, s.timing.request)
	defer cancel()
	handle, err := s.js.Stream(ctx, s.opts.Stream)
	if err != nil {
		return copies{}, errOriginNoAnswer
	}
	handle.CachedInfo().Config.AllowDirect = false // makes GetMsg ask the leader, because the NATS user may lack DIRECT.GET
	var found copies
	for _, subject := range subjects {
		for low, high := uint64(1), current.State.LastSeq+1; low <= high; {
			middle := low + (high-low)/2
			m, err := handle.GetMsg(ctx, middle, jetstream.WithGetMsgSubject(subject))
			switch {
			case errors.Is(err, jetstream.ErrMsgNotFound):
				high = middle - 1
			case err != nil:
				return copies{}, errOriginNoAnswer
			case m.Time.Before(upstream.Created):
				low = m.Sequence + 1
				found.add(m, upstream)
			default:
				high = middle - 1
				found.add(m, upstream)
			}
		}
	}
	return found, nil
}

// add records a message if it was copied from a stream with the name of upstream.
func (c *copies) add(m *jetstream.RawStreamMsg, upstream *jetstream.StreamInfo) {
	var name string
	var seq uint64
	_, err := fmt.Sscan(m.Header.Get("Nats-Stream-Source"), &name, &seq)
	switch {
	case err != nil || name != upstream.Config.Name:
	case m.Time.Before(upstream.Created):
		c.lastOld = max(c.lastOld, seq)
	case c.firstNew == 0 || seq < c.firstNew:
		c.firstNew = seq
		c.resumed = m.Time
	}
}

// update records the answer to a query.
func (o *origin) update(upstream *jetstream.StreamInfo) {
	if !o.created.IsZero() && !o.created.Equal(upstream.Created) {
		o.recreated = true
		o.restored = false
		o.copies = copies{}
	}
	if upstream.State.Msgs > 0 && upstream.State.FirstTime.Before(upstream.Created) {
		o.restored = true
	}
	o.created = upstream.Created
	o.config = &upstream.Config
}

// mirrorProblem describes why a mirror skips messages of the upstream stream, or returns "".
func (o *origin) mirrorProblem(current *leaderInfo, upstream *jetstream.StreamInfo, at stream.Position) string {
	recreatedAfterCopy := o.recreated && current.Created.Before(upstream.Created)
	startsOver := recreatedAfterCopy || predatesOrigin(current, upstream, at)
	switch {
	case startsOver && !o.restored:
		return "it was recreated, so the mirror skips its messages up to the last sequence number copied from the old stream; " +
			"recreate the mirror too"
	case upstream.State.LastSeq < current.State.LastSeq:
		return "it has lost its newest messages, so the mirror skips new messages that reuse their sequence numbers"
	}
	return ""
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
