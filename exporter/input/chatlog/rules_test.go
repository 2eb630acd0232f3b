package chatlog

import (
	"errors"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/tools/txtar"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/input/chatlog/times"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

var relativeTime = regexp.MustCompile(`@\d+`)

// describeSummary returns everything that a user learns about how a table was read.
func describeSummary(s *Summary) string {
	lines := s.Lines()
	facts := "Facts:"
	names := strings.Fields("users bots channels fallbacks response-times always-answered rows-are-chats")
	for i, has := range []bool{s.HasUsers, s.HasBots, s.HasChannels, s.HasFallbacks, s.HasResponseTimes, s.AlwaysAnswered, s.RowsAreChats} {
		if has {
			facts += " " + names[i]
		}
	}
	lines = append(lines, fmt.Sprintf("%s from %s for %s", facts, s.First.Format(time.TimeOnly), s.Last.Sub(s.First)))
	for _, warning := range s.Warnings {
		lines = append(lines, "Warning: "+warning)
	}
	return strings.Join(lines, "\n") + "\n"
}

func TestEachRuleOfRecognition(t *testing.T) {
	archive, err := txtar.ParseFile("testdata/rules.txtar")
	require.NoError(t, err)
	var out strings.Builder
	for _, file := range archive.Files {
		table := relativeTime.ReplaceAllStringFunc(string(file.Data), func(match string) string {
			seconds, _ := strconv.Atoi(match[1:])
			return strconv.Itoa(1740823200 + seconds)
		})
		fmt.Fprintf(&out, "-- %s --\n", file.Name)
		log, err := Read(t.Context(), strings.NewReader(table), parseFlags(t, strings.Split(file.Name, " --")[1:]))
		if err != nil {
			fmt.Fprintln(&out, "Refused:", err)
			continue
		}
		out.WriteString(transcript(eventsOf(t, log)) + describeSummary(&log.Summary))
		require.NoError(t, log.Close())
	}
	golden.File(t, "testdata/rules.golden", out.String())
}

func TestSummariesOfTheLayouts(t *testing.T) {
	var out strings.Builder
	for files := layouts(t); len(files) > 0; files = files[2:] {
		fmt.Fprintf(&out, "-- %s --\n%s", files[0].Name, describeSummary(&readText(t, string(files[0].Data)).Summary))
	}
	golden.File(t, "testdata/summaries.golden", out.String())
}

func TestOptionsReachTheEvents(t *testing.T) {
	o := Options{Zone: time.FixedZone("east", 3600), DateOrder: times.MonthFirst, Bot: "shop", Channel: "sms"}
	log := mustRead(t, strings.NewReader("chat,time,answered_at,question,answer\nc,03/01/2025 11:00,03/01/2025 11:01,a,b\n"), o)
	require.Equal(t, "shop/sms/c: user(c)@0 bot@60\n", transcript(eventsOf(t, log)))
	require.Equal(t, "2025-03-01T11:00:00+01:00", log.Summary.First.Format(time.RFC3339))
}

func TestEveryEventOfARowHasItsFieldsAndCanStopTheIteration(t *testing.T) {
	log := readText(t, "chat,user,bot,channel,topic,tenant,time,question,answer,feedback,escalated,csat\nc,u,b,sms,t,s,1740823200,a,a,up,true,4\n")
	events := eventsOf(t, log)
	require.Len(t, events, 5)
	for _, e := range events {
		require.Equal(t, []string{"c", "u", "b", "sms", "t", "s"}, []string{e.Chat, e.User, e.Bot, e.Channel, e.Topic, e.Segment})
		var last string
		err := log.Each(func(line int, other *event.Event) error {
			require.Equal(t, 2, line)
			last = other.ID
			if last == e.ID {
				return io.ErrShortWrite
			}
			return nil
		})
		require.ErrorIs(t, err, io.ErrShortWrite)
		require.Equal(t, e.ID, last)
	}
	require.True(t, events[1].Reviewable)
	require.Equal(t, events[1].Message, events[2].Message)
	require.Equal(t, event.ViaTakeover, events[3].Via)
}

func TestAFailureToReadIsReturned(t *testing.T) {
	failure := errors.New("disk failure")
	for _, rows := range []int{1, maxSampleRows + 1000} {
		table := "chat,role,time,text\n" + strings.Repeat("c,user,1740823201,"+strings.Repeat("a", 420)+"\n", rows)
		_, err := Read(t.Context(), io.MultiReader(strings.NewReader(table), iotest.ErrReader(failure)), Options{})
		require.ErrorIs(t, err, failure)
	}
}
