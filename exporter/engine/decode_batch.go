package engine

import (
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/mapping"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// decodedBatch is a batch of messages and their decoded events. Its buffers are reused for later
// batches.
type decodedBatch struct {
	stream.Batch
	config  *config.Config
	decoder *mapping.Decoder
	decoded []decodedMessage // by index in Messages; it may end before Messages does
}

type decodedMessage struct {
	applied stream.Applied   // without its Count
	results []mapping.Result // empty if the message's Skip field is true
}

// decode decodes the messages with indexes in [from, to), and invalidates the results of earlier
// messages. It stops early if a mapping yields so many events that they would need too much memory.
func (b *decodedBatch) decode(cfg *config.Config, from, to int) {
	if b.config != cfg {
		b.config = cfg
		b.decoder = mapping.NewDecoder(cfg.Mapping, cfg.Events)
	}
	b.decoder.Reset()
	b.decoded = b.decoded[:from]
	for i := from; i < to && !b.decoder.IsFull(); i++ {
		m := &b.Messages[i]
		next := decodedMessage{applied: stream.NewApplied(m, 0)} // hashing here saves loading the whole payload into another CPU cache
		if !m.Skip {
			next.results = b.decoder.Decode(m)
		}
		b.decoded = append(b.decoded, next)
	}
}

// decodeNext returns the decoded message with the given index. The caller must hold e.mu, and ask for the messages in order.
func (e *Engine) decodeNext(b *decodedBatch, i int) *decodedMessage {
	cfg := e.decoderConfig.Load()
	to := len(b.Messages)
	if e.settingsPending { // the checkpoint's mapping may have crashed the exporter on a later message
		to = i + 1
	}
	for len(b.decoded) < i { // redelivered messages were skipped
		b.decoded = append(b.decoded, decodedMessage{})
	}
	if settingsChanged := b.config != cfg; settingsChanged || i == len(b.decoded) {
		b.decode(cfg, i, to)
	}
	return &b.decoded[i]
}
