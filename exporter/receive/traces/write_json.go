package traces

import (
	"encoding/json"
	"math"
	"strconv"
	"time"
)

// data is that of an event. What is empty, nil or 0 is left out.
type data struct {
	agent                                            *agentOf
	bot, channel, chat, env, err, evaluator, label   string
	model, operation, provider, result, tool         string
	user, language, message, input, via, rating      string
	cacheRead, cacheWrite, inputTokens, outputTokens *float64
	reasoning, cost, duration, firstChunk, score     *float64
	voted, scale                                     float64 // of a survey
}

type agentOf struct{ id, name, kind string }

// event returns a CloudEvent. It is written by hand, as encoding/json takes five times as long.
func (d *data) event(id, source, kind string, at uint64) []byte {
	w := writer{make([]byte, 0, 512)}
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
		w.number("score", &d.voted)
	}
	w.number("score", d.score)
	w.number("time_to_first_chunk", d.firstChunk)
	w.text("tool", d.tool)
	w.text("user", d.user)
	w.text("via", d.via)
	w.close()
	w.text("id", id)
	w.text("source", source)
	w.text("specversion", "1.0")
	if at != 0 {
		w.text("time", time.Unix(0, int64(at)).UTC().Format(time.RFC3339Nano))
	}
	w.text("type", kind)
	w.close()
	return w.dst
}

// writer appends an object in JSON.
type writer struct{ dst []byte }

func (w *writer) name(name string) {
	switch n := len(w.dst); {
	case n == 0:
		w.dst = append(w.dst, '{')
	case w.dst[n-1] != '{':
		w.dst = append(w.dst, ',')
	}
	w.dst = append(append(append(w.dst, '"'), name...), '"', ':')
}

func (w *writer) open(name string) {
	w.name(name)
	w.dst = append(w.dst, '{')
}

func (w *writer) close() { w.dst = append(w.dst, '}') }

func (w *writer) text(name, v string) {
	if v == "" {
		return
	}
	w.name(name)
	for i := range len(v) {
		if c := v[i]; c < ' ' || c >= 0x7f || c == '"' || c == '\\' || c == '<' || c == '>' || c == '&' {
			quoted, _ := json.Marshal(v) // a text always has one
			w.dst = append(w.dst, quoted...)
			return
		}
	}
	w.dst = append(append(append(w.dst, '"'), v...), '"')
}

func (w *writer) number(name string, v *float64) {
	if v == nil {
		return
	}
	w.name(name)
	if *v == math.Trunc(*v) && math.Abs(*v) < 1<<53 {
		w.dst = strconv.AppendInt(w.dst, int64(*v), 10)
		return
	}
	text, _ := json.Marshal(*v) // attributes have no number that JSON lacks
	w.dst = append(w.dst, text...)
}
