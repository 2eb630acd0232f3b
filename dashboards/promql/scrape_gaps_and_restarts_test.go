package promql_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	. "github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// Two chats start per minute, so the true total for 24 hours is 2,880.
func TestDailyTotalSurvivesScrapeGapsAndRestarts(t *testing.T) {
	moves := make([]string, 10) // each address change causes two minutes without scrapes
	for i := range moves {
		moves[i] = fmt.Sprintf(`instance="%d": _x%d %d+2x120`, i, 1440+i*123, 10_000+i*246)
	}
	crashes := "0+2x1500"
	for i := range 50 { // for five hours, the exporter is up for one minute and then down for five
		crashes += fmt.Sprintf(" _x5 %d", 3000+(i+1)*12)
	}
	crashes += " 3602+2x1200"
	everyThird := strings.Builder{}
	for i := 0; i < 2880; i += 3 {
		fmt.Fprintf(&everyThird, "%d %d _ ", 2*i, 2*i+2)
	}
	for name, c := range map[string]struct {
		series   []string
		min, max int
	}{
		"counted since before the range":                       {[]string{"0+2x2880"}, 2879, 2881},
		"first scraped three hours ago, with a long history":   {[]string{"_x2700 50000+2x180"}, 359, 362},
		"installed with the stream three hours ago":            {[]string{"_x2700 0+2x180"}, 359, 362},
		"down for ten minutes":                                 {[]string{"0+2x2000 _x10 4022+2x870"}, 2879, 2881},
		"down for two hours":                                   {[]string{"0+2x2000 _x120 4242+2x760"}, 2879, 2881},
		"down for ten minutes at the start of the range":       {[]string{"0+2x1435 _x10 2892+2x1435"}, 2865, 2885},
		"down for two hours at the start of the range":         {[]string{"0+2x1380 _x120 3002+2x1380"}, 2755, 2770},
		"down now, for two hours":                              {[]string{"0+2x2760"}, 2640, 2645},
		"moved to another address":                             {[]string{`instance="a": 0+2x2000`, `instance="b": _x2002 4004+2x880`}, 2870, 2880},
		"moved ten times":                                      {append(moves, `instance="x": _x2670 12460+2x210`), 2820, 2885},
		"a label of the target changed at an upgrade":          {[]string{`node="a": 0+2x2582`, `node="b": _x2584 5168+2x300`}, 2870, 2880},
		"two replicas, added up":                               {[]string{`instance="a": 0+2x2880`, `instance="b": 0+2x2880`}, 5758, 5762},
		"three partitions, one down at the start of the range": {[]string{`partition="0": 0+2x2880`, `partition="1": 0+2x2880`, `partition="2": 0+2x1420 _x40 2920+2x1420`}, 8590, 8645},
		"crash loop for five hours":                            {[]string{crashes}, 2870, 2885},
		"every third scrape fails":                             {[]string{everyThird.String()}, 2870, 2885},
		"a new bot whose first three chats arrive at once":     {[]string{"0+2x2880", `bot="new": _x2000 0 0 3x880`}, 2882, 2884},
		"the state was lost, and the stream has nothing old":   {[]string{"50000+2x2280 0+2x600"}, 2870, 2885},
		"the state was lost, and the stream holds a part":      {[]string{"50000+2x2280 24000+2x600"}, 26_000, 27_500}, // the false counter reset inflates the total; the alert BotCountedAnew warns about it
	} {
		t.Run(name, func(t *testing.T) {
			text, err := Rules().Of(collectors.ChatsStarted).Increase(For(24 * time.Hour)).Sum().PromQL()
			require.NoError(t, err)
			requireResultBetween(t, text, collectors.ChatsStarted, c.series, c.min, c.max)
		})
	}
}

// The stream has 2,880 chats in 24 hours, and every set of targets must give that total.
func TestDailyTotalCountsReplicasAndMovesOnce(t *testing.T) {
	const always, untilNoon, afterNoon = "9000+2x2880", "9000+2x2160 stale", "_x2162 13324+2x718"
	const exact, moved = 1, 20 // a move can lose half a part of the window
	for name, c := range map[string]struct {
		series []string
		lost   int
	}{
		"down for two hours":        {[]string{"0+2x2000 stale _x119 4242+2x760"}, exact},
		"new instance":              {[]string{`instance="a": ` + untilNoon, `instance="b": ` + afterNoon}, moved},
		"new pod":                   {[]string{`pod="a": ` + untilNoon, `pod="b": ` + afterNoon}, moved},
		"new pod without a volume":  {[]string{`pod="a": ` + untilNoon, `pod="b": _x2162 0+2x718`}, moved},
		"new pod, with an overlap":  {[]string{`pod="a": 9000+2x2300 stale`, `pod="b": ` + afterNoon}, moved},
		"replicas":                  {[]string{`instance="a": ` + always, `instance="b": ` + always}, exact},
		"one replica is down":       {[]string{`instance="a": ` + always, `instance="b": ` + untilNoon}, exact},
		"one replica restarts":      {[]string{`instance="a": ` + always, `instance="b": 9000+2x2000 stale _x119 13242+2x760`}, exact},
		"replica without a backup":  {[]string{`instance="a": ` + always, `instance="b": _x1800 0+2x1080`}, exact},
		"its original restarts":     {[]string{`instance="a": 9000+2x2000 stale _x9 13022+2x870`, `instance="b": _x1800 0+2x1080`}, exact},
		"its original stays down":   {[]string{`instance="a": ` + untilNoon, `instance="b": _x1800 0+2x1080`}, moved},
		"its original moves":        {[]string{`pod="a": ` + untilNoon, `pod="c": ` + afterNoon, `pod="b": _x1800 0+2x1080`}, moved},
		"both replicas get new IPs": {[]string{`pod="a": ` + untilNoon, `pod="b": ` + untilNoon, `pod="c": ` + afterNoon, `pod="d": ` + afterNoon}, moved},
	} {
		t.Run(name, func(t *testing.T) {
			forAlerts := withReplicas
			forAlerts.SamplesParts = true
			for i, scope := range []Scope{withReplicas, forAlerts} { // An alert can lose twice as much.
				text, err := scope.Of(collectors.ChatsStarted).Increase(For(24 * time.Hour)).Sum().PromQL()
				require.NoError(t, err)
				requireResultBetween(t, text, collectors.ChatsStarted, c.series, 2880-(i+1)*c.lost, 2881)
			}
		})
	}
}

// The capacity guide promises 17,000 series over 30 days, and Prometheus holds at most 50 million samples.
func TestMonthOfManySeriesFitsTheSampleLimit(t *testing.T) {
	def := metric.Counter("bot_things_total", "", metric.FreeFormLabel("thing", 1000, metric.PerBotAndChannel))
	for _, w := range []Window{Range, Interval} {
		text, err := withReplicas.Of(def).Increase(w).PromQL()
		require.NoError(t, err)
		part, err := time.ParseDuration(regexp.MustCompile(`:(\w+)\]`).FindStringSubmatch(text)[1])
		require.NoError(t, err)
		require.Less(t, 17_000*int(30*24*time.Hour/part), 50_000_000, text)
	}
}

var withReplicas = Scope{Replicas: []string{"instance", "pod"}}

func TestSmallCountOfOneTargetIsNotEstimatedFromParts(t *testing.T) {
	text, err := withReplicas.Of(collectors.ChatsStarted).Increase(For(24 * time.Hour)).Sum().Func("round").PromQL()
	require.NoError(t, err)
	requireResultBetween(t, text, collectors.ChatsStarted, []string{"_x2162 0+2x10 20x707"}, 20, 20)
}

// The original knows the users who return, and counts one new user a minute.
func TestNewUsersComeFromTheReplicaThatKnowsTheEarlierUsers(t *testing.T) {
	const original = `instance="a": 500+1x2880`
	for name, other := range map[string]string{
		"started earlier without a backup":    "_x1000 0+3x1880",
		"started in the day without a backup": "_x1800 0+3x1080",
		"started in the day from a backup":    "_x1800 2300+1x1080",
		"stopped in the day":                  "0+3x2000 stale",
	} {
		t.Run(name, func(t *testing.T) {
			text, err := withReplicas.KPI(collectors.FirstTimeUsers, For(24*time.Hour), "").PromQL()
			require.NoError(t, err)
			requireResultBetween(t, text, collectors.UsersNew, []string{original, `instance="b": ` + other}, 1439, 1450)
		})
	}
	text, err := withReplicas.KPI(collectors.NewUsers, For(24*time.Hour), "").PromQL()
	require.NoError(t, err)
	requireResultBetween(t, text, collectors.UsersCohort, []string{`cohort="new",pod="a": 5x2880`, `cohort="new",pod="b": 200x2880`}, 5, 5)
}

// The exporter has 20 unique users, which reports must find even if it was not scraped at the end
// of the period.
func TestUniqueUsersSurviveDowntimeAtEndOfPeriod(t *testing.T) {
	for name, c := range map[string]struct {
		series []string
		users  int
	}{
		"scraped":                    {[]string{"20x2880"}, 20},
		"down for an hour":           {[]string{"20x2820"}, 20},
		"one of two partitions down": {[]string{`partition="0": 20x2880`, `partition="1": 20x2820`}, 40},
		"moved to another address":   {[]string{`instance="a": 20x2700`, `instance="b": _x2703 20x177`}, 20},
		"moved, and down at the end": {[]string{`instance="a": 20x2700`, `instance="b": _x2703 20x100`}, 20},
		"up again, with fewer users": {[]string{"30x2700 _x60 20x119"}, 20},
	} {
		t.Run(name, func(t *testing.T) {
			text, err := Rules().Report(collectors.UniqueUsers, 24*time.Hour, "1d")
			require.NoError(t, err)
			for i, s := range c.series {
				if labels, values, ok := strings.Cut(s, ": "); ok {
					c.series[i] = labels + `, window="1d": ` + values
				} else {
					c.series[i] = `window="1d": ` + s
				}
			}
			requireResultBetween(t, text, collectors.UsersActive, c.series, c.users, c.users)
		})
	}
}

// The test series model two new ratings per minute, of which one is withdrawn. The counter of
// ratings therefore grows by two per minute, and the gauge of current ratings by one.
func TestRatingsWhenGaugeCoversOnlyPartOfPeriod(t *testing.T) {
	const none = -9
	for name, c := range map[string]struct {
		first, standing string
		report, shown   int
	}{
		"known all the time":                {"0+2x2880", "0+1x2880", 1440, 1440},
		"a new installation":                {"_x2000 0+2x880", "_x2000 0+1x880", 880, 880},
		"upgraded after the day":            {"0+2x2880", "_x2881", 2880, none},
		"upgraded a moment ago":             {"0+2x2880", "_x2870 7000+1x10", 2880, none},
		"upgraded in the day":               {"0+2x2880", "_x2160 7000+1x720", 2880, none},
		"more withdrawn than given":         {"0x2880", "5000-1x2880", 0, 0},
		"installed and upgraded in the day": {"_x1600 0+2x1280", "_x2160 1000+1x720", 2560, 720},
	} {
		t.Run(name, func(t *testing.T) {
			report, err := Rules().Report(collectors.RatedResponses, 24*time.Hour, "1d")
			require.NoError(t, err)
			shown, err := Rules().KPI(collectors.RatedResponses, Range, "").PromQL()
			require.NoError(t, err)
			shown = "(" + strings.NewReplacer("@ "+Start, "offset 1d", string(Range), "1d").Replace(shown) + fmt.Sprintf(" or vector(%d))", none)
			for text, ratings := range map[string]int{report: c.report, shown: c.shown} {
				requireResultBetween(t, text, &metric.Def{}, []string{`__name__="bot_feedback_total": ` + c.first, `__name__="bot_feedback_ratings": ` + c.standing}, ratings-2, ratings+2)
			}
		})
	}
}

// The test data has an alert that fires on two channels at once, which counts as one firing, and
// that fires again later. Pending alerts and other programs' alerts must be ignored.
func TestAlertsReportsFiringTimeAndCount(t *testing.T) {
	var history promtest.History
	for labels, values := range map[string]string{
		`alertname="BotSilent",alertstate="firing",bot="shop",channel="web"`:   "1x60 stale _x1438 1x32 stale _x66 1x13 stale",
		`alertname="BotSilent",alertstate="firing",bot="shop",channel="voice"`: "_x1505 1x15 stale",
		`alertname="BotSilent",alertstate="pending",bot="shop",channel="web"`:  "_x1490 1x9 stale",
		`alertname="Watchdog",alertstate="firing"`:                             "1x2880",
	} {
		history.Load(t, time.Minute, `ALERTS{module="chats",`+labels+"} "+values)
	}
	for began, want := range map[bool]string{false: `{alertname="BotSilent", bot="shop"} => 3000 `, true: `{alertname="BotSilent", bot="shop"} => 2 `} {
		t.Run(fmt.Sprint("countStarts=", began), func(t *testing.T) {
			text, err := Rules().Alerts(24*time.Hour, began)
			require.NoError(t, err)
			ask := func() string {
				return strings.ReplaceAll(history.At(t, text, time.Unix(0, 0).Add(48*time.Hour)).String(), "@[172800000]", "")
			}
			require.Equal(t, want, ask())
			rules := history
			history.Load(t, time.Minute, "job:bot_exporter_ready:min 1x2880") // shows that rules are evaluated
			require.Equal(t, want+"\n{} => 0 ", ask())
			history = rules
		})
	}
}

// requireResultBetween loads two days of series and checks that the query returns one value in the
// given inclusive range.
func requireResultBetween(t *testing.T, text string, def *metric.Def, series []string, least, most int) {
	t.Helper()
	var history promtest.History
	for _, s := range series {
		labels, values, ok := strings.Cut(s, ": ")
		if !ok {
			labels, values = `instance="i"`, s
		}
		history.Load(t, time.Minute, def.Name+"{"+labels+"} "+values)
	}
	result := history.At(t, text, time.Unix(0, 0).Add(48*time.Hour))
	require.Len(t, result, 1)
	require.GreaterOrEqual(t, result[0].F, float64(least))
	require.LessOrEqual(t, result[0].F, float64(most))
}

func TestReportHasTheDailyMessagesOfItsOwnDay(t *testing.T) {
	const day = 24 * time.Hour
	text, err := Rules().Report(collectors.MessagesPerUserPerDay, day, "1d")
	require.NoError(t, err)
	for name, minutesLate := range map[string]int{"backfilled": 0, "scraped": 3} {
		// Ten users sent two messages each on the first day, and three on the second.
		var history promtest.History
		steps := fmt.Sprintf("0x%d %%dx1439 %%dx1439", 1439+minutesLate)
		history.Load(t, time.Minute, collectors.UserMessages.Name+"_sum "+fmt.Sprintf(steps, 20, 50))
		history.Load(t, time.Minute, collectors.UserMessages.Name+"_count "+fmt.Sprintf(steps, 10, 20))
		for days, want := range map[time.Duration]float64{1: 2, 2: 3} {
			result := history.At(t, text, time.Unix(0, 0).Add(days*day))
			require.Len(t, result, 1, name)
			require.InDelta(t, want, result[0].F, 1e-9, name)
		}
	}
}

func TestAlertsWithoutAModuleAreOursOnlyInAnExportersJob(t *testing.T) {
	var history promtest.History
	history.Load(t, time.Minute, `bot_exporter_ready{job="bots"} 1x60 stale`)
	history.Load(t, time.Minute, `ALERTS{alertname="BotExporterDown",alertstate="firing",job="bots"} _x100 1x9 stale`)
	history.Load(t, time.Minute, `ALERTS{alertname="BotDetected",alertstate="firing",job="firewall"} 1x120`)
	history.Load(t, time.Minute, `ALERTS{alertname="BotnetTrafficDetected",alertstate="firing"} 1x120`)

	text, err := Rules().Alerts(2*time.Hour, false)
	require.NoError(t, err)
	require.Equal(t, `{alertname="BotExporterDown"} => 600 @[7200000]`, history.At(t, text, time.Unix(7200, 0)).String())
}
