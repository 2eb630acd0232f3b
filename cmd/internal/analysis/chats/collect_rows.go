package chats

import (
	"cmp"
	"encoding/binary"
	"encoding/gob"
	"errors"
	"hash/maphash"
	"io"
	"maps"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/klauspost/compress/flate"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// Row holds everything that the exported table of chats shows about one chat.
type Row struct {
	OpenRow
	End            session.Chat       // zero while the chat is open
	RepeatContacts int64              // 1 if the same user's next chat started soon after this chat, otherwise 0
	Names          [Custom + 1]string // the chat's values of each Dimension, joined by "; "; only failed tools are listed
}

// OpenRow is the part of a Row that is kept while the chat is open. It is small because many chats
// can be open at once.
type OpenRow struct {
	Chat, Source string
	Version      string // the first version of the bot that the chat's events name
	User         uint64 // hash of the latest user ID in the chat's events; 0 while unknown
	Start, Last  int64  // Unix nanoseconds
	Initiator    session.Initiator
	Cause        event.Cause // cause of the first handover request
	Via          event.Via
	Counters
}

// Rows collects one Row per chat. A row cannot be written as soon as its chat ends, because CSAT
// ratings can still arrive. The rows of ended chats are therefore kept in memory, in compressed
// form.
type Rows struct {
	*Reader

	Unassigned   Counters             // totals of the events that belong to no chat
	SourceStart  map[string]time.Time // start of the first chat from each event source
	VersionStart map[string]time.Time // start of the first chat of each version of a bot

	currencies []string
	seed       maphash.Seed
	open       map[*Chat]*OpenRow
	// late holds the counter updates that arrive after a chat has ended, keyed by session number.
	// Each update is two varints: the index into Counters and the amount to add.
	late     map[uint32][]byte
	cameBack map[uint32]bool // session numbers of the chats that had a repeat contact

	ended      net.Buffers
	compressor *flate.Writer
	encoder    *gob.Encoder
	err        error
}

type buffers net.Buffers

func (b *buffers) Write(p []byte) (int, error) {
	*b = append(*b, slices.Clone(p))
	return len(p), nil
}

// NewRows returns an empty Rows and the collectors.Set that feeds it. The caller applies all events
// to the set.
func NewRows(cfg collectors.Config) (*Rows, *collectors.Set) {
	reader, set := New(cfg)
	r := &Rows{
		Reader: reader, SourceStart: map[string]time.Time{}, VersionStart: map[string]time.Time{},
		currencies: []string{"USD"}, seed: maphash.MakeSeed(),
		open: map[*Chat]*OpenRow{}, late: map[uint32][]byte{}, cameBack: map[uint32]bool{},
	}
	r.ForgetEnded, r.OnFact, r.OnEnd = true, r.onFact, r.onEnd
	r.OnRepeatContact = func(session uint32) { r.cameBack[session] = true }
	r.compressor, r.err = flate.NewWriter((*buffers)(&r.ended), flate.BestSpeed)
	r.encoder = gob.NewEncoder(r.compressor)
	return r, set
}

func (r *Rows) onFact(c *Chat, f *session.Fact) {
	row := r.open[c]
	switch {
	case f.Chat == "":
		if r.Selects(c.Membership.OfEvents()) {
			r.count(f, func(index int, delta int64) { r.Unassigned[index] += delta })
		}
		return
	case c.Ended:
		r.count(f, func(index int, delta int64) {
			r.late[c.session] = binary.AppendVarint(binary.AppendVarint(r.late[c.session], int64(index)), delta)
		})
		return
	case row == nil:
		row = &OpenRow{Chat: c.ID}
		r.open[c] = row
	}
	r.count(f, func(index int, delta int64) { row.Counters[index] += delta })
	if f.Session == 0 {
		return
	}
	if row.Start == 0 {
		row.Start, row.Source = f.At, strings.Clone(f.Source)
		keepEarliest(r.SourceStart, row.Source, row.Start)
	}
	if row.Version == "" && f.Version != "" {
		row.Version = r.Values[r.Intern(DimensionValue{Version, f.Version, ""})].Name // all rows share this copy
		keepEarliest(r.VersionStart, row.Version, row.Start)
	}
	row.Start, row.Last = min(row.Start, f.At), f.Clock
	if f.User != "" {
		row.User = maphash.Comparable(r.seed, [3]string{f.Bot, f.Channel, f.User})
	}
	row.Initiator = max(row.Initiator, f.Initiator)
	if f.FirstRequest {
		row.Cause, row.Via = f.Cause, f.Via
	}
}

func keepEarliest(starts map[string]time.Time, name string, start int64) {
	if at := time.Unix(0, start); starts[name].IsZero() || at.Before(starts[name]) {
		starts[name] = at
	}
}

func (r *Rows) onEnd(c *Chat, end *session.Chat) {
	if r.Selects(c.Membership.Counted) {
		row := r.row(c)
		row.End = *end
		r.err = errors.Join(r.err, r.encoder.Encode(row))
	}
	delete(r.open, c)
}

func (r *Rows) row(c *Chat) *Row {
	row := &Row{OpenRow: *r.open[c]}
	row.Names[Segment] = r.Values[c.Membership.Counted].Name
	for _, n := range c.ValueIDs {
		t := r.Values[n]
		if t.Error != "" {
			t.Name += ": " + t.Error
		} else if t.Dimension == Tool {
			continue
		}
		if names := &row.Names[t.Dimension]; *names == "" {
			*names = t.Name
		} else {
			*names += "; " + t.Name
		}
	}
	return row
}

// Each calls do for each ended chat in the order in which they ended, and then for each open chat
// in the order in which they were opened. It may be called only once.
func (r *Rows) Each(do func(*Row) error) error {
	if err := errors.Join(r.err, r.compressor.Close()); err != nil {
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
			index, n := binary.Varint(late)
			delta, m := binary.Varint(late[n:])
			row.Counters[index] += delta
			late = late[n+m:]
		}
		if r.cameBack[row.End.Session] {
			row.RepeatContacts = 1
		}
		if err := do(&row); err != nil {
			return err
		}
	}
	for _, c := range slices.SortedFunc(maps.Keys(r.open), func(a, b *Chat) int { return cmp.Compare(a.session, b.session) }) {
		switch {
		case c.session != 0 && r.Selects(c.Membership.Counted):
			if err := do(r.row(c)); err != nil {
				return err
			}
		case c.session == 0 && r.Selects(c.Membership.OfEvents()): // the events have a chat ID but never opened a chat
			for i, n := range r.open[c].Counters {
				r.Unassigned[i] += n
			}
		}
	}
	return nil
}
