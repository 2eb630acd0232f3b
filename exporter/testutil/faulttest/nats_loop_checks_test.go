package faulttest

import (
	"context"
	"fmt"
	"hash/fnv"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	api "github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// perRound is how many requests of each kind the test sends in one round of traffic. The kinds are
// listed in countedLoops.
const perRound = 20

// countedLoop describes how to test one part of the receiver that uses NATS, such as its event
// publisher. The test sends requests to the receiver and expects the exporter's metrics to count
// each request once.
type countedLoop struct {
	name    string
	request func(round string, i int) (path, body string)
	status  int // the expected HTTP status; a request is retried until it gets this status
	// count extracts the counts from a /metrics response. Each must equal perRound.
	count func(response string, rounds []string) []float64
}

func perBot(metric string, labels ...string) func(string, []string) []float64 {
	return func(response string, rounds []string) (values []float64) {
		for _, round := range rounds {
			values = append(values, proctest.Value(response, metric, append(labels, fmt.Sprintf("bot=%q", round))...))
		}
		return values
	}
}

var countedLoops = []countedLoop{
	{
		name: "event publisher", status: http.StatusAccepted, count: perBot("bot_custom_events_total"),
		request: func(round string, i int) (string, string) {
			return "/", fmt.Sprintf(`{"specversion":"1.0","id":"%d","source":"/%s","type":"bot.custom","data":{"bot":%[2]q,"channel":"web","event":"paid"}}`, i, round)
		},
	},
	{
		name: "span translator", status: http.StatusOK, count: perBot("bot_tool_calls_total"),
		request: func(round string, i int) (string, string) {
			return "/v1/traces", trace(round, false, i, "gen_ai.operation.name", "execute_tool", "gen_ai.tool.name", "search")
		},
	},
	{
		name: "span writer and reader", status: http.StatusOK, count: perBot("bot_messages_total", `sender="user"`),
		request: func(round string, i int) (string, string) {
			return "/v1/traces", trace(round, true, i, "gen_ai.operation.name", "invoke_agent", "gen_ai.conversation.id", fmt.Sprint(round, i))
		},
	},
	{
		name: "dead letter writer", status: http.StatusBadRequest,
		request: func(string, int) (string, string) { return "/", "not JSON" },
		count: func(response string, rounds []string) []float64 {
			return []float64{proctest.Value(response, "bot_events_rejected_total", `reason="malformed"`) / float64(len(rounds))}
		},
	},
}

// trace returns an OTLP request with one span. The attributes are pairs of name and value.
func trace(service string, chats bool, i int, attributes ...string) string {
	list := func(pairs ...string) string {
		var all []string
		for i := 0; i < len(pairs); i += 2 {
			all = append(all, fmt.Sprintf(`{"key":%q,"value":{"stringValue":%q}}`, pairs[i], pairs[i+1]))
		}
		return strings.Join(all, ",")
	}
	id := fnv.New128a()
	fmt.Fprint(id, service, chats, i)
	end := time.Now()
	return fmt.Sprintf(`{"resourceSpans":[{"resource":{"attributes":[%s]},"scopeSpans":[{"spans":[{"traceId":"%x","spanId":"0000000000000001",`+
		`"name":"x","startTimeUnixNano":"%d","endTimeUnixNano":"%d","attributes":[%s]}]}]}]}`,
		list("service.name", service, "bot.chats", fmt.Sprint(chats)), id.Sum(nil), end.Add(-time.Second).UnixNano(), end.UnixNano(), list(attributes...))
}

// send starts a round of traffic: perRound requests for each entry of countedLoops, with the
// round's name as the bot name, to the receivers in turn. Like a real client, it retries each request until it gets the
// expected status. The returned function waits for the round to end.
func (in *installation) send(round string, to ...*proctest.Server) (wait func()) {
	in.rounds = append(in.rounds, round)
	done := make(chan struct{})
	go func() {
		defer close(done)
		for i := range perRound {
			for _, loop := range countedLoops {
				path, body := loop.request(round, i)
				for post(in.t.Context(), to[i%len(to)].URL()+path, body) != loop.status {
					select {
					case <-in.t.Context().Done():
						return
					case <-time.After(50 * time.Millisecond):
					}
				}
			}
		}
	}()
	return func() {
		in.t.Helper()
		to[0].Until("the receivers have accepted the round "+round, func() bool {
			select {
			case <-done:
				return true
			default:
				return false
			}
		})
	}
}

func post(ctx context.Context, url, body string) int {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, url, strings.NewReader(body))
	if err != nil {
		return 0
	}
	req.Header.Set("Content-Type", "application/json")
	status, _ := proctest.Do(http.DefaultClient, req)
	return status
}

// requireCountedOnce waits until the exporter has counted all rounds, and checks that nothing was
// counted twice.
func (in *installation) requireCountedOnce() {
	in.t.Helper()
	for _, loop := range countedLoops {
		var values []float64
		proctest.Until(in.t, "all work of the "+loop.name+" is counted", func() bool {
			_, response := in.exporter.Get("/metrics")
			values = loop.count(response, in.rounds)
			return slices.Min(values) >= perRound
		}, func() string {
			return fmt.Sprintf("%v for the rounds %v, expected %d each", values, in.rounds, perRound)
		})
	}
	in.exporter.Applied(int(in.streamInfo(eventStream).State.LastSeq))
	_, response := in.exporter.Get("/metrics")
	for _, loop := range countedLoops {
		require.EqualValues(in.t, perRound, slices.Max(loop.count(response, in.rounds)), loop.name)
	}
	require.Zero(in.t, proctest.Value(response, "bot_events_lost_total"))
}

// commandLoops holds the tests for NATS readers and writers whose work does not show in the
// exporter's metrics, such as the check and simulate commands. Each function is called just before
// a fault, and starts the command if necessary. It returns the check to run after the fault.
var commandLoops = map[string]func(*installation) (check func(*testing.T)){
	"check --nats --follow": func(in *installation) func(*testing.T) {
		p := in.run("check", "--nats", "--follow=1h", "--explain")
		in.publish("bot.events.first", `{"specversion":"1.0","id":"1","source":"/a","type":"bot.first"}`)
		proctest.Until(in.t, "check prints a message", func() bool { return p.Out.String() != "" }, p.String)
		return func(t *testing.T) {
			seq := in.publish("bot.events.last", `{"specversion":"1.0","id":"2","source":"/a","type":"bot.last"}`)
			proctest.Until(t, "check prints a new message", func() bool {
				return !p.Running() || strings.Contains(p.Out.String(), fmt.Sprintf("message %d", seq))
			}, p.String)
			require.True(t, p.Running(), p)
		}
	},
	// The commands report, chats, why, verdict and backfill share the code that reads past events,
	// so the test runs only chats. After a fault, the command may fail, but it must never print a
	// partial result.
	"history reader": func(in *installation) func(*testing.T) {
		const chats = 300
		for i := range chats {
			in.publish("bot.events.history.web", fmt.Sprintf(`{"specversion":"1.0","id":"%d","source":"/history","type":"bot.message.user",`+
				`"data":{"bot":"history","channel":"web","chat":"c%[1]d","user":"u%[1]d"}}`, i))
		}
		held := startProxy(in.t, in.network.address(), 32<<10)
		p := in.runThrough(held, "chats", "--bot=history")
		p.Until("chats is in the middle of the stream", held.held.Load)
		return func(t *testing.T) {
			held.release()
			if p.ExitCode() == 0 {
				require.Equal(t, 1+chats, strings.Count(p.Out.String(), "\n"), "a header and a row for each chat")
			} else {
				require.Equal(t, 1, p.ExitCode(), p)
				require.Empty(t, p.Out.String())
			}
		}
	},
	// The simulator, which the demo also uses, does not retry. It must either continue or exit with
	// an error.
	"simulate": func(in *installation) func(*testing.T) {
		const subjects = "bot.events.simulated.>"
		p := in.run("simulate", "--force", "--rate=5", "--nats.subjects="+subjects)
		p.Until("simulate publishes", func() bool { return !in.lastStored(subjects).IsZero() })
		return func(t *testing.T) {
			now := time.Now()
			proctest.Until(t, "simulate publishes or exits", func() bool { return !p.Running() || in.lastStored(subjects).After(now) }, p.String)
			if !p.Running() {
				require.Equal(t, 1, p.ExitCode(), p)
				require.Regexp(t, `publish|not connected`, p.Err.String())
			}
		}
	},
}

// publish stores a message without going through the proxy and returns its sequence number.
func (in *installation) publish(subject, data string) (seq uint64) {
	in.t.Helper()
	in.retry("publish to "+subject, func(ctx context.Context) error {
		ack, err := in.js.Publish(ctx, subject, []byte(data), api.WithMsgID(data))
		if err == nil {
			seq = ack.Sequence
		}
		return err
	})
	return seq
}
