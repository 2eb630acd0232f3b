package event

import (
	"slices"
	"strings"
)

// Misnamed describes a key in an event's data that the decoder ignores, and that is a well-known
// wrong name. It contains no values from the event, so it is safe to display.
type Misnamed struct {
	Key   string // the key as it was sent, such as prompt_tokens
	Field string // name of the data field that the sender probably meant; empty if the key holds message text
	Note  string // what else the sender has to change, such as the unit; may be empty
}

// wrongNames lists the names that LLM providers and chat platforms use for the data fields.
var wrongNames = []struct{ field, keys, note string }{
	{"bot", "bot_name assistant_id", ""},
	{"chat", "session session_id conversation conversation_id thread thread_id dialog_id", ""},
	{"user", "end_user end_user_id visitor_id sender_id user_name", ""},
	{"message", "msg_id", ""},
	{"language", "lang locale", ""},
	{"env", "environment", ""},
	{"fallback", "is_fallback", ""},
	{"resolved", "is_resolved", ""},
	{"rating", "feedback thumbs vote", ""},
	{"score", "csat stars", ""},
	{"tool", "tool_name function function_name", ""},
	{"provider", "provider_name vendor", ""},
	{"model", "model_name", ""},
	{"agent", "agent_name", "It is an object with an id and an optional name"},
	{"input_tokens", "prompt_tokens prompt_token_count input_token_count tokens_in prompt_eval_count", ""},
	{"output_tokens", "completion_tokens candidates_token_count output_token_count tokens_out eval_count", ""},
	{"input_tokens", "usage token_usage usage_metadata tokens total_tokens", "Send input_tokens and output_tokens directly in data"},
	{"cache_read_tokens", "cached_tokens cached_input_tokens cache_read_input_tokens cached_content_token_count", ""},
	{"cache_write_tokens", "cache_creation_tokens cache_creation_input_tokens cache_write_input_tokens", ""},
	{"reasoning_tokens", "thinking_tokens thoughts_token_count", ""},
	{"duration", "latency latency_ms latency_seconds duration_ms duration_seconds elapsed elapsed_ms response_time response_time_ms",
		"Its unit is seconds"},
	{"time_to_first_chunk", "ttft ttft_ms time_to_first_token time_to_first_token_ms", "Its unit is seconds"},
	{"cost", "cost_usd total_cost response_cost", ""},
	{"error", "error_type error_code", ""},
}

// textKeys are the keys under which senders put the text of a message or of an LLM call.
const textKeys = "text content body utterance transcript message_text user_message bot_message prompt completion"

// maxMisnamedKey is the length of the longest key that is looked up.
const maxMisnamedKey = 32

// misnaming is an entry of misnamings.
type misnaming struct {
	field, note string
	on          kindSet
}

// misnamings is keyed by the result of foldKey. Besides wrongNames and textKeys, it has each data
// field's own name with and without the suffix "id", which covers keys such as inputTokens and
// user_id. It leaves out the segment, because working bots have long sent keys such as segment_id
// with other meanings.
var misnamings = func() map[string]misnaming {
	all := map[string]misnaming{}
	add := func(keys string, m misnaming) {
		for key := range strings.FieldsSeq(keys) {
			all[string(foldKey(nil, key))] = m
		}
	}
	kindsOf := map[string]kindSet{}
	for i := range fields {
		if f := &fields[i]; f.In == "data" && f.Type != TypeLenient {
			kindsOf[f.Name] |= f.on
			add(f.Name+" "+f.Name+"_id", misnaming{field: f.Name, on: kindsOf[f.Name]})
		}
	}
	for _, w := range wrongNames {
		add(w.keys, misnaming{w.field, w.note, kindsOf[w.field]})
	}
	add(textKeys, misnaming{on: messageEventKinds | kindSetOf(LLMCalled)})
	return all
}()

// foldKey appends key to dst in lower case and without separators.
func foldKey(dst []byte, key string) []byte {
	for i := range len(key) {
		switch c := key[i]; {
		case c >= 'A' && c <= 'Z':
			dst = append(dst, c+'a'-'A')
		case c != '_' && c != '-' && c != '.':
			dst = append(dst, c)
		}
	}
	return dst
}

// LookupMisnamed reports whether an unknown key in the data of an event of kind k is a well-known
// wrong name. It ignores letter case and separators.
func LookupMisnamed(k Kind, key string) (Misnamed, bool) {
	if len(key) > maxMisnamedKey {
		return Misnamed{}, false
	}
	var buffer [maxMisnamedKey]byte
	m := misnamings[string(foldKey(buffer[:0], key))]
	if !m.on.has(k) {
		return Misnamed{}, false
	}
	return Misnamed{key, m.field, m.note}, true
}

// AppendMisnamed appends the misnamed keys of the last decoded message to dst, at most one for each
// field. The argument k is the kind of the event or of its Reject. A key is left out if the event
// also has the correct field. The keys may share memory with the payload.
func (d *Decoder) AppendMisnamed(dst []Misnamed, k Kind) []Misnamed {
	if k == None {
		return dst
	}
	from := len(dst)
	for _, u := range d.raw.unknown {
		if u.in != dataNames {
			continue
		}
		m, ok := LookupMisnamed(k, u.key)
		if ok && d.raw.get(dataNames.find(m.Field)).isAbsent() &&
			!slices.ContainsFunc(dst[from:], func(other Misnamed) bool { return other.Field == m.Field }) {
			dst = append(dst, m)
		}
	}
	return dst
}
