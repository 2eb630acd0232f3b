package jetstream

import (
	"fmt"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// checkForeignRetention returns ErrRetention unless the stream keeps its messages regardless of consumers. It must be called before a
// consumer is created, because consumers determine what such a stream keeps for its owner.
func checkForeignRetention(c *jetstream.StreamConfig) error {
	var problem string
	switch c.Retention {
	case jetstream.InterestPolicy:
		problem = "has interest retention, so it would delete messages while the exporter is down"
	case jetstream.WorkQueuePolicy:
		problem = "is a work queue, so it deletes each message that a consumer has read"
	default:
		return nil
	}
	return fmt.Errorf("%w: stream %s %s; a mapping needs limits retention, so use the bridge in %s instead",
		ErrRetention, c.Name, problem, stream.BridgeGuide)
}

// adviseOnForeign replaces Advise for a stream that belongs to someone else. It lists only the settings that can remove a message before
// the exporter has read it, and asks for no changes, because the stream's other users may depend on them.
func adviseOnForeign(info *jetstream.StreamInfo, now time.Time) (out []stream.Advice) {
	const shortAge = 24 * time.Hour
	c := &info.Config
	fillsQuickly := func(used uint64, limit int64) bool {
		return isNearlyFull(used, limit) && now.Sub(info.State.FirstTime) < shortAge
	}
	advise := func(when bool, setting, reason string, args ...any) {
		if when {
			reason = fmt.Sprintf(reason, args...) + ", so the exporter can miss messages, especially while it is down"
			out = append(out, stream.Advice{Setting: setting, Reason: reason})
		}
	}
	advise(c.Storage != jetstream.FileStorage, "storage", "the stream loses its messages when the NATS server stops")
	advise(c.MaxAge > 0 && c.MaxAge < shortAge, "max_age", "the stream deletes messages after %s", c.MaxAge)
	advise(fillsQuickly(info.State.Msgs, c.MaxMsgs), "max_msgs", "the stream's limit of %d messages lasts about a day or less", c.MaxMsgs)
	advise(fillsQuickly(info.State.Bytes, c.MaxBytes), "max_bytes", "the stream's limit of %d bytes lasts about a day or less", c.MaxBytes)
	advise(c.MaxMsgsPerSubject > 0, "max_msgs_per_subject", "the stream keeps only the last %d messages of each subject",
		c.MaxMsgsPerSubject)
	return out
}

func isNearlyFull(used uint64, limit int64) bool {
	const nearlyFull = 0.9 // a stream deletes whole messages, so it stays below its size limit
	return limit > 0 && float64(used) >= nearlyFull*float64(limit)
}

// editCommand returns the start of a command that edits the stream. Without --no-ack, the command would switch acknowledgments on.
func editCommand(c *jetstream.StreamConfig) string {
	if c.NoAck {
		return "nats stream edit " + c.Name + " --no-ack"
	}
	return "nats stream edit " + c.Name
}
