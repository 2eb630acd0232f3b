package event

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestMisnamedKeysAreFoundByBothParsers(t *testing.T) {
	for data, want := range map[string][]Misnamed{
		`"prompt_tokens":1,"completionTokens":2`: {{"prompt_tokens", "input_tokens", ""}, {"completionTokens", "output_tokens", ""}},
		`"InputTokens":1,"prompt_tokens":1`:      {{"InputTokens", "input_tokens", ""}},
		`"latency":1`:                            {{"latency", "duration", "Its unit is seconds"}},
		`"session_id":"c","user_id":"u"`:         {{"session_id", "chat", ""}, {"user_id", "user", ""}},
		`"prompt":"Hello"`:                       {{"prompt", "", ""}},
		`"session_id":"c","chat":"c"`:            nil, // the correct field is present
		`"is_fallback":true`:                     nil, // LLM calls have no fallback field
		`"agent":{"id":"a","latency":1}`:         nil,
		`"segment_id":"s","Segment":"s"`:         nil,
		`"tenant":"t"`:                           nil,
	} {
		for parser, extra := range map[string]string{"fast": "", "slow": `,"tags":["text"]`} {
			t.Run(parser+" "+data, func(t *testing.T) {
				d, e := NewDecoder(Config{}), Event{}
				require.NoError(t, d.Decode(nil, []byte(`{"specversion":"1.0","id":"1","source":"/b","type":"bot.llm.called","text":"x",`+
					`"data":{"bot":"b","channel":"web","provider":"p","model":"m",`+data+extra+`}}`), &e))
				require.Equal(t, want, d.AppendMisnamed(nil, e.Kind))
			})
		}
	}
}

func TestEveryWrongNameLeadsToItsField(t *testing.T) {
	for _, w := range wrongNames {
		require.NotZero(t, dataNames.find(w.field), w.field)
		for key := range strings.FieldsSeq(w.keys) {
			require.Zero(t, dataNames.find(key), "%s is a real field", key)
			require.Equal(t, w.field, misnamings[string(foldKey(nil, key))].field, key)
		}
	}
}

func TestEnvMarksTestTrafficInAnyLetterCase(t *testing.T) {
	for env, want := range map[string]bool{
		"test": true, "TEST": true, "tEsT": true, "": false, "prod": false, "testing": false, "teſt": false,
	} {
		require.Equal(t, want, (&Event{Env: env}).IsTest(), env)
	}
}

func TestCommonWrongNamesAreKnownForTheirKinds(t *testing.T) {
	for kind, fields := range map[Kind]map[string]string{
		MessageBot:      {"ASSISTANT-ID": "bot", "end.user": "user", "msg_id": "message", "lang": "language", "is_fallback": "fallback", "text": ""},
		ChatEnded:       {"is_resolved": "resolved", "environment": "env"},
		FeedbackGiven:   {"thumbs": "rating"},
		CSATSubmitted:   {"stars": "score"},
		EvaluationGiven: {"Score": "score"},
		ToolCalled:      {"function": "tool", "error_code": "error"},
		LLMCalled: {
			"vendor": "provider", "model_name": "model", "agent_name": "agent", "usage": "input_tokens", "cost_usd": "cost",
			"cached_content_token_count": "cache_read_tokens", "cache_creation_input_tokens": "cache_write_tokens",
			"thinking_tokens": "reasoning_tokens", "ttft": "time_to_first_chunk",
		},
	} {
		for key, want := range fields {
			m, ok := LookupMisnamed(kind, key)
			require.True(t, ok, key)
			require.Equal(t, want, m.Field, key)
		}
	}
}
