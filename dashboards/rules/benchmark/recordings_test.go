package benchmark

import (
	"compress/gzip"
	"encoding/csv"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const scoreColumn = "score"

// A recording is a column of FILE.csv.gz, which has a header and a row for each chat. The first column is the
// minute since the start of a Monday. The score column holds ratings. In any other column, 1 stands for a handover.
type recording struct {
	file, column string
	maxAlerts    int // without a planted incident
}

var recordings = []recording{
	{"bank-winter", "long", 0}, {"bank-winter", "stocks", 1}, {"bank-winter", "queued", 1},
	// Three alerts belong to a rise that lasts five days. In the others, a dozen calls in a row look like a total failure.
	{"bank-winter", "prospect", 6},
	{"bank-october", "long", 0}, {"bank-october", "stocks", 0}, {"bank-october", "queued", 1}, {"bank-october", "prospect", 1},
	{"ratings-gojek", scoreColumn, 0}, {"ratings-uber", scoreColumn, 0}, {"ratings-duolingo", scoreColumn, 0},
}

type recordedChat struct{ minute, value int }

func TestRecordingsAreQuietUntilAnIncidentIsPlanted(t *testing.T) {
	if !fullRun || recordingsDir == "" {
		t.Skip("CHECK_ALERTS or ALERT_RECORDINGS is not set")
	}
	table := "| Recording | Alerts without an incident | Incident | Incident a week earlier |\n| --- | ---: | --- | --- |\n"
	var ran, total, planted, inTime int
	for _, r := range recordings {
		name := r.file + "-" + r.column
		t.Run(name, func(t *testing.T) {
			healthy, verdicts := r.measure(t)
			assert.LessOrEqual(t, len(healthy.names), r.maxAlerts, "alerts without a planted incident")
			ran++
			total += healthy.alarms
			table += fmt.Sprintf("| %s | %d", name, len(healthy.names))
			for _, v := range verdicts {
				table += " | " + strings.Join(v.findings, ", ")
				planted++
				if !v.missed {
					inTime++
				}
			}
			table += " |\n"
		})
	}
	fmt.Printf("\n%s\nThe recordings cause %d notifications, and %d of %d incidents are notified in time.\n\n", table, total, inTime, planted)
	assert.LessOrEqual(t, total, 15, "notifications without an incident")
	if ran == len(recordings) {
		// The goal is 18, but ordinary days of the queued series are as bad as the incidents, and gojek has few ratings.
		assert.GreaterOrEqual(t, inTime, 16, "incidents that are notified in time")
	}
}

// measure collects the notifications after the recording's first week. It then plants an incident on each of two late Tuesdays.
func (r recording) measure(t *testing.T) (healthy inbox, verdicts []verdict) {
	chats := r.read(t)
	firstDay := chats[0].minute/day + 1
	lastDay := chats[len(chats)-1].minute / day
	size := len(chats) / (lastDay - firstDay + 1)

	s := situation{alerts: handoverAlert, watched: days(firstDay+7, lastDay)}
	if r.column == scoreColumn {
		s.alerts = "CSATDropped"
	}
	s.prepare(t)
	s.monitoring.evaluationInterval = s.monitoring.scrapeInterval
	replay := func(random *rand.Rand, _ float64) *activity { return r.replay(random, chats, s) }
	healthy = s.watch(t, size, 0, replay)

	lastTuesday := (lastDay-3)/7*7 + 1
	for _, incidentDay := range []int{lastTuesday, lastTuesday - 7} {
		if logNotifications {
			t.Logf("with an incident on day %d:", incidentDay)
		}
		s.incident = lasting(incidentDay*day+10*hour, 8*hour)
		s.watched = days(incidentDay-1, incidentDay+2)
		var bots []inbox
		for number := range botsPerSize {
			bots = append(bots, s.watch(t, size, number, replay))
		}
		verdicts = append(verdicts, s.judgeIncident(bots, 3*hour))
	}
	return healthy, verdicts
}

// replay counts the chats. During the situation's incident, 40% of them get a handover or a rating of 1.
func (r recording) replay(random *rand.Rand, chats []recordedChat, s situation) *activity {
	a := newActivity(s.watched.until)
	metrics := newChatMetrics(a)
	for _, chat := range chats {
		if s.incident.contains(chat.minute) && random.Float64() < 0.4 {
			chat.value = 1
		}
		metrics.countStart(chat.minute)
		metrics.countTurn(chat.minute, turn{}, &failures{})
		switch {
		case r.column == scoreColumn:
			metrics.countRating(chat.minute, chat.value)
		case chat.value == 1:
			metrics.countEnd(chat.minute, escalated, 0)
		default:
			metrics.countEnd(chat.minute, contained, 0)
		}
	}
	return a
}

func (r recording) read(t *testing.T) (chats []recordedChat) {
	file, err := os.Open(filepath.Join(recordingsDir, r.file+".csv.gz"))
	require.NoError(t, err)
	defer file.Close()
	text, err := gzip.NewReader(file)
	require.NoError(t, err)
	rows, err := csv.NewReader(text).ReadAll()
	require.NoError(t, err)
	require.Greater(t, len(rows), 1, "rows of %s", file.Name())
	require.Contains(t, rows[0], r.column)
	column := slices.Index(rows[0], r.column)
	for _, row := range rows[1:] {
		minute, err := strconv.Atoi(row[0])
		require.NoError(t, err)
		value, err := strconv.Atoi(row[column])
		require.NoError(t, err)
		chats = append(chats, recordedChat{minute, value})
	}
	return chats
}
