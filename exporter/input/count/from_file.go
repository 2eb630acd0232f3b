// Package count applies historical events from a file or a stream to a collectors.Set, for the
// offline analysis commands. It keeps no checkpoint, but it must produce the same KPIs as the
// exporter does for the same messages.
package count

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/input/eventfile"
	"github.com/bot-exporter/bot-exporter/exporter/mapping"
)

// Result summarizes the messages that File read.
type Result struct {
	Messages uint64
	Rejected map[event.Reason]uint64
	Dated    DatedRejections
	Warnings []string // problems with the file's timestamps, one sentence each
	// TempFileErr is the reason why a large file had to be sorted in memory, or nil. It does not affect the counts.
	TempFileErr error
}

// Valid returns the number of messages that were not rejected.
func (r Result) Valid() uint64 {
	valid := r.Messages
	for _, n := range r.Rejected {
		valid -= n
	}
	return valid
}

// Applier receives messages. It is usually a *collectors.Set.
type Applier interface {
	Apply(stored int64, e *event.Event, reject *event.Reject) collectors.Disposition
}

// Order is the order in which File applies messages.
type Order uint8

const (
	// FileOrder treats the file as a stream, whose messages are counted as they arrive.
	FileOrder Order = iota
	// TimeOrder sorts the messages by time, unless the file records when they were stored. Such a
	// file is a copy of a stream, and its first valid event is enough to recognize it.
	TimeOrder
)

// File applies the messages in a file to set as if they came from a stream. It accepts every format
// that package eventfile reads, and eventfile.Clock assigns the stored times.
func File(ctx context.Context, cfg config.Config, set Applier, in io.Reader, order Order) (Result, error) {
	result := Result{Rejected: map[event.Reason]uint64{}, Dated: DatedRejections{}}
	var applied sequence
	apply := func(stored int64, e *event.Event, reject *event.Reject) {
		isIgnored := cfg.Mapping != nil && reject == nil && e.IsTick()
		if !isIgnored {
			result.Messages++
		}
		if set.Apply(stored, e, reject) == collectors.Rejected && reject == nil {
			reject = e.Incomplete()
			result.Dated.add(stored, reject)
		}
		if reject != nil {
			result.Rejected[reject.Reason]++
		} else {
			applied.observe(stored, e)
		}
	}
	var clock eventfile.Clock
	decoder := mapping.NewDecoder(cfg.Mapping, cfg.Events)
	decode := func(f func(*eventfile.Decoded) error) error {
		if cfg.Mapping != nil {
			return eventfile.DecodeMapped(in, decoder, &clock, f)
		}
		return eventfile.Decode(in, event.NewDecoder(cfg.Events), &clock, f)
	}
	var err error
	if order == FileOrder {
		err = decode(func(m *eventfile.Decoded) error {
			result.Dated.addFromFile(m)
			apply(m.Stored, &m.Event, m.Reject)
			return nil
		})
	} else {
		sorter := eventSorter{cfg: cfg.Events}
		if cfg.Mapping != nil {
			sorter.cfg.Mapped = true
			sorter.inheritance = newSortedInheritance(cfg.KPIs)
		}
		order, err = applySorted(ctx, &sorter, decode, result.Dated, apply)
		result.TempFileErr = sorter.tempFileErr
	}
	if err != nil {
		return result, fmt.Errorf("read events: %w", err)
	}
	result.Warnings = clock.MissingTimeWarnings()
	if order == FileOrder {
		result.Warnings = clock.Warnings()
	}
	result.Warnings = append(result.Warnings, applied.warnings()...)
	result.Warnings = append(result.Warnings, decoder.ZoneWarnings()...)
	return result, nil
}

// applySorted implements TimeOrder, and returns the order that it has used.
func applySorted(ctx context.Context, s *eventSorter, decode func(func(*eventfile.Decoded) error) error, dated DatedRejections,
	apply applyFunc) (order Order, err error) {
	defer func() { err = errors.Join(err, s.sorter.Close()) }()
	order = TimeOrder
	seenValid := false
	err = decode(func(m *eventfile.Decoded) error {
		dated.addFromFile(m)
		if !seenValid && m.Reject == nil {
			seenValid = true
			if m.HasStoredTime {
				order = FileOrder
				if err := s.each(ctx, apply); err != nil { // the rejected messages at the start of the file
					return err
				}
			}
		}
		if order == TimeOrder {
			return s.add(m.Stored, &m.Event, m.Reject)
		}
		apply(m.Stored, &m.Event, m.Reject)
		return nil
	})
	if err == nil && order == TimeOrder {
		err = s.each(ctx, apply)
	}
	return order, err
}
