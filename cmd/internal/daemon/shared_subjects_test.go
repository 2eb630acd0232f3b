package daemon

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
)

func TestRemoveStreamCommandSelectsTheSameStream(t *testing.T) {
	for want, source := range map[string]jetstream.Options{
		"nats stream rm 'A;B'":                        {Stream: "A;B"},
		"nats stream rm A --js-domain=hub":            {Stream: "A", API: jetstream.API{Domain: "hub"}},
		"nats stream rm A --js-api-prefix='$JS.bots'": {Stream: "A", API: jetstream.API{Prefix: "$JS.bots"}},
	} {
		assert.Equal(t, want, removeStreamCommand(source))
	}
}

func TestTicksOnSharedSubjectsCauseAWarning(t *testing.T) {
	logged := func(subject string, tick time.Duration) string {
		var log strings.Builder
		d := daemon{tick: tick, log: cli.Logger{Logger: slog.New(slog.NewTextHandler(&log, nil))}}
		d.source.Subjects = []string{subject}
		d.warnAboutSharedTickSubject()
		return log.String()
	}
	assert.Contains(t, logged("chat.>", time.Minute), "subject=chat.tick")
	assert.Empty(t, logged("chat.>", 0))
	assert.Empty(t, logged("bot.events.>", time.Minute))
}
