package main

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
)

func TestPartitionsAreCreatedWithTheirLimitsAndThenPassTheCheck(t *testing.T) {
	mappings := map[string]string{"bot.events.*.*.*": "bot.p.{{partition(2,1,2,3)}}.{{wildcard(1)}}.{{wildcard(2)}}.{{wildcard(3)}}"}
	server := natstest.EmbeddedWith(t, embedded.Config{NoSync: true, Mappings: mappings})
	partitions := func(flags string) string {
		return transcript(t, "partitions --count=2 --nats.url="+server.URL()+" "+flags)
	}

	assert.Regexp(t, `(?s)^error: .*BOT_EVENTS_1.*not set up correctly for 2 partitions; fix the errors listed above\nexit code 1\n$`, partitions("--check"))
	assert.Regexp(t, `^created 0 of 2 streams: none\n! .*replicas.*\nexit code 1\n$`, partitions("--create --replicas=3"))
	assert.Equal(t, "created 2 of 2 streams: BOT_EVENTS_0 BOT_EVENTS_1\n", partitions("--create --nats.create-max-age=22d"))
	assert.Equal(t, "created 0 of 2 streams: none\n", partitions("--create"))
	const hint = "hint: stream BOT_EVENTS_%[1]d already exists and keeps events for 22d; to change that, run nats stream edit BOT_EVENTS_%[1]d --max-age=30d\n"
	assert.Equal(t, "created 0 of 2 streams: none\n"+fmt.Sprintf(hint, 0)+fmt.Sprintf(hint, 1), partitions("--create --nats.create-max-age=30d"))
	assert.Regexp(t, `^created .*\n(hint: .*\n)*streams and subject mappings are correct for 2 partitions; servers checked: \S+\n$`, partitions("--create --check"))
	assert.Equal(t, "partitions: 2\n", partitions("--show=helm"))
}
