package reportpage

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/report/htmlpage"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/enginetest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/web"
	"github.com/bot-exporter/bot-exporter/exporter/web/statuspage"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func idleEngine(t *testing.T) *engine.Engine {
	t.Helper()
	e, err := engine.New(config.Defaults(), enginetest.Store{}, slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	return e
}

// engineWithSet serves a KPI state that a test can change.
type engineWithSet struct {
	*engine.Engine
	set *collectors.Set
}

func (e engineWithSet) Read(f func(*collectors.Set)) engine.Status {
	f(e.set)
	return e.Status()
}

// reportServer serves /report in a synctest bubble, in which the time starts on Saturday, 1 January 2000.
type reportServer struct {
	http.Handler
	reporter *Reporter
	log      proctest.Output

	firstEvent  time.Time     // time of the first event
	moreSenders []report.Pair // each sends another event at that time
	takes       time.Duration // duration of each calculation
	fail        func() error  // if set, replaces the result of each calculation

	started, running, canceled atomic.Int32
}

// inReportBubble runs a test against a reportServer whose calculations take one second.
func inReportBubble(t *testing.T, test func(*testing.T, *reportServer)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(12 * time.Hour)
		s := &reportServer{firstEvent: time.Now().AddDate(0, -2, 0), takes: time.Second}
		log := slog.New(slog.NewTextHandler(&s.log, nil))
		s.reporter = NewReporter(Config{Zone: time.UTC, Log: log,
			Make: func(ctx context.Context, o report.Options, progress func(done, all uint64)) (*report.Report, error) {
				s.started.Add(1)
				if s.running.Add(1) > 1 {
					t.Error("two reports were calculated at the same time")
				}
				defer s.running.Add(-1)
				progress(1, 4)
				return s.make(ctx, o)
			}})
		defer s.reporter.Close()
		e := idleEngine(t)
		s.Handler = web.Handler(e, web.Options{Log: log, Report: s.reporter.Handler(e), StatusPage: &statuspage.Page{}})
		test(t, s)
	})
}

func (s *reportServer) make(ctx context.Context, o report.Options) (*report.Report, error) {
	select {
	case <-ctx.Done():
		s.canceled.Add(1)
		return nil, ctx.Err()
	case <-time.After(s.takes):
	}
	if s.fail != nil {
		return nil, s.fail()
	}
	replay := func(_ context.Context, set *collectors.Set) (time.Time, error) {
		e := event.Event{Kind: event.MessageUser, ID: "1", Bot: `a/"b"`, Channel: "web", Chat: "c", User: "u"}
		set.Apply(s.firstEvent.UnixNano(), &e, nil)
		for _, p := range s.moreSenders {
			e.ID += "+"
			e.Bot = p.Bot
			e.Channel = p.Channel
			set.Apply(s.firstEvent.UnixNano(), &e, nil)
		}
		return time.Now(), nil
	}
	return report.Make(ctx, &report.Events{Config: collectors.Defaults(), Run: replay}, o)
}

func (s *reportServer) request(ctx context.Context, query, accept string) *httptest.ResponseRecorder {
	r, w := httptest.NewRequestWithContext(ctx, http.MethodGet, "/report", http.NoBody), httptest.NewRecorder()
	r.URL.RawQuery = query
	r.Header.Set("Accept", accept)
	s.ServeHTTP(w, r)
	return w
}

func (s *reportServer) get(query string) *httptest.ResponseRecorder {
	return s.request(context.Background(), query, "*/*")
}

// start sends a request in the background, and waits until the request has been queued or answered.
func (s *reportServer) start(ctx context.Context, query string) <-chan *httptest.ResponseRecorder {
	response := make(chan *httptest.ResponseRecorder, 1)
	go func() { response <- s.request(ctx, query, "*/*") }()
	synctest.Wait()
	return response
}

func TestReportFormatsShareOneCalculation(t *testing.T) {
	inReportBubble(t, func(t *testing.T, s *reportServer) {
		responses := map[string]<-chan *httptest.ResponseRecorder{}
		for format := range contentTypes {
			responses[format] = s.start(t.Context(), "bot="+url.QueryEscape(`a/"b"`)+"&format="+format)
		}
		for format, response := range responses {
			w, disposition := <-response, "attachment; filename=bot-report_1999-12-20_1999-12-26_a-b."+format
			if format == "html" {
				disposition = ""
			}
			require.Equal(t, http.StatusOK, w.Code, w.Body.String())
			require.Equal(t, contentTypes[format], w.Header().Get("Content-Type"))
			require.Equal(t, disposition, w.Header().Get("Content-Disposition"))
			require.Equal(t, "no-store", w.Header().Get("Cache-Control"))
			require.Equal(t, htmlpage.ContentSecurityPolicy, w.Header().Get("Content-Security-Policy"))
		}
		require.EqualValues(t, 1, s.started.Load())
	})
}

func TestReportIsCachedOnlyBriefly(t *testing.T) {
	for _, query := range []string{"", "from=1999-12&to=1999-12", "from=7d", "from=today&to=11:59"} {
		t.Run(query, func(t *testing.T) {
			inReportBubble(t, func(t *testing.T, s *reportServer) {
				require.Equal(t, http.StatusOK, s.get(query).Code)
				time.Sleep(minCacheTime - time.Second)
				s.get(query)
				require.EqualValues(t, 1, s.started.Load(), "the result must still be cached")
				time.Sleep(2 * time.Second)
				s.get(query)
				require.EqualValues(t, 2, s.started.Load(), "the result must have expired")
				s.reporter.Reset()
				s.get(query)
				require.EqualValues(t, 3, s.started.Load(), "a reload must drop the result")
			})
		})
	}
}

func TestCachedReportDoesNotOutliveTheMeaningOfItsPeriod(t *testing.T) {
	inReportBubble(t, func(t *testing.T, s *reportServer) {
		const query = "from=yesterday&to=yesterday&format=csv"
		time.Sleep(12*time.Hour - time.Minute)
		require.Contains(t, s.get(query).Header().Get("Content-Disposition"), "1999-12-31")
		time.Sleep(time.Minute)
		require.Contains(t, s.get(query).Header().Get("Content-Disposition"), "2000-01-01")
	})
}

func TestReportCacheIsBounded(t *testing.T) {
	inReportBubble(t, func(t *testing.T, s *reportServer) {
		query := func(i int) string { return fmt.Sprintf("from=1999-12-01T00:%02d:00Z&to=1999-12-01", i) }
		for i := range maxCachedReports + 1 {
			require.Equal(t, http.StatusOK, s.get(query(i)).Code)
		}
		s.get(query(maxCachedReports))
		require.EqualValues(t, maxCachedReports+1, s.started.Load(), "the newest result must be cached")
		s.get(query(0))
		require.EqualValues(t, maxCachedReports+2, s.started.Load(), "the oldest result must have been evicted")
	})
}

func TestReportQueueIsBounded(t *testing.T) {
	inReportBubble(t, func(t *testing.T, s *reportServer) {
		var responses []<-chan *httptest.ResponseRecorder
		for i := range maxReportJobs {
			responses = append(responses, s.start(t.Context(), fmt.Sprintf("from=%dd", i+1)))
		}
		start, refused := time.Now(), s.get("from=30d")
		require.Equal(t, http.StatusServiceUnavailable, refused.Code)
		require.Equal(t, busyRetryAfter, refused.Header().Get("Retry-After"))
		require.Zero(t, time.Since(start), "the refusal must not wait")
		for _, response := range append(responses, s.start(t.Context(), "from=3d")) { // A queued report can still be joined.
			require.Equal(t, http.StatusOK, (<-response).Code)
		}
		require.EqualValues(t, maxReportJobs, s.started.Load())
	})
}

func TestReportStopsWhenItsLastClientLeaves(t *testing.T) {
	inReportBubble(t, func(t *testing.T, s *reportServer) {
		join := func(query string) (leave func()) {
			ctx, cancel := context.WithCancel(t.Context())
			s.start(ctx, query)
			return func() { cancel(); synctest.Wait() }
		}
		first, second, queued := join(""), join(""), join("from=7d")
		queued()
		first()
		require.Zero(t, s.canceled.Load(), "one client is still waiting")
		second()
		require.EqualValues(t, 1, s.canceled.Load())
		require.EqualValues(t, 1, s.started.Load(), "the abandoned report in the queue must not start")
		require.Equal(t, http.StatusOK, s.get("").Code, "the cancellation must not be cached")
		require.NotContains(t, s.log.String(), "ERROR")
	})
}

func TestBrowserSeesTheProgressOfALongReport(t *testing.T) {
	inReportBubble(t, func(t *testing.T, s *reportServer) {
		s.takes = time.Minute
		browse := func(query string) *httptest.ResponseRecorder {
			return s.request(t.Context(), query, "text/html,*/*;q=0.8")
		}
		w := browse("from=7d")
		require.Equal(t, http.StatusAccepted, w.Code)
		for ; w.Code == http.StatusAccepted; w = browse("from=7d") {
			require.Equal(t, "0", w.Header().Get("Refresh"))
			require.Contains(t, w.Body.String(), "has read 25%")
			time.Sleep(time.Second)
		}
		require.Equal(t, http.StatusOK, w.Code)
		require.EqualValues(t, 1, s.started.Load())
		require.Equal(t, http.StatusOK, browse("from=6d&format=csv").Code, "a download must wait instead")

		browse("from=5d")
		time.Sleep(pollGrace + time.Second)
		require.EqualValues(t, 1, s.canceled.Load(), "the calculation must stop once the browser no longer reloads the page")
	})
}

func TestLongReportOutlastsTheServerTimeouts(t *testing.T) {
	inReportBubble(t, func(t *testing.T, s *reportServer) {
		s.takes = 3 * web.WriteTimeout
		server, pipes := web.NewServer(s, slog.New(slog.DiscardHandler)), make(proctest.Pipes)
		go func() { _ = server.Serve(pipes) }()
		defer server.Close()
		client := http.Client{Transport: &http.Transport{DialContext: func(context.Context, string, string) (net.Conn, error) {
			ours, theirs := net.Pipe()
			pipes <- theirs
			return ours, nil
		}}}
		response, err := client.Get("http://exporter/report?format=csv")
		require.NoError(t, err)
		defer response.Body.Close()
		body, err := io.ReadAll(response.Body)
		require.NoError(t, err)
		require.True(t, response.Uncompressed, "the response must have been compressed")
		require.Contains(t, string(body), "module,kpi")
	})
}

func TestFailedReportRevealsNoDetails(t *testing.T) {
	for name, fail := range map[string]func() error{
		"error": func() error { return errors.New("http://me:secret@prometheus") },
		"panic": func() error { panic("secret") },
	} {
		t.Run(name, func(t *testing.T) {
			inReportBubble(t, func(t *testing.T, s *reportServer) {
				s.fail = fail
				w := s.get("")
				require.Equal(t, http.StatusInternalServerError, w.Code)
				require.NotContains(t, w.Body.String(), "secret")
				require.Regexp(t, "failed to calculate report.*secret", s.log.String())
				s.fail = nil
				time.Sleep(pollGrace + time.Second)
				require.Equal(t, http.StatusOK, s.get("").Code)
			})
		})
	}
}

func TestReportEndsAtItsTimeoutAndAtShutdown(t *testing.T) {
	inReportBubble(t, func(t *testing.T, s *reportServer) {
		s.takes = 2 * reportTimeout
		require.Equal(t, http.StatusGatewayTimeout, s.get("").Code)
		running, queued := s.start(t.Context(), "from=1d"), s.start(t.Context(), "from=2d")
		s.reporter.Close()
		for _, w := range []*httptest.ResponseRecorder{<-running, <-queued, s.get("from=3d")} {
			require.Equal(t, http.StatusServiceUnavailable, w.Code)
		}
	})
}

func TestNewInstallationShowsTheDataThatExists(t *testing.T) {
	inReportBubble(t, func(t *testing.T, s *reportServer) {
		s.firstEvent = time.Now().AddDate(0, 0, -2)
		require.Contains(t, s.get("format=csv").Header().Get("Content-Disposition"), "1999-12-30_2000-01-01")
		w := s.get("from=1999-11&to=1999-11")
		require.Equal(t, http.StatusNotFound, w.Code, "a period that the user chose must not be replaced")
		require.Contains(t, w.Body.String(), "The available data is from 1999-12-30 12:00")
	})
}

func TestInvalidReportParametersAreExplained(t *testing.T) {
	inReportBubble(t, func(t *testing.T, s *reportServer) {
		for query, want := range map[string]string{
			"from=<b>soon":                     "expected a day (2026-12-01)",
			"to=today":                         "requires",
			"from=2001-01":                     "from=2001-01 is in the future",
			"from=1999-12&to=1999-10":          "to=1999-10 must not be before from=1999-12",
			"format=pdf":                       "expected html, csv, page.csv, json, chats or chats-excel",
			"bot=%ff":                          "UTF-8 text",
			"channel=a%00":                     "without control characters",
			"bot=" + strings.Repeat("a", 1000): "at most 256 bytes",
			"from=%zz":                         "invalid query string",
		} {
			w := s.get(query)
			require.Equal(t, http.StatusBadRequest, w.Code, query)
			require.Equal(t, contentTypes["html"], w.Header().Get("Content-Type"), query)
			require.Contains(t, w.Body.String(), want)
			require.NotContains(t, w.Body.String(), "<b>soon")
		}
		require.Contains(t, s.get("from=soon&format=csv").Header().Get("Content-Type"), "text/plain")
		require.Zero(t, s.started.Load())
	})
}
