package chats

import (
	"encoding/binary"
	"encoding/gob"
	"errors"
	"hash/maphash"
	"io"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/klauspost/compress/flate"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// Row is all that a table tells of a chat.
type Row struct {
	Begun
	End      session.Chat       // zero while it goes on
	CameBack int64              // in so many chats soon after it
	Names    [Custom + 1]string // of what took part, by aspect; of tools, those that failed
}

// Begun is what is kept of a chat that goes on: there are many.
type Begun struct {
	Chat, Source string
	Person       uint64 // last named; 0 while unknown
	Start, Last  int64  // Unix nanoseconds
	Initiator    session.Initiator
	Cause        event.Cause // of the first request for a human
	Via          event.Via
	Numbers
}

// Rows has a row for each chat. Those that ended are kept small, since votes can still come.
type Rows struct {
	*Reader

	Loose Numbers              // of no chat
	First map[string]time.Time // when the first chat of each source started

	currencies []string
	seed       maphash.Seed
	open       map[*Chat]*Begun
	late       map[uint32][]byte // by session: what came after the end, as pairs of a number's place and what to add
	left       map[uint64]uint32 // the last session of each person
	back       map[uint32]int64  // by session: chats with which the person came back

	ended  net.Buffers
	packed *flate.Writer
	pack   *gob.Encoder
	err    error
}

type buffers net.Buffers

func (b *buffers) Write(p []byte) (int, error) {
	*b = append(*b, slices.Clone(p))
	return len(p), nil
}

// NewRows returns Rows, and the Set in which all events are to be counted.
func NewRows(cfg collectors.Config) (*Rows, *collectors.Set) {
	reader, set := New(cfg)
	r := &Rows{
		Reader: reader, First: map[string]time.Time{}, currencies: []string{"USD"}, seed: maphash.MakeSeed(),
		open: map[*Chat]*Begun{}, late: map[uint32][]byte{}, left: map[uint64]uint32{}, back: map[uint32]int64{},
	}
	r.Brief, r.Fact, r.End = true, r.fact, r.end
	r.packed, r.err = flate.NewWriter((*buffers)(&r.ended), flate.BestSpeed)
	r.pack = gob.NewEncoder(r.packed)
	return r, set
}

func (r *Rows) fact(c *Chat, f *session.Fact) {
	row := r.open[c]
	switch {
	case f.Chat == "":
		r.count(f, func(what int, by int64) { r.Loose[what] += by })
		return
	case c.Over:
		r.count(f, func(what int, by int64) {
			r.late[c.session] = binary.AppendVarint(binary.AppendVarint(r.late[c.session], int64(what)), by)
		})
		return
	case row == nil:
		row = &Begun{Chat: c.ID}
		r.open[c] = row
	}
	r.count(f, func(what int, by int64) { row.Numbers[what] += by })
	if f.Session == 0 {
		return
	}
	if row.Start == 0 {
		row.Start, row.Source = f.At, strings.Clone(f.Source)
		if at := time.Unix(0, f.At); r.First[row.Source].IsZero() || at.Before(r.First[row.Source]) {
			r.First[row.Source] = at
		}
	}
	row.Start, row.Last = min(row.Start, f.At), f.Clock
	if f.User != "" {
		row.Person = maphash.Comparable(r.seed, [3]string{f.Bot, f.Channel, f.User})
	}
	row.Initiator = max(row.Initiator, f.Initiator)
	if f.Recontacts != 0 {
		r.back[r.left[row.Person]]++
	}
	if f.FirstRequest {
		row.Cause, row.Via = f.Cause, f.Via
	}
}

func (r *Rows) end(c *Chat, end *session.Chat) {
	row := r.row(c)
	delete(r.open, c)
	row.End = *end
	if end.Started && row.Person != 0 {
		r.left[row.Person] = c.session
	}
	r.err = errors.Join(r.err, r.pack.Encode(row))
}

func (r *Rows) row(c *Chat) *Row {
	row := &Row{Begun: *r.open[c]}
	for _, n := range c.Things {
		t := r.Things[n]
		if t.Error != "" {
			t.Name += ": " + t.Error
		} else if t.Aspect == Tool {
			continue
		}
		if names := &row.Names[t.Aspect]; *names == "" {
			*names = t.Name
		} else {
			*names += "; " + t.Name
		}
	}
	return row
}

// Each calls a function with each chat, in the order of their ends, then with those that go on. It can be called once.
func (r *Rows) Each(do func(*Row) error) error {
	if err := errors.Join(r.err, r.packed.Close()); err != nil {
		return err
	}
	for read := gob.NewDecoder(flate.NewReader(&r.ended)); ; {
		var row Row
		if err := read.Decode(&row); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return err
		}
		for late := r.late[row.End.Session]; len(late) > 0; {
			what, n := binary.Varint(late)
			by, m := binary.Varint(late[n:])
			row.Numbers[what] += by
			late = late[n+m:]
		}
		row.CameBack = r.back[row.End.Session]
		if err := do(&row); err != nil {
			return err
		}
	}
	for c, row := range r.open {
		if c.session == 0 { // nobody wrote in it
			for i, n := range row.Numbers {
				r.Loose[i] += n
			}
			continue
		}
		if err := do(r.row(c)); err != nil {
			return err
		}
	}
	return nil
}
