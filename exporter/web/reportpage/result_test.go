package reportpage

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

func TestReportGetsTheSettingsAndTheSelection(t *testing.T) {
	inReportBubble(t, func(t *testing.T, s *reportServer) {
		var got report.Options
		var made *report.Report
		cfg := Config{Zone: time.FixedZone("", 13*3600), Windows: []time.Duration{48 * time.Hour}, Log: slog.New(slog.DiscardHandler)}
		cfg.Why = func(string, report.Pair, timetext.TimeRange) string { return "" }
		cfg.Make = func(ctx context.Context, o report.Options, _ func(_, _ uint64)) (_ *report.Report, err error) {
			got = o
			o.Bot, o.Channel = "", ""
			made, err = s.make(ctx, o)
			return made, err
		}
		reporter := NewReporter(cfg)
		defer reporter.Close()
		s.Handler = reporter.Handler(idleEngine(t))
		const query = "from=+2000-01-02&to=today+&bot=shop&channel=sms" // It is still 1 January in UTC.
		period, err := report.ParsePeriod("2000-01-02", "today", time.Now(), cfg.Zone)
		require.NoError(t, err)
		page := s.get(query).Body.String()
		require.Equal(t, report.Options{Period: period, Windows: cfg.Windows, Bot: "shop", Channel: "sms"}.Charted(), got)
		assert.NotNil(t, made.Why)
		assert.Equal(t, `<option value=""><option value="a/&#34;b&#34;"><option value="shop" selected>`+
			`<option value=""><option value="web"><option value="sms" selected>`,
			strings.Join(regexp.MustCompile(`<option.*?>`).FindAllString(page, -1), ""))
		assert.Equal(t, "format=page.csv&amp;from=2000-01-02&amp;to=today", regexp.MustCompile(`format=page.csv[^"]*`).FindString(page))
		w := s.get(query + "&format=JSON")
		assert.Equal(t, "application/json", w.Header().Get("Content-Type"))
		assert.Equal(t, "attachment; filename=bot-report_2000-01-02_2000-01-02_shop_sms.json", w.Header().Get("Content-Disposition"))
		assert.Equal(t, `[{"module"`, w.Body.String()[:10])
	})
}

func TestMessagePageListsTheCountedBotsAndChannels(t *testing.T) {
	set := collectors.New(collectors.Defaults())
	set.Apply(1e18, &event.Event{Kind: event.MessageUser, ID: "1", Bot: "shop", Channel: "sms", Chat: "c", User: "u"}, nil)
	c := selection{}.controls(engineWithSet{idleEngine(t), set}, time.UTC)
	assert.Equal(t, []string{"shop"}, c.Bots)
	assert.Equal(t, []string{"sms"}, c.Channels)
}

func TestReportErrorsHaveTheirStatusAndText(t *testing.T) {
	days := func(first, last int64) timetext.TimeRange {
		return report.PeriodOf(time.Unix(first*86400, 0), time.Unix(last*86400, 0), time.UTC).TimeRange
	}
	for err, want := range map[error]string{
		&Error{http.StatusBadGateway, "Title", "Text"}: "502 Title: Text",
		&report.NoDataError{Period: days(0, 0), Available: days(2, 3)}: "404 No data: There is no data from 1970-01-01 00:00 to " +
			"1970-01-02 00:00. The available data is from 1970-01-03 00:00 to 1970-01-05 00:00.",
		report.ErrNoData: "404 No data: There is no data for this selection. Choose another period, bot or channel. " +
			"If the exporter is new, check on the status page that events arrive.",
	} {
		inReportBubble(t, func(t *testing.T, s *reportServer) {
			s.fail = func() error { return err }
			w := s.get("format=csv")
			assert.Equal(t, want+"\n", fmt.Sprint(w.Code, " ", w.Body))
			assert.Equal(t, errors.Is(err, report.ErrNoData), s.started.Load() == 2, "only a lack of data leads to another period")
		})
	}
	from, to := new(Reporter).existingData(report.ErrNoData)
	assert.Equal(t, []string{"now/w", "now/w"}, []string{from, to})
}

func TestReportParametersAndFileNamesAreLimited(t *testing.T) {
	for length, valid := range map[int]bool{256: true, 257: false} {
		_, err := parseReportRequest(httptest.NewRequest(http.MethodGet, "/report?bot="+strings.Repeat("a", length), http.NoBody))
		assert.Equal(t, valid, err == nil, length)
	}
	day := report.PeriodOf(time.Unix(0, 0), time.Unix(0, 0), time.UTC)
	assert.Equal(t, "bot-report_1970-01-01_1970-01-01_"+strings.Repeat("é", 40), fileName("bot-report", day.TimeRange, "/", strings.Repeat("é", 41)))
}

func TestOnlyThePageMayRoundItsPeriod(t *testing.T) {
	inReportBubble(t, func(t *testing.T, s *reportServer) {
		var periods []report.Period
		s.reporter.cfg.Make = func(ctx context.Context, o report.Options, _ func(_, _ uint64)) (*report.Report, error) {
			periods = append(periods, o.Period)
			return s.make(ctx, o)
		}
		for _, format := range []string{"html", "csv", "json"} {
			require.Equal(t, http.StatusOK, s.get("from=09:10&to=10:10&format="+format).Code)
		}
		exact, err := report.ParsePeriod("09:10", "10:10", time.Now(), time.UTC)
		require.NoError(t, err)
		assert.Equal(t, []report.Period{exact.Approximate(), exact}, periods)
	})
}
