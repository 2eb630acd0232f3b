package stream

import (
	"math"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// headerSize is the space allowed for message headers, which carry an event's attributes in CloudEvents binary mode.
const headerSize = 8 << 10

// DefaultMaxMsgSize is the recommended max_msg_size of a stream, in bytes.
const DefaultMaxMsgSize = event.DefaultMaxSize + headerSize

// MaxMsgSize returns the max_msg_size that a stream needs for events of up to maxEventSize bytes.
func MaxMsgSize(maxEventSize int) int32 {
	return int32(min(max(maxEventSize+headerSize, DefaultMaxMsgSize), math.MaxInt32))
}
