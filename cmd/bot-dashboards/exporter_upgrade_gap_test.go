package main

import (
	"bytes"
	"io"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/snappy"
	writev2 "github.com/prometheus/client_golang/exp/api/remote/genproto/v2"
	"github.com/prometheus/common/model"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// newCountersProxy returns a remote write URL that forwards to a server only the counters that the old server lacks.
//
// The manual says to backfill three hours after an upgrade, because blocks never cover the last three hours. The test cannot wait, so it
// sends those hours through this proxy. A new counter starts at 0, so the blocks would have had the same values.
func newCountersProxy(t *testing.T, old, to promServer) string {
	t.Helper()
	known, _, _, err := old.api(t).LabelValues(t.Context(), model.MetricNameLabel, nil, time.Time{}, time.Time{})
	require.NoError(t, err)
	isNewCounter := func(name string) bool {
		accumulates := strings.HasSuffix(name, "_total") || name == "bot_feedback_ratings" // a gauge, because ratings can change
		return accumulates && !slices.Contains(known, model.LabelValue(name))
	}
	target, err := url.Parse(to.URL())
	require.NoError(t, err)
	proxy := httptest.NewServer(&httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		body, err := filterSeries(r.In.Body, isNewCounter)
		assert.NoError(t, err)
		r.SetURL(target)
		r.Out.Body = io.NopCloser(bytes.NewReader(body))
		r.Out.ContentLength = int64(len(body))
	}})
	t.Cleanup(proxy.Close)
	return proxy.URL + "/api/v1/write"
}

// filterSeries returns the body of a remote write request with only the metrics whose names pass the test.
func filterSeries(body io.Reader, keep func(name string) bool) ([]byte, error) {
	compressed, err := io.ReadAll(body)
	if err != nil {
		return nil, err
	}
	data, err := snappy.Decode(nil, compressed)
	if err != nil {
		return nil, err
	}
	var request writev2.Request
	if err := request.UnmarshalVT(data); err != nil {
		return nil, err
	}
	var kept []*writev2.TimeSeries
	for _, series := range request.Timeseries {
		labels, err := writev2.DesymbolizeLabels(series.LabelsRefs, request.Symbols, nil)
		if err != nil {
			return nil, err
		}
		name := labels[slices.Index(labels, model.MetricNameLabel)+1]
		if keep(name) {
			kept = append(kept, series)
		}
	}
	request.Timeseries = kept
	data, err = request.MarshalVT()
	return snappy.Encode(nil, data), err
}
