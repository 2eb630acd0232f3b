package scenario

// AlternativeSettings holds two test values, in YAML, for every setting that affects counting.
// Tests use them to change a setting. For numbers and durations, the first value is high and the
// second is low.
var AlternativeSettings = map[string][2]string{
	"events.type_prefix":     {"com.acme.bot.", "b."},
	"events.max_bytes":       {"100_000", "1024"},
	"events.include_test":    {"true", "false"},
	"chats.idle_timeout":     {"3d", "1m"},
	"chats.idle_timeouts":    {"{web: 9d, whatsapp: 9d, fax: 1s}", "{web: 1s, whatsapp: 1s, voice: 1s}"},
	"chats.operator_timeout": {"9d", "1s"},
	"chats.user_sessions":    {"[web, whatsapp, voice]", "[]"},
	"chats.max_open":         {"2_000_000", "2"},
	"feedback.window":        {"30d", "1s"},
	"feedback.max_messages":  {"2_000_000", "1"},
	"users.windows":          {"[1h, 2d, 100d]", "[1h]"},
	"chats.recontact_window": {"10d", "1m"},
	"users.visit_gap":        {"2d", "1m"},
	"users.retention":        {"900d", "30d"},
	"dedup.window":           {"9d", "0s"},
	"dedup.max_ids":          {"2_000_000", "0"},
	"time.zone":              {"Pacific/Kiritimati", "Pacific/Pago_Pago"}, // UTC+14 and UTC-11
	"time.max_past":          {"9d", "0s"},
	"time.max_future":        {"9d", "0s"},
	"time.max_jump":          {"900d", "1s"},
	"limits.bots":            {"1000", "1"},
	"limits.channels":        {"30", "1"},
	"limits.devices":         {"1000", "1"},
	"limits.browsers":        {"1000", "1"},
	"limits.clicks":          {"2000", "1"},
	"limits.agents":          {"2000", "1"},
	"limits.custom_events":   {"2000", "1"},
	"limits.topics":          {"2000", "1"},
	"limits.segments":        {"2000", "1"},
	"limits.models":          {"2000", "1"},
	"limits.errors":          {"2000", "1"},
	"limits.currencies":      {"2000", "1"},
	"limits.tools":           {"2000", "1"},
	"limits.guardrails":      {"2000", "1"},
	"limits.evaluations":     {"2000", "1"},
	"limits.evaluators":      {"2000", "1"},
	"limits.series":          {"1_000_000", "1"},
}
