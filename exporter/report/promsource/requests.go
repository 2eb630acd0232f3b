package promsource

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	v1 "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"
)

// queryInstant runs an instant query at the given time. The callback supplies the PromQL text.
func (p *Source) queryInstant(ctx context.Context, write func() (string, error), at time.Time) (model.Vector, error) {
	text, err := write()
	if err != nil {
		return nil, err
	}
	value, warnings, _, err := p.API.Query(ctx, text, at)
	vector, _ := value.(model.Vector)
	// The JSON response may contain null samples.
	return slices.DeleteFunc(vector, func(s *model.Sample) bool { return s == nil }), checkResponse(warnings, err)
}

// queryRange evaluates a range query. For a single timestamp, it uses an instant query, which
// servers never realign.
func (p *Source) queryRange(ctx context.Context, text string, times v1.Range) (matrix model.Matrix, err error) {
	var value model.Value
	var warnings v1.Warnings
	if times.Start.Equal(times.End) {
		value, warnings, _, err = p.API.Query(ctx, text, times.Start)
	} else {
		value, warnings, _, err = p.API.QueryRange(ctx, text, times)
	}
	if err := checkResponse(warnings, err); err != nil {
		return nil, err
	}
	switch value := value.(type) {
	case model.Matrix:
		matrix = value
	case model.Vector:
		for _, s := range value {
			if s != nil {
				matrix = append(matrix, &model.SampleStream{Metric: s.Metric, Values: []model.SamplePair{{Timestamp: s.Timestamp, Value: s.Value}}})
			}
		}
	default:
		return nil, fmt.Errorf("unexpected response from Prometheus: expected a vector or a matrix, but got %v; check "+
			"whether a proxy is changing the response", value)
	}
	return slices.DeleteFunc(matrix, func(s *model.SampleStream) bool { return s == nil }), nil // the JSON response may contain null
}

// checkResponse returns an error with advice if a query failed, or if it returned warnings and may
// therefore be incomplete.
func checkResponse(warnings v1.Warnings, err error) error {
	if err == nil && len(warnings) > 0 {
		//nolint:staticcheck // Prometheus is a name.
		return fmt.Errorf("Prometheus returned warnings, so its results may be incomplete: %s", strings.Join(warnings, "; "))
	}
	if err == nil {
		return nil
	}
	e := (*v1.Error)(nil)
	switch {
	case !errors.As(err, &e) || e.Type == v1.ErrServer || e.Type == v1.ErrClient || e.Type == v1.ErrBadResponse:
		return fmt.Errorf("failed to query Prometheus: %w; check that --prometheus.url is the base URL, such as "+
			"http://prometheus:9090, and set any required credentials or certificates in --prometheus.config.file", err)
	case e.Type == v1.ErrBadData:
		//nolint:staticcheck // Prometheus is a name.
		return fmt.Errorf("Prometheus rejected the query: %w; check that --prometheus.selector is empty or contains label "+
			"matchers, such as job=\"bot-exporter\"", err)
	default:
		//nolint:staticcheck // Prometheus is a name.
		return fmt.Errorf("Prometheus failed to run the query: %w; try a shorter period", err)
	}
}
