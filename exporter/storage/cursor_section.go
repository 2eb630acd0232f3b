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
	cursorVersion = 2 // version 1 has neither removed streams nor kinds, and only the gaps of added streams
	minPartSize   = 8 // bytes
	minGapSize    = 3
)

func encodeCursor(c *stream.Cursor) codec.Section {
	return codec.Section{Name: cursorSection, Version: cursorVersion, Write: func(w *codec.Writer) {
		w.Uint(c.First)
		w.String(c.Limit.Stream)
		w.Int(c.Limit.Since)
		w.Int(c.GapUntil)
		w.Int(c.IdleUntil)
		writeParts(w, c.Parts)
		writeParts(w, c.Removed)
		w.Uint(uint64(len(c.Gaps)))
		for _, g := range c.Gaps {
			w.String(g.Stream)
			w.Int(g.From)
			w.Int(g.Until)
		}
	}}
}

func writeParts(w *codec.Writer, parts []stream.Part) {
	w.Uint(uint64(len(parts)))
	for _, p := range parts {
		w.String(p.Stream)
		w.Int(p.Created.Unix())
		w.Int(int64(p.Created.Nanosecond()))
		w.Uint(p.Seq)
		w.Int(p.Time)
		w.Uint(p.Joined)
		w.Int(p.After)
		w.Uint(uint64(p.Kinds))
	}
}

// readPosition reads the fields of a part that every version has.
func readPosition(r *codec.Reader) stream.Part {
	return stream.Part{
		Stream: r.String(), Created: time.Unix(r.Int(), r.Int()).UTC(), Seq: r.Uint(), Time: r.Int(), Joined: r.Uint(), After: r.Int(),
	}
}

func readParts(r *codec.Reader) (parts []stream.Part) {
	for range r.Len(minPartSize) {
		part := readPosition(r)
		part.Kinds = stream.Kinds(r.Uint())
		parts = append(parts, part)
	}
	return parts
}

func readStreams(r *codec.Reader, c *stream.Cursor) {
	c.Parts = readParts(r)
	c.Removed = readParts(r)
	for range r.Len(minGapSize) {
		c.Gaps = append(c.Gaps, stream.Gap{Stream: r.String(), From: r.Int(), Until: r.Int()})
	}
}

func readStreamsV1(r *codec.Reader, c *stream.Cursor) {
	for range r.Len(minPartSize) {
		part := readPosition(r)
		c.Parts = append(c.Parts, part)
		if added := r.Int(); added != 0 {
			c.Gaps = append(c.Gaps, stream.Gap{Stream: part.Stream, Until: added})
		}
	}
}

// decodeCursor completes the checkpoint's position from its sections.
func decodeCursor(cp *engine.Checkpoint, sections []collectors.RawSection) error {
	for _, s := range sections {
		if s.Name != cursorSection || s.Version > cursorVersion {
			continue
		}
		r := codec.NewReader(s.Data)
		c := &stream.Cursor{First: r.Uint()}
		c.Limit = stream.HistoryLimit{Stream: r.String(), Since: r.Int()}
		c.GapUntil = r.Int()
		c.IdleUntil = r.Int()
		if s.Version == 1 {
			readStreamsV1(r, c)
		} else {
			readStreams(r, c)
		}
		if r.Close() == nil && len(c.Parts) > 0 {
			cp.Cursor = c
		}
	}
	if cp.IsMerged() && (cp.Cursor == nil || len(cp.Cursor.Parts) != len(stream.SplitList(cp.Stream))) {
		return damage(Malformed, "invalid section %s", cursorSection)
	}
	return nil
}
