package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/desksim"
)

// threeStreams has a stream for each service. A stream stores the subjects that begin with its name in lowercase.
const threeStreams = "ASSISTANT,DESK,SURVEY"

// listMapping extends deskMapping with the fields in a message's member "extra".
const listMapping = "(" + desksim.Mapping + ") + .extra"

const oneDay = 24 * time.Hour

// supportHistory has the messages of a bot, its help desk and its survey tool. It ends shortly before the present, because a list
// waits for messages from the future, and an old incident expires.
type supportHistory struct {
	start, end time.Time
	incident   time.Time // from this time on, every chat about a refund is handed over
	messages   []embedded.Message
}

func newSupportHistory(days, chatsPerDay int) *supportHistory {
	h := &supportHistory{end: today.UTC().Truncate(time.Hour).Add(-time.Hour)}
	h.start = h.end.AddDate(0, 0, -days)
	h.incident = h.end.Add(-20 * time.Hour)
	random := rand.New(rand.NewPCG(1, 2))
	for i := range days * chatsPerDay {
		c := &desksim.Chat{HelpDesk: &desksim.HelpDesk{}, Random: random, Truth: &desksim.Truth{}, ID: fmt.Sprint("c", i), Channel: "web"}
		c.Now = h.start.Add(oneDay / time.Duration(chatsPerDay) * time.Duration(i)).Truncate(time.Second)
		h.addChat(c)
	}
	h.remove(func(m embedded.Message) bool { return !m.Stored.Before(h.end) })
	h.sort()
	return h
}

func (h *supportHistory) addChat(c *desksim.Chat) {
	if c.Sometimes(10) {
		c.Channel = "whatsapp"
	}
	topic := []string{"refund", "delivery"}[c.Random.IntN(2)]
	if topic == "refund" && !c.Now.Before(h.incident) {
		c.Escalate()
		c.Accept()
		c.End("solved")
	} else {
		c.Play()
	}
	for _, m := range c.Messages {
		subject := "assistant.chat"
		switch m.Fields["event"] {
		case "question":
			m.Fields["extra"] = map[string]any{"topic": topic}
		case "joined", "wrote", "solved":
			subject = "desk.case"
		case "rated":
			subject = "survey.answer"
			delay := c.UpTo(30 * time.Hour)
			m.Stored = m.Stored.Add(delay)
			m.Fields["ts"] = m.At.Add(delay).Unix()
			m.Fields["extra"] = map[string]any{"score": 1 + c.Random.IntN(5)}
		}
		data, _ := json.Marshal(m.Fields)
		h.messages = append(h.messages, embedded.Message{Subject: subject, Stored: m.Stored, Data: data})
	}
}

// addNoise adds messages at regular intervals. The mapping would reject them, so the KPIs show if they are read.
func (h *supportHistory) addNoise(subject string, interval time.Duration) {
	for at := h.start.Add(interval); at.Before(h.end); at = at.Add(interval) {
		h.messages = append(h.messages, embedded.Message{Subject: subject, Stored: at, Data: []byte("noise")})
	}
	h.sort()
}

func (h *supportHistory) remove(matches func(embedded.Message) bool) {
	h.messages = slices.DeleteFunc(h.messages, matches)
}

// sort puts the messages into the order in which a list is merged.
func (h *supportHistory) sort() {
	slices.SortStableFunc(h.messages, func(a, b embedded.Message) int {
		return cmp.Or(a.Stored.Compare(b.Stored), cmp.Compare(streamOf(a), streamOf(b)))
	})
}

// messagesOf returns the messages of one of the threeStreams.
func (h *supportHistory) messagesOf(name string) []embedded.Message {
	return slices.DeleteFunc(slices.Clone(h.messages), func(m embedded.Message) bool { return streamOf(m) != name })
}

// date returns the day that is a number of days before the end.
func (h *supportHistory) date(daysAgo int) string {
	return h.end.AddDate(0, 0, -daysAgo).Format(time.DateOnly)
}

func streamOf(m embedded.Message) string {
	service, _, _ := strings.Cut(m.Subject, ".")
	return strings.ToUpper(service)
}

func serviceStream(name string) jetstream.StreamConfig {
	return jetstream.StreamConfig{Name: name, Subjects: []string{strings.ToLower(name) + ".>"}}
}

func (n *teamNATS) restore(c jetstream.StreamConfig, messages []embedded.Message) {
	require.NoError(n.t, n.Restore(n.t.Context(), c, slices.Values(messages)))
}

// withList stores the history in the threeStreams.
func (n *teamNATS) withList(h *supportHistory) *teamNATS {
	for name := range strings.SplitSeq(threeStreams, ",") {
		n.restore(serviceStream(name), h.messagesOf(name))
	}
	return n
}

// withCombined stores the history in one stream.
func (n *teamNATS) withCombined(name string, h *supportHistory) *teamNATS {
	n.restore(jetstream.StreamConfig{Name: name, Subjects: []string{"assistant.>", "desk.>", "survey.>"}}, h.messages)
	return n
}

// streamReaders runs the exporter and the other commands on a stream or a list, with listMapping.
type streamReaders struct {
	t                              *testing.T
	url, streams, mapping, storage string   // flags
	more                           []string // further flags of every command that reads the streams
}

func (n *teamNATS) readers(streams string, more ...string) *streamReaders {
	return &streamReaders{
		t:       n.t,
		url:     "--nats.url=" + n.URL(),
		streams: "--nats.stream=" + streams,
		mapping: desksim.Flags(n.t, listMapping, "")[0],
		storage: "--storage.path=" + n.t.TempDir(),
		more:    more,
	}
}

func (r *streamReaders) flags(first ...string) []string {
	return slices.Concat(first, []string{r.url, r.streams, r.mapping}, r.more)
}

// start starts an exporter. All exporters share a key, because it determines which chats they sample.
func (r *streamReaders) start(flags ...string) *serverProcess {
	key := "--users.key-file=" + testutil.TempFile(r.t, "users.key", "000102030405060708090a0b0c0d0e0f\n")
	return startServe(r.t, append(r.flags(flags...), r.storage, key)...)
}

// serve starts an exporter, and waits until it has counted the stored messages.
func (r *streamReaders) serve(flags ...string) *serverProcess {
	d := r.start(flags...)
	d.Ready()
	return d
}

// page returns the body of a request that must succeed.
func (d *serverProcess) page(path string) string {
	d.t.Helper()
	status, body := d.Get(path)
	require.Equal(d.t, http.StatusOK, status, body)
	return body
}
