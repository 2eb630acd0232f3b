package traces

import (
	"encoding/json"
	"math"
	"strconv"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// eventData is the payload of a CloudEvent. Empty and nil fields are omitted.
type eventData struct {
	agent                                            *agentRef
	bot, channel, chat, env, err, evaluator, label   string
	model, operation, provider, result, tool         string
	user, language, message, input, via, rating      string
	segment                                          string
	version                                          string // not part of the data, but a CloudEvents extension attribute
	cacheRead, cacheWrite, inputTokens, outputTokens *float64
	reasoning, cost, duration, firstChunk, score     *float64
	surveyScore, scale                               float64 // CSAT rating and the size of its scale
}

type agentRef struct{ id, name, kind string }

// marshal returns the CloudEvent as JSON. It is hand-written because encoding/json takes five times
// as long.
func (d *eventData) marshal(id, source, kind string, at uint64) []byte {
	w := jsonWriter{make([]byte, 0, 512)}
	w.text(event.VersionAttribute, d.version)
	w.open("data")
	if a := d.agent; a != nil {
		w.open("agent")
		w.text("id", a.id)
		w.text("kind", a.kind)
		w.text("name", a.name)
		w.close()
	}
	w.text("bot", d.bot)
	w.number("cache_read_tokens", d.cacheRead)
	w.number("cache_write_tokens", d.cacheWrite)
	w.text("channel", d.channel)
	w.text("chat", d.chat)
	w.number("cost", d.cost)
	w.number("duration", d.duration)
	w.text("env", d.env)
	w.text("error", d.err)
	w.text("evaluator", d.evaluator)
	w.text("input", d.input)
	w.number("input_tokens", d.inputTokens)
	w.text("label", d.label)
	w.text("language", d.language)
	w.text("message", d.message)
	w.text("model", d.model)
	w.text("operation", d.operation)
	w.number("output_tokens", d.outputTokens)
	w.text("provider", d.provider)
	w.text("rating", d.rating)
	w.number("reasoning_tokens", d.reasoning)
	w.text("result", d.result)
	if d.scale > 0 {
		w.number("scale", &d.scale)
		w.number("score", &d.surveyScore)
	}
	w.number("score", d.score)
	w.text("segment", d.segment)
	w.number("time_to_first_chunk", d.firstChunk)
	w.text("tool", d.tool)
	w.text("user", d.user)
	w.text("via", d.via)
	w.close()
	w.text("id", id)
	w.text("source", source)
	w.text("specversion", "1.0")
	if at != 0 {
		w.name("time")
		w.dst = append(time.Unix(0, int64(at)).UTC().AppendFormat(append(w.dst, '"'), time.RFC3339Nano), '"')
	}
	w.text("type", kind)
	w.close()
	return w.dst
}

// jsonWriter appends the members of a JSON object to dst.
type jsonWriter struct{ dst []byte }

func (w *jsonWriter) name(name string) {
	switch n := len(w.dst); {
	case n == 0:
		w.dst = append(w.dst, '{')
	case w.dst[n-1] != '{':
		w.dst = append(w.dst, ',')
	}
	w.dst = append(append(append(w.dst, '"'), name...), '"', ':')
}

func (w *jsonWriter) open(name string) {
	w.name(name)
	w.dst = append(w.dst, '{')
}

func (w *jsonWriter) close() { w.dst = append(w.dst, '}') }

// needsEscaping marks the bytes that encoding/json may not copy unchanged into a string.
var needsEscaping = func() (table [256]bool) {
	for c := range table {
		table[c] = c < ' ' || c >= 0x7f || c == '"' || c == '\\' || c == '<' || c == '>' || c == '&'
	}
	return table
}()

func (w *jsonWriter) text(name, v string) {
	if v == "" {
		return
	}
	w.name(name)
	for i := range len(v) {
		if needsEscaping[v[i]] {
			quoted, _ := json.Marshal(v) // encoding a string cannot fail
			w.dst = append(w.dst, quoted...)
			return
		}
	}
	w.dst = append(append(append(w.dst, '"'), v...), '"')
}

func (w *jsonWriter) number(name string, v *float64) {
	if v == nil {
		return
	}
	w.name(name)
	switch size := math.Abs(*v); {
	case *v == math.Trunc(*v) && size < 1<<53:
		w.dst = strconv.AppendInt(w.dst, int64(*v), 10)
	case 1e-6 <= size && size < 1e21: // encoding/json writes these numbers without an exponent
		w.dst = strconv.AppendFloat(w.dst, *v, 'f', -1, 64)
	default:
		text, _ := json.Marshal(*v) // cannot fail: attributes never contain NaN or infinity
		w.dst = append(w.dst, text...)
	}
}

func optional(n float64, ok bool) *float64 {
	if !ok {
		return nil
	}
	return &n
}
