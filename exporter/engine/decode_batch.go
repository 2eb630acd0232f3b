package engine

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// decodedBatch is a batch of messages and their decoded events. Its buffers are reused for later
// batches.
type decodedBatch struct {
	stream.Batch
	config  *event.Config
	decoder *event.Decoder
	results []decodeResult // one result per message; only applied is defined for a message whose Skip field is true
}

type decodeResult struct {
	applied  stream.Applied   // without its Count
	reject   *event.Reject    // nil for a valid event
	misnamed []event.Misnamed // well-known wrong field names in the message
	event    event.Event      // last, so that the small fields share a cache line
}

func (b *decodedBatch) decode(cfg *event.Config) {
	if b.config != cfg {
		b.config = cfg
		b.decoder = event.NewDecoder(*cfg)
	}
	b.results = slices.Grow(b.results[:0], len(b.Messages))[:len(b.Messages)]
	for i := range b.Messages {
		m := &b.Messages[i]
		result := &b.results[i]
		result.applied = stream.NewApplied(m, 0) // hashing here saves loading the whole payload into another CPU cache
		if m.Skip {
			continue
		}
		result.reject = nil
		if err := b.decoder.Decode(m.Header, m.Data, &result.event); err != nil {
			result.reject = err.(*event.Reject) //nolint:errorlint,errcheck // Decode only returns *event.Reject
		}
		kind := result.event.Kind
		if result.reject != nil {
			kind = result.reject.Kind
		}
		clear(result.misnamed) // the keys refer to an earlier payload
		result.misnamed = b.decoder.AppendMisnamed(result.misnamed[:0], kind)
	}
}
