package receive

import (
	"log/slog"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestRejectionIsLoggedOnceWithItsReasonButWithoutRequestData(t *testing.T) {
	const private = "alice"
	r := newReceiver(t, Config{})
	for name, c := range map[string]struct {
		path, body string
		header     []string
		want       string
	}{
		"metrics": {"/" + private + "/web/v1/metrics", "", nil,
			`method=POST path=/*/*/v1/metrics status=404 reason=not_found err="OpenTelemetry metrics are not supported: set OTEL_METRICS`},
		"metrics over gRPC": {grpcMetricsMethod, "", []string{"Content-Type", grpcContentType},
			`path=` + grpcMetricsMethod + ` status=UNIMPLEMENTED reason=not_found err="OpenTelemetry metrics are not supported`},
		"metrics as events": {"/", `{"resourceMetrics": []}`, nil, `path=/ status=400 reason=malformed err="OpenTelemetry metrics are not`},
		"long path":         {strings.Repeat("/"+private, 100) + "?user=" + private, "", nil, `path=/*/*/*/*/*/*/*/* status=404`},
		"encoding": {"/v1/traces", "", []string{"Content-Encoding", "lz4"},
			`status=415 reason=malformed err="unsupported Content-Encoding \"lz4\"`},
		"cross-origin": {"/", customEvent, []string{"Origin", "https://" + private + ".example"},
			`status=403 reason=cross_origin err="cross-origin`},
		"invalid event": {"/", strings.Replace(customEvent, "bot.custom", private, 1), nil, `status=400 reason=unknown_type fields=`},
		"invalid JSON":  {"/", customEvent + `{"` + private + `": x}`, nil, `err="event 2: malformed: (see the response)"`},
		"invalid span": {"/v1/traces", `{"resourceSpans": [{"scopeSpans": [{"spans": [{"` + private + `": x}]}]}]}`, nil,
			`err="invalid OTLP request (expected protobuf, or JSON with Content-Type: application/json)"`},
	} {
		t.Run(name, func(t *testing.T) {
			var log strings.Builder
			r.Handler.(*Receiver).server.Log = slog.New(slog.NewTextHandler(&log, nil))
			before := r.metric("bot_exporter_receive_refused_total")
			for range 25 {
				r.post(c.path, c.body, c.header...)
			}
			require.Contains(t, log.String(), c.want)
			require.NotContains(t, log.String(), private)
			require.Equal(t, 1, strings.Count(log.String(), "\n"), log.String())
			require.Equal(t, before+25, r.metric("bot_exporter_receive_refused_total"))
		})
	}
}

func TestRepeatedRejectionIsLoggedAgainWithItsCount(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var text strings.Builder
		var rejections rejectionLog
		log := slog.New(slog.NewTextHandler(&text, nil))
		for range 16 {
			rejections.warn(log, "rejected", "reason", "x")
			time.Sleep(time.Minute)
		}
		require.Regexp(t, `^.* reason=x\n.* reason=x repeats=14\n$`, text.String())
	})
}

func TestRejectionLogRemembersALimitedNumberOfLines(t *testing.T) {
	var rejections rejectionLog
	now := time.Now()
	for i := range 2 * maxTrackedLines {
		_, ok := rejections.admit(strconv.Itoa(i), now)
		require.True(t, ok, "a new line is always logged")
	}
	require.Equal(t, maxTrackedLines, rejections.lines.Len())
	rejections.admit("new", now.Add(repeatInterval))
	require.Equal(t, 1, rejections.lines.Len(), "expired lines make room")
}

func TestOnlyWellKnownMethodsAndPathSegmentsAreLogged(t *testing.T) {
	for method := range strings.FieldsSeq("GET HEAD POST PUT PATCH DELETE OPTIONS") {
		require.Equal(t, method, safeMethod(method))
	}
	require.Equal(t, "*", safeMethod("SECRET"))
	require.Equal(t, "/*/*/v1/traces", safePath("/shop/secret/v1/traces"))
	require.Equal(t, "/v1/v2/v3/v4/v5/v6/v7/*", safePath("/v1/v2/v3/v4/v5/v6/v7/v8/v9"))
}
