package cli

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/config"
)

func TestLoggerFollowsItsFlagsAndTheConfiguration(t *testing.T) {
	var text strings.Builder
	log := parse(t, func(c FlagSet) *LogFlags { return AddLogFlags(c, "info") }, "--log.level=ERROR", "--log.format=json").NewLogger(&text)
	log.WarnConfig("hidden")
	log.ApplyConfig(config.Config{LogLevel: "warn"})
	log.WarnConfig("shown")
	assert.Regexp(t, `^{.*"level":"WARN",.*"msg":"possible configuration mistake","warning":"shown"}\n$`, text.String())
	assert.Same(t, log.Limiter, log.Handler())
}
