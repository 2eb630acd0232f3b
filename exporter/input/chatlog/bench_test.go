package chatlog

import (
	"bytes"
	"io"
	"runtime"
	"strconv"
	"testing"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// generatedTable reads as a CSV file in which every chat has its own user, and the chats are in no order.
type generatedTable struct {
	rows, rowsPerChat, next int
	pending                 bytes.Buffer
}

func (g *generatedTable) Read(p []byte) (int, error) {
	if g.next == 0 {
		g.pending.WriteString("id,conversation_id,user_id,role,timestamp,text\n")
	}
	for ; g.next < g.rows && g.pending.Len() < len(p); g.next++ {
		chat, turn := int64(g.next/g.rowsPerChat), int64(g.next%g.rowsPerChat)
		b := strconv.AppendInt(g.pending.AvailableBuffer(), int64(g.next), 10)
		b = strconv.AppendInt(append(b, ",chat-"...), chat, 10)
		b = strconv.AppendInt(append(b, ",user-"...), chat, 10)
		b = append(b, [...]string{",user,", ",assistant,"}[turn%2]...)
		b = strconv.AppendInt(b, 1740823200+chat*7919%5_000_000+turn, 10)
		g.pending.Write(append(b, ",\"Where is my parcel, please?\"\n"...))
	}
	if g.pending.Len() == 0 {
		return 0, io.EOF
	}
	return g.pending.Read(p)
}

// BenchmarkRead reports the time per row and the memory that the process has obtained, for reading a table and listing its events.
func BenchmarkRead(b *testing.B) {
	for _, rows := range []int{1_000_000, 10_000_000} {
		b.Run(strconv.Itoa(rows), func(b *testing.B) {
			for b.Loop() {
				log := mustRead(b, &generatedTable{rows: rows, rowsPerChat: 4}, Options{})
				if err := log.Each(func(int, *event.Event) error { return nil }); err != nil {
					b.Fatal(err)
				}
				_ = log.Close()
			}
			var memory runtime.MemStats
			runtime.ReadMemStats(&memory)
			b.ReportMetric(float64(memory.Sys)/1e6, "MB")
			b.ReportMetric(float64(b.Elapsed())/float64(b.N*rows), "ns/row")
		})
	}
}
