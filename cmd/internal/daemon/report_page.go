package daemon

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"runtime"
	"runtime/metrics"
	"slices"
	"time"

	v1 "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis"
	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/count"
	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/web"
)

const (
	// maxReportMessages is the size of the largest stream that /report replays. A replay builds a second
	// copy of the state for each user. If every event has a new user, that copy needs 220 MB, which fits
	// next to the exporter's own copy in the Helm chart's default memory limit of 1 GiB.
	maxReportMessages = 2_000_000
	// maxReportHeapShare is the share of GOMEMLIMIT that the live heap may reach during a replay. It
	// protects an exporter whose own state leaves no room for a second copy.
	maxReportHeapShare = 0.7
	// backlogMessages is the number of unprocessed messages above which a replay slows down.
	backlogMessages = 1000

	reportAlternatives = "Start the exporter with --prometheus.url to calculate this page from Prometheus, or run the command " +
		"bot-exporter report, which has no such limit."
)

// reportFlags configure /report.
type reportFlags struct {
	enabled    bool
	prometheus *analysis.PrometheusFlags
}

func addReportFlags(c cli.FlagSet) *reportFlags {
	f := &reportFlags{}
	c.Flag("web.report", "Serve the KPI report at /report. Use --no-web.report to disable the page.").Default("true").BoolVar(&f.enabled)
	f.prometheus = analysis.AddPrometheusFlags(c, "URL of the Prometheus server from which /report reads the history, such as "+
		"http://prometheus:9090. By default, /report reads the events in the stream.")
	return f
}

// prometheusSource returns nil if the report is calculated from the stream. Unusable values cause only a
// warning, because they may come from environment variables that are meant for the report command.
func (f *reportFlags) prometheusSource(warn cli.WarnFunc) *report.Prometheus {
	if f.prometheus.URL == "" {
		return nil
	}
	source, err := f.prometheus.Source()
	if err = errors.Join(err, f.prometheus.CheckSelector()); err != nil {
		warn(fmt.Sprintf("/report reads the stream instead of Prometheus: %v", err))
		return nil
	}
	return source
}

// newReporter returns the calculator for /report, or nil if the page is disabled.
func (d *daemon) newReporter(engine *exporter.Engine) *web.Reporter {
	if !d.report.enabled {
		return nil
	}
	session := engine.ConfiguredSettings().KPIs.Session
	c := web.ReportConfig{Zone: session.Location, Windows: session.Windows, Log: d.log.Logger}
	c.Why = analysis.SuggestWhy(slices.Concat(d.webOptions.ConnectionFlags, d.webOptions.SettingFlags))
	if source := d.report.prometheusSource(d.log.WarnConfig); source != nil {
		c.Make = prometheusReports{source}.make
		return web.NewReporter(c)
	}
	// Copy only what identifies the server and the stream. The callbacks belong to the engine's connection
	// and consumer, and a report must never create the stream.
	s := &streamReports{
		engine: engine, nats: d.nats, maxMessages: maxReportMessages,
		source: jetstream.Options{API: d.source.API, Stream: d.source.Stream, Subjects: d.source.Subjects},
	}
	s.nats.Name, s.nats.Logger, s.nats.Observer = "bot-exporter /report", nil, jetstream.Observer{}
	c.Make = s.make
	return web.NewReporter(c)
}

// makeReport calculates a report. The source must set *failed if it cannot be read. Any other error means
// that the source lacks the data.
func makeReport(ctx context.Context, source report.Source, o report.Options, failed *bool) (*report.Report, error) {
	r, err := report.Make(ctx, source, o)
	if err != nil && !*failed {
		err = fmt.Errorf("%w: %w", web.ErrNoReportData, err)
	}
	return r, err
}

// streamReports calculates reports by replaying the stream.
type streamReports struct {
	engine      *exporter.Engine
	nats        jetstream.Config
	source      jetstream.Options
	maxMessages uint64
}

func (s *streamReports) make(ctx context.Context, o report.Options, progress func(done, all uint64)) (*report.Report, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	cfg, heap, resumed := s.engine.ConfiguredSettings(), newHeapGuard(), time.Now()
	source := analysis.StreamSource(cfg, s.nats, s.source, count.StreamOptions{
		// Releases are dated by their event time, so a late event can still belong to the period.
		Until:       o.Period.To.Add(cfg.KPIs.Session.MaxPast),
		MaxMessages: s.maxMessages,
		Progress: func(done, all uint64) {
			progress(done, all)
			if heap.exceeded() {
				cancel(&web.ReportError{Status: http.StatusUnprocessableEntity, Title: "Not enough memory",
					Text: "The report was stopped, because the exporter came close to its memory limit (GOMEMLIMIT). " + reportAlternatives})
			}
			s.yield(time.Since(resumed))
			resumed = time.Now()
		},
	})
	var failed bool
	run, notes := source.Run, source.Notes
	source.Run = func(ctx context.Context, set *collectors.Set) (time.Time, error) {
		end, err := run(ctx, set)
		failed = err != nil && !errors.Is(err, analysis.ErrNoValidEvents)
		return end, err
	}
	if cfg.Partition.Enabled() {
		source.Notes = func() (about, warnings []string) {
			about, warnings = notes()
			return about, append(warnings, fmt.Sprintf("This report covers only partition %s. For a report on all partitions, start the "+
				"exporter with --prometheus.url.", cfg.Partition))
		}
	}
	r, err := makeReport(ctx, source, o, &failed)
	if large := (*count.TooLargeError)(nil); errors.As(err, &large) {
		err = &web.ReportError{Status: http.StatusUnprocessableEntity, Title: "Too many events", Text: fmt.Sprintf(
			"The stream holds %s events, and this page reads at most %s. %s", report.FormatValue(collectors.UnitCount, float64(large.Messages)),
			report.FormatValue(collectors.UnitCount, float64(s.maxMessages)), reportAlternatives)}
	}
	return r, err
}

// yield lets counting and scrapes run between two batches of a replay. While the engine has a backlog, the
// replay also pauses for as long as it has worked.
func (s *streamReports) yield(worked time.Duration) {
	const maxPause = 100 * time.Millisecond
	if s.engine.Status().Pending > backlogMessages {
		time.Sleep(min(worked, maxPause))
	}
	runtime.Gosched()
}

// heapGuard detects that the live heap has come close to GOMEMLIMIT.
type heapGuard []metrics.Sample

func newHeapGuard() heapGuard {
	return heapGuard{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/gomemlimit:bytes"}}
}

func (g heapGuard) exceeded() bool {
	tooLarge := func() bool {
		metrics.Read(g)
		return float64(g[0].Value.Uint64()) > maxReportHeapShare*float64(g[1].Value.Uint64())
	}
	if !tooLarge() {
		return false
	}
	runtime.GC() // The last measurement may include the state of an earlier report.
	return tooLarge()
}

// prometheusReports calculates reports by querying Prometheus.
type prometheusReports struct{ source *report.Prometheus }

func (p prometheusReports) make(ctx context.Context, o report.Options, _ func(done, all uint64)) (*report.Report, error) {
	source, api := *p.source, &watchedAPI{API: p.source.API}
	source.API = api
	return makeReport(ctx, &source, o, &api.failed)
}

// watchedAPI records whether a request to Prometheus has failed or returned warnings.
type watchedAPI struct {
	v1.API
	failed bool
}

func (a *watchedAPI) Query(ctx context.Context, query string, at time.Time, o ...v1.Option) (model.Value, v1.Warnings, v1.Infos, error) {
	value, warnings, infos, err := a.API.Query(ctx, query, at, o...)
	a.failed = a.failed || err != nil || len(warnings) > 0
	return value, warnings, infos, err
}

func (a *watchedAPI) QueryRange(ctx context.Context, query string, r v1.Range, o ...v1.Option) (model.Value, v1.Warnings, v1.Infos, error) {
	value, warnings, infos, err := a.API.QueryRange(ctx, query, r, o...)
	a.failed = a.failed || err != nil || len(warnings) > 0
	return value, warnings, infos, err
}
