package reportcmd

import (
	"context"
	"fmt"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/cmd/internal/httpclient"
	"github.com/bot-exporter/bot-exporter/cmd/internal/input"
	"github.com/bot-exporter/bot-exporter/cmd/internal/input/count"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/report/promsource"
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
func (f *PrometheusFlags) Source() (*promsource.Source, error) {
	server, err := httpclient.Prometheus(f.URL, f.ConfigFile)
	if err != nil {
		return nil, err
	}
	var matchers []string
	if f.Selector != "" {
		matchers = append(matchers, f.Selector)
	}
	all := promql.Rules(matchers...)
	merged := func(c promsource.Copies) promsource.QueryWriter { return all.Merging(promql.Copies(c)) }
	return &promsource.Source{API: server, Writer: all, Merged: merged}, nil
}

// CheckSelector returns an error if --prometheus.selector is not a list of label matchers.
func (f *PrometheusFlags) CheckSelector() error {
	if _, err := promql.ParseMatchers(f.Selector); err != nil {
		return fmt.Errorf("invalid --prometheus.selector: %w", err)
	}
	return nil
}

// StreamSource returns the source that the report command uses for a stream, for use in another command.
// The source opens its own connection and consumer each time it is read, and it logs nothing. Its warnings are those for
// a report of the given period.
func StreamSource(cfg config.Config, nats jetstream.Config, source jetstream.Options, period report.Period,
	o count.StreamOptions) *report.Events {
	in := &input.Events{Config: cfg, NATS: nats, Stream: source}
	return reportSource(in.WithoutLog(), input.ReadOptions{StreamOptions: o, Scope: scopeOf(period)})
}

// StreamExtent describes a stream without reading its messages.
func StreamExtent(ctx context.Context, nats jetstream.Config, options jetstream.Options) (stream.Extent, error) {
	in := &input.Events{NATS: nats, Stream: options}
	source, disconnect, err := in.WithoutLog().Connect(ctx)
	if err != nil {
		return stream.Extent{}, err
	}
	defer disconnect()
	return source.Extent(ctx)
}
