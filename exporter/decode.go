package exporter

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// decoded is a batch with what its messages mean by some settings. It is used again for later batches.
type decoded struct {
	stream.Batch
	by       *event.Config
	decoder  *event.Decoder
	meanings []meaning // of each message; undefined for one to skip
}

type meaning struct {
	event  event.Event
	reject *event.Reject // nil for a valid event
}

func (b *decoded) decode(by *event.Config) {
	if b.by != by {
		b.by, b.decoder = by, event.NewDecoder(*by)
	}
	b.meanings = slices.Grow(b.meanings[:0], len(b.Messages))[:len(b.Messages)]
	for i, m := range b.Messages {
		if m.Skip {
			continue
		}
		is := &b.meanings[i]
		is.reject = nil
		if err := b.decoder.Decode(m.Header, m.Data, &is.event); err != nil {
			is.reject = err.(*event.Reject) //nolint:errorlint,errcheck // Decode returns nothing else
		}
	}
}
