package reportpage

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/incident"
	"github.com/bot-exporter/bot-exporter/exporter/report"
)

const (
	maxReportJobs    = 8 // in each lane, running or waiting
	maxCachedReports = 32
	maxCachedBytes   = 16 << 20
	reportTimeout    = 10 * time.Minute // for one calculation
	// pollGrace is how long a browser that received a progress page still counts as a client of the job.
	pollGrace = 5 * time.Second

	minCacheTime = 5 * time.Second
)

// Config configures a Reporter.
type Config struct {
	// Make calculates a report. It may call progress with the number of events read and their total.
	// Clients see an error only if it is a *Error. It returns an error that matches report.ErrNoData
	// if the source works but has no data for the selection.
	Make    func(ctx context.Context, o report.Options, progress func(done, all uint64)) (*report.Report, error)
	Zone    *time.Location
	Windows []time.Duration // rolling windows for unique users
	Log     *slog.Logger
	Why     report.WhyCommand   // may be nil
	Chats   report.ChatsCommand // may be nil

	Cause    func(incident.Subject) incident.Cause // returns the likely cause of an open incident; may be nil
	Releases incident.ReleaseFinder                // may be nil

	Downloads ChatDownloads // nil if they are disabled
}

// lane runs jobs one at a time.
type lane struct {
	turn   chan struct{} // holds a token while a job is running
	queued int           // number of running and waiting jobs; guarded by Reporter.mu
}

func newLane() *lane { return &lane{turn: make(chan struct{}, 1)} }

// Reporter calculates the reports for /report, one at a time. Identical requests share a calculation,
// and recent results are cached.
type Reporter struct {
	cfg     Config
	ctx     context.Context // canceled by Close
	stop    context.CancelFunc
	workers sync.WaitGroup

	reports, downloads *lane // separate, so that a download of chats never delays a report

	mu    sync.Mutex
	jobs  map[reportKey]*reportJob // the running and waiting jobs that new requests can join
	cache []*reportJob             // finished jobs, oldest first
}

// NewReporter returns a Reporter. The caller must close it.
func NewReporter(c Config) *Reporter {
	ctx, stop := context.WithCancel(context.Background())
	return &Reporter{cfg: c, ctx: ctx, stop: stop, reports: newLane(), downloads: newLane(), jobs: map[reportKey]*reportJob{}}
}

// Close cancels all calculations and waits until they have ended. Later requests are refused.
func (r *Reporter) Close() {
	r.mu.Lock()
	r.stop() // under the lock, so that no job starts during the wait
	r.mu.Unlock()
	r.workers.Wait()
}

// Reset drops the cached reports. Unfinished reports go only to the clients that already wait for them.
func (r *Reporter) Reset() {
	r.mu.Lock()
	defer r.mu.Unlock()
	clear(r.jobs)
	r.cache = nil
}

// reportKey identifies the requests that can share a report.
type reportKey struct {
	selection
	today string // the picker's links depend on the date
	// period is zero if it moves with the clock, as the last 24 hours do. Otherwise, no two requests for
	// such a period would share a report.
	period report.Period
	// approximate is set for a page whose exact period would need a replay of the stream. Downloads never share such a report.
	approximate bool
	hidesChats  bool // the client may not download chats, so its page must not link to them
}

func newReportKey(s selection, format string, now time.Time) (reportKey, error) {
	key := reportKey{selection: s, today: now.Format(time.DateOnly)}
	period, err := report.ParsePeriod(s.from, s.to, now, now.Location())
	if next, _ := report.ParsePeriod(s.from, s.to, now.Add(time.Second), now.Location()); next == period {
		key.period = period
	}
	key.approximate = format == "html" && period.Approximate() != period
	return key, err
}

// cacheTime returns how long a result stays in the cache, given how long its calculation took. Even a report on a past
// period can change, for example when its warning about an outage no longer applies.
func (r *reportResult) cacheTime(took time.Duration) time.Duration {
	if r.err != nil {
		return pollGrace // long enough for a browser that is between two progress pages
	}
	return max(minCacheTime, 4*took) // so that a page that is constantly reloaded cannot keep a CPU core busy
}

// reportJob is the calculation of one report.
type reportJob struct {
	key     reportKey
	cancel  context.CancelFunc
	clients int       // guarded by Reporter.mu
	expires time.Time // guarded by Reporter.mu

	started     atomic.Bool
	read, total atomic.Uint64 // progress in events

	done   chan struct{} // closed when result is set
	result reportResult
}

func (j *reportJob) describeProgress() string {
	const reloads = " This page reloads until the report is ready."
	read := j.read.Load()
	total := j.total.Load()
	switch {
	case !j.started.Load():
		return "The exporter is finishing other reports first." + reloads
	case total == 0:
		return "The exporter is fetching the data." + reloads
	default:
		return fmt.Sprintf("The exporter has read %d%% of the stored events.", 100*read/total) + reloads
	}
}

// join returns the job for a key, and starts the job if necessary. It returns nil if the queue is full.
// The caller must leave the job.
func (r *Reporter) join(key reportKey, e Engine) *reportJob {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.cache = slices.DeleteFunc(r.cache, func(j *reportJob) bool { return time.Now().After(j.expires) })
	j := r.jobs[key]
	if i := slices.IndexFunc(r.cache, func(j *reportJob) bool { return j.key == key }); i >= 0 {
		j = r.cache[i]
	}
	if j == nil {
		l := r.reports
		if key.isChats {
			l = r.downloads
		}
		if l.queued >= maxReportJobs || r.ctx.Err() != nil {
			return nil
		}
		ctx, cancel := context.WithCancel(r.ctx)
		j = &reportJob{key: key, cancel: cancel, done: make(chan struct{})}
		r.jobs[key] = j
		l.queued++
		r.workers.Go(func() { r.run(ctx, l, j, e) })
	}
	j.clients++
	return j
}

// leave removes a client from a job, and cancels the job if no client remains.
func (r *Reporter) leave(j *reportJob) {
	r.mu.Lock()
	defer r.mu.Unlock()
	j.clients--
	if j.clients > 0 {
		return
	}
	j.cancel()
	if r.jobs[j.key] == j {
		delete(r.jobs, j.key)
	}
}

// run waits for its turn, calculates the report and caches it.
func (r *Reporter) run(ctx context.Context, l *lane, j *reportJob, e Engine) {
	defer close(j.done)
	var took time.Duration
	select {
	case <-ctx.Done():
		j.result.err = errShuttingDown
	case l.turn <- struct{}{}:
		j.started.Store(true)
		start := time.Now()
		j.result = r.calculate(ctx, j, e)
		took = time.Since(start)
		<-l.turn
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	l.queued--
	if r.jobs[j.key] != j {
		return // The job was abandoned, or the cache was reset.
	}
	delete(r.jobs, j.key)
	if j.key.isChats {
		return // Chat IDs must not stay in memory.
	}
	j.expires = time.Now().Add(j.result.cacheTime(took))
	r.cache = append(r.cache, j)
	size := 0
	for _, cached := range r.cache {
		size += cached.result.size()
	}
	isOverfull := func() bool { return len(r.cache) > maxCachedReports || size > maxCachedBytes }
	for len(r.cache) > 1 && isOverfull() {
		size -= r.cache[0].result.size()
		r.cache = slices.Delete(r.cache, 0, 1)
	}
}

// errShuttingDown is the result of a canceled job. Only a shutdown cancels a job that still has clients.
var errShuttingDown = &Error{http.StatusServiceUnavailable, "The exporter is shutting down", "Try again after it has restarted."}
