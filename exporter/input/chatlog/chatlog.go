// Package chatlog converts a table of past messages, such as the export of a chat platform, into events that are sorted by time.
//
// Read recognizes the columns from their names and from a sample of rows. It then makes three passes, each of which needs a bounded
// amount of memory:
//
//  1. The scanner reduces each row to an entry without message text. It also collects what only a whole column reveals: the format of
//     the times, the roles, and the scales of the ratings.
//  2. The converter interprets the entries, drops those that are not messages, and sorts the others by chat.
//  3. The assembler orders and completes the messages of one chat ID at a time, splits them into chats, and sorts them by time.
//
// Recognition can guess wrong, so Read finally checks whether the chats make sense, and warns if they do not. The rules for particular
// products are in package exports.
package chatlog

import (
	"cmp"
	"context"
	"errors"
	"io"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/input/chatlog/rows"
	"github.com/bot-exporter/bot-exporter/exporter/input/spool"
)

// Read reads a table of messages. If the table is ambiguous, the error lists its columns and shows the flag that resolves the ambiguity.
func Read(ctx context.Context, in io.Reader, o Options) (*Log, error) {
	o.Zone = cmp.Or(o.Zone, time.UTC)
	o.Bot = cmp.Or(cleanName(o.Bot), "bot")
	o.Channel = cmp.Or(cleanName(o.Channel), "web")
	if o.Session == nil {
		o.Session = new(session.Defaults())
	}
	r, err := rows.NewReader(in)
	if err != nil {
		return nil, err
	}
	r, err = r.ChooseRecords(o.responsesAreChats)
	if err != nil {
		return nil, err
	}
	l, r, err := chooseLayout(r, o)
	if err != nil {
		return nil, err
	}
	s := newScanner(l, o)
	defer func() { _ = s.entries.Close() }()
	if err := scanAll(ctx, r, s); err != nil {
		return nil, err
	}
	if err := l.checkRepeatedColumns(o); err != nil {
		return nil, err
	}
	s.fileStarts = r.FileStarts()
	log := &Log{Summary: Summary{Format: r.Format(), Rows: s.rows, Skipped: map[string]int{}}, timings: timingsByBot{}}
	for reason, n := range r.Skipped() {
		log.Summary.Rows += n
		log.Summary.Skipped[reason] = n
	}
	if err := fill(ctx, log, s, o); err != nil {
		return nil, errors.Join(err, log.Close())
	}
	return log, nil
}

func scanAll(ctx context.Context, r *rows.Reader, s *scanner) error {
	for _, row := range s.sample {
		if err := s.scan(row); err != nil {
			return err
		}
	}
	for ctx.Err() == nil {
		row, err := r.Next()
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		if len(row.Cells) > len(s.columns) {
			s.grow(r.Columns())
		}
		if err := s.scan(row); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// fill makes the second and third pass.
func fill(ctx context.Context, log *Log, s *scanner, o Options) error {
	c, err := newConverter(s, &log.Summary)
	if err != nil {
		return err
	}
	defer func() { _ = c.byChat.Close() }()
	if err := s.entries.Each(func(record []byte) error { return cmp.Or(ctx.Err(), c.convert(record)) }); err != nil {
		return err
	}
	if err := cmp.Or(s.entries.Close(), c.checkTimes()); err != nil {
		return err
	}
	log.reviewable = c.ratings.scale != nil
	if c.csat.scale != nil {
		log.csatScale = c.csat.points
	}
	a := &assembler{
		log: log, options: o, pairs: s.allRoles == nil, hasUsers: s.filled[colUser], lacksIDs: s.lacksIDs() && !c.filesAreChats,
		timeouts: o.Session.TimeoutsByChannel(), direction: c.order.direction(s.nested), marksIDs: c.handoverMarks.belongsToIDs(),
		reversed: c.order.reversed(s.nested), usePositions: c.order.positionsAgree(s.column(colPosition) == nil),
	}
	if err := c.byChat.Each(func(key spool.Key, record []byte) error { return cmp.Or(ctx.Err(), a.add(key, record)) }); err != nil {
		return err
	}
	if err := a.flush(); err != nil {
		return err
	}
	if err := checkResult(c, &a.stats); err != nil {
		return err
	}
	describe(c, a)
	return nil
}
