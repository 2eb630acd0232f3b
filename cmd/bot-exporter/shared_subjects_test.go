package main

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
)

func TestServeWarnsAboutSubjectsThatOthersMayUse(t *testing.T) {
	testutil.Slow(t)
	url := natstest.Embedded(t).URL()
	for _, c := range []struct {
		name, flags        string
		wantUndo, wantTick bool
	}{
		{"default subjects", "", false, false},
		{"partition", "--partition=0/2 --nats.partition-prefix=bot.q", false, false},
		{"other subjects", "--nats.stream=HELP --nats.subjects=help.>", true, true},
		{"existing stream", "--nats.stream=HELP --nats.subjects=help.>", false, true},
	} {
		flags := []string{"--nats.url=" + url, "--nats.create-stream", "--nats.tick=1m", "--storage.path=" + t.TempDir()}
		d := startServe(t, append(flags, strings.Fields(c.flags)...)...)
		d.Find(regexp.MustCompile(`(caught up)`))
		assert.Equal(t, c.wantUndo, strings.Contains(d.Err.String(), `undo="nats stream rm `), c.name)
		assert.Equal(t, c.wantTick, strings.Contains(d.Err.String(), "remove --nats.tick"), c.name)
	}
}

func TestPartitionsWarnsAboutMappingSubjectsThatOthersMayUse(t *testing.T) {
	code, _, stderr := runCommand(t, "", "partitions", "--count=2", "--nats.subjects=help.>")
	assert.Zero(t, code)
	assert.Contains(t, stderr, "subscribers of help.> no longer receive")

	_, _, stderr = runCommand(t, "", "partitions", "--count=2")
	assert.Empty(t, stderr)
}
