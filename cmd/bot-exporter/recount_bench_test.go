package main

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/desksim"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// BenchmarkRecount compares a recount with the first count of a million small messages in 22 days, with a mapping. Every chat has a
// new user, and the exporter has the memory limit that the manual's formula gives.
func BenchmarkRecount(b *testing.B) {
	const chats, stateSize = 333_334, 57e6
	const limit = 64e6 + 2*stateSize
	start := time.Now().Add(-22*oneDay - time.Hour)
	server := natstest.Embedded(b)
	config := jetstream.StreamConfig{Name: "SUPPORT", Subjects: []string{"support.>"}}
	require.NoError(b, server.Restore(b.Context(), config, func(yield func(embedded.Message) bool) {
		for i := range 3 * chats {
			fields := []string{`"question","bot":"shop","channel":"web","user":"u` + fmt.Sprint(i) + `"`, `"answer"`, `"closed"`}[i%3]
			at := start.Add(22 * oneDay / (3 * chats) * time.Duration(i))
			if !yield(embedded.Message{Subject: "support.bot", Stored: at, Data: fmt.Appendf(nil, `{"chat":"c%d","event":%s}`, i/3, fields)}) {
				return
			}
		}
	}))
	storage := "--storage.path=" + b.TempDir()
	serve := exec.Command(proctest.Program(b), storage, "--nats.url="+server.URL(), "--nats.stream=SUPPORT",
		"--mapping.file="+testutil.TempFile(b, "support.jq", desksim.Mapping), "--web.listen-address=127.0.0.1:0")
	serve.Env = []string{fmt.Sprintf("GOMEMLIMIT=%.0f", 0.9*limit)}
	exporter := proctest.Listening(proctest.Start(b, serve))
	exporter.Ready()
	const cpu = "process_cpu_seconds_total"
	first := exporter.Value(cpu)
	recounts := 0
	for b.Loop() {
		proctest.Run(b, exec.Command(proctest.Program(b), "recount", storage))
		recounts++
		exporter.Until("the recount has finished", func() bool { return strings.Count(exporter.Err.String(), "recounted the stream") == recounts })
	}
	each := (exporter.Value(cpu) - first) / float64(recounts)
	b.ReportMetric(each, "CPU-s")
	b.ReportMetric(each/first, "recount/first")
}
