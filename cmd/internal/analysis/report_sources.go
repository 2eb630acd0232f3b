package analysis

import (
	"context"
	"fmt"
	"slices"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/count"
	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/cmd/internal/httpclient"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/exporter"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/history"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// PrometheusFlags select the Prometheus server from which a report is calculated.
type PrometheusFlags struct{ URL, ConfigFile, Selector string }

// AddPrometheusFlags adds the --prometheus flags. The argument urlHelp is the help for --prometheus.url.
func AddPrometheusFlags(c cli.FlagSet, urlHelp string) *PrometheusFlags {
	f := &PrometheusFlags{}
	c.Flag("prometheus.url", urlHelp).PlaceHolder("URL").StringVar(&f.URL)
	c.Flag("prometheus.config.file", httpclient.ConfigHelp).PlaceHolder("FILE").StringVar(&f.ConfigFile)
	c.Flag("prometheus.selector", "Label matchers to add to every Prometheus query, such as "+
		"job=\"bot-exporter\". By default, the report adds up the metrics of all exporters in Prometheus.").
		PlaceHolder("MATCHERS").StringVar(&f.Selector)
	return f
}

// Source returns the source that the flags select. It does not contact the server.
func (f *PrometheusFlags) Source() (*report.Prometheus, error) {
	server, err := httpclient.Prometheus(f.URL, f.ConfigFile)
	if err != nil {
		return nil, err
	}
	var matchers []string
	if f.Selector != "" {
		matchers = append(matchers, f.Selector)
	}
	all := promql.Rules(matchers...)
	merged := all
	merged.Replicas = []string{"instance", "pod"}
	return &report.Prometheus{API: server, Writer: all, Merged: merged}, nil
}

// CheckSelector returns an error if --prometheus.selector is not a list of label matchers.
func (f *PrometheusFlags) CheckSelector() error {
	if _, err := promql.ParseMatchers(f.Selector); err != nil {
		return fmt.Errorf("invalid --prometheus.selector: %w", err)
	}
	return nil
}

// StreamSource returns the source that the report command uses for a stream, for use in another command.
// The source opens its own connection and consumer each time it is read, and it logs nothing.
func StreamSource(cfg config.Config, nats jetstream.Config, source jetstream.Options, o count.StreamOptions) *report.Events {
	in := &eventInput{cfg: cfg, nats: nats, source: source}
	return in.withoutLog().reportSource(readOptions{StreamOptions: o})
}

// StreamExtent describes a stream without reading its messages.
func StreamExtent(ctx context.Context, nats jetstream.Config, options jetstream.Options) (stream.Extent, error) {
	in := &eventInput{nats: nats, source: options}
	source, disconnect, err := in.withoutLog().connect(ctx)
	if err != nil {
		return stream.Extent{}, err
	}
	defer disconnect()
	return source.Extent(ctx)
}

// historySource returns the history of the exporter with the given data directory, if a report on the period should
// read it instead of the stream. Otherwise, it returns nil.
func (in *eventInput) historySource(ctx context.Context, storagePath string, period report.Period) *report.History {
	if storagePath == "" || in.file != nil {
		return nil
	}
	dir := cli.CheckpointDir(storagePath)
	stored, err := storage.LoadHistory(dir)
	if err != nil {
		in.log.Info("reading the stream instead of the exporter's history", "reason", err)
		return nil
	}
	source := &report.History{Files: stored.Files, Settings: in.cfg.KPIs.Session}
	source.OnDamage = func(l history.Label, err error) {
		in.log.Warn("failed to read report history", "path", storage.HistoryPath(dir, l), "err", err)
	}
	if !in.countsLike(stored.Checkpoint) {
		return nil
	}
	if period.Previous(period.TimeRange).From.UnixNano() < stored.MissedUntil {
		in.log.Info("reading the stream instead of the exporter's history", "reason", "the history has not been filled since the upgrade")
		return nil
	}
	isEnough := source.Suits(period) && source.Reaches(period.To)
	extent, err := StreamExtent(ctx, in.nats, in.source)
	if err != nil && isEnough { // an exporter with an embedded server has stopped
		return source
	}
	if err != nil || !extent.Created.Equal(stored.Checkpoint.Created) {
		return nil
	}
	// The newest checkpoint lacks the last seconds, so only expired events are a reason to use it for a period that ends now.
	if isEnough || source.HasDataBefore(extent.From, period) {
		return source
	}
	return nil
}

// countsLike reports whether the flags select the stream and the settings with which a checkpoint was written.
func (in *eventInput) countsLike(cp *exporter.Checkpoint) bool {
	sameSubjects := slices.Equal(slices.Sorted(slices.Values(cp.Subjects)), slices.Sorted(slices.Values(in.source.Subjects)))
	return cp.Stream == in.source.Stream && sameSubjects && in.cfg.ChangesFrom(in.cfg.WithFingerprint(cp.Fingerprint)) == ""
}
