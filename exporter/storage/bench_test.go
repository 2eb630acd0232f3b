package storage_test

import (
	"io"
	"testing"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
)

// users returns a checkpoint with a section that resembles the table of known users, with 32 bytes
// for each of n users.
func users(n int) *engine.Checkpoint {
	return &engine.Checkpoint{Sections: []codec.Section{{Name: "users", Write: func(w *codec.Writer) {
		for i := range uint64(n) {
			for j := range uint64(4) {
				w.Word(i*0x9E3779B97F4A7C15 + j)
			}
		}
	}}}}
}

const entries = 1_000_000

func BenchmarkEncode(b *testing.B) {
	b.SetBytes(32 * entries)
	b.ReportAllocs()
	for b.Loop() {
		must(b, storage.Encode(io.Discard, users(entries)))
	}
}

// BenchmarkLoad measures loading a checkpoint from the operating system's page cache, including the
// verification of all checksums.
func BenchmarkLoad(b *testing.B) {
	s := open(b, b.TempDir())
	save(b, s, users(entries))
	b.SetBytes(32 * entries)
	b.ReportAllocs()
	for b.Loop() {
		if _, err := s.Load(); err != nil {
			b.Fatal(err)
		}
	}
}
