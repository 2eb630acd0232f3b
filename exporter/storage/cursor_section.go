package storage

import (
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// cursorSection is the checkpoint section with the position in each stream of a list. A single stream does not need it.
const (
	cursorSection = "merged_streams"
	cursorVersion = 1
	minPartSize   = 8 // bytes
)

func encodeCursor(c *stream.Cursor) codec.Section {
	return codec.Section{Name: cursorSection, Version: cursorVersion, Write: func(w *codec.Writer) {
		w.Uint(c.First)
		w.String(c.Limit.Stream)
		w.Int(c.Limit.Since)
		w.Int(c.GapUntil)
		w.Int(c.IdleUntil)
		w.Uint(uint64(len(c.Parts)))
		for _, p := range c.Parts {
			w.String(p.Stream)
			w.Int(p.Created.Unix())
			w.Int(int64(p.Created.Nanosecond()))
			w.Uint(p.Seq)
			w.Int(p.Time)
			w.Uint(p.Joined)
			w.Int(p.After)
			w.Int(p.Added)
		}
	}}
}

// decodeCursor completes the checkpoint's position from its sections.
func decodeCursor(cp *engine.Checkpoint, sections []collectors.RawSection) error {
	for _, s := range sections {
		if s.Name != cursorSection {
			continue
		}
		r := codec.NewReader(s.Data)
		c := &stream.Cursor{First: r.Uint()}
		c.Limit = stream.HistoryLimit{Stream: r.String(), Since: r.Int()}
		c.GapUntil = r.Int()
		c.IdleUntil = r.Int()
		for range r.Len(minPartSize) {
			c.Parts = append(c.Parts, stream.Part{
				Stream: r.String(), Created: time.Unix(r.Int(), r.Int()).UTC(), Seq: r.Uint(), Time: r.Int(),
				Joined: r.Uint(), After: r.Int(), Added: r.Int(),
			})
		}
		if r.Close() == nil && s.Version == cursorVersion {
			cp.Cursor = c
		}
	}
	if cp.IsMerged() && (cp.Cursor == nil || len(cp.Cursor.Parts) != len(stream.SplitList(cp.Stream))) {
		return damage(Malformed, "invalid section %s", cursorSection)
	}
	return nil
}
