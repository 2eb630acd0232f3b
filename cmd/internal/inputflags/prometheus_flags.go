package inputflags

import (
	"fmt"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/cmd/internal/httpclient"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/exporter/report/promsource"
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
