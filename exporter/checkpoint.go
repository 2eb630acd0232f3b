package exporter

import (
	"errors"
	"fmt"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// Checkpoint is the state together with the position that led to it. Both are written, or neither.
type Checkpoint struct {
	stream.Position
	Fingerprint string // of the settings that affect the numbers
	KeyID       string // names the key of the pseudonyms without revealing it

	History []stream.Applied // some of the messages applied, oldest first: where the stream differs from them, the broker lost its tail
	Gate    uint64           // sequence up to which nothing may be shown, because pages showed as many messages before the stream lost some
	Lost    uint64           // messages that were applied or shown before the broker lost them

	Sections []codec.Section         // for Save to write
	Raw      []collectors.RawSection // read by Load
	Size     int64                   // bytes written by Save or read by Load
}

// open returns the state, and the settings that it was made with. It fails when the checkpoint is of another partition or key:
// continuing would mix numbers with different meanings.
func (cp *Checkpoint) open(c config.Config) (*collectors.Set, config.Config, error) {
	if was := config.PartitionOf(cp.Fingerprint).String(); was != c.Partition.String() {
		return nil, c, fmt.Errorf("checkpoint does not fit: --partition is %s, the checkpoint has %s; give each partition a storage path of "+
			"its own; another number of partitions needs new streams, too: see deploy/partitions.md", c.Partition, was)
	}
	if cp.KeyID != c.KeyID {
		return nil, c, fmt.Errorf("checkpoint does not fit: key id is %s, the checkpoint has %s; if --users.key-file is new here, leave it "+
			"out; else put the key that the checkpoint was made with "+
			"into users.key beside it, or where --users.key-file says; a second exporter gets its key with a backup of the first: see Replicas in "+
			"deploy/operations.md; "+
			"only if the key is lost for good, bot-exporter users rekey keeps the totals and forgets who the users are", c.KeyID, cp.KeyID)
	}
	c = c.WithFingerprint(cp.Fingerprint)
	set := collectors.New(c.KPIs)
	if err := set.Restore(cp.Raw); err != nil {
		return nil, c, unreadable(err)
	}
	return set, c, nil
}

func unreadable(err error) error {
	return fmt.Errorf("checkpoint does not fit: %w; start the version of the program that wrote it; or, %s", err, CountAgain)
}

// CountAgain says how to start without the checkpoints, and what that costs. Other files and folders of the storage path are
// still needed: the key of the users, and the streams of an embedded NATS server.
const CountAgain = "to count again what the stream still holds, move the files checkpoint-* out of the folder checkpoints in " +
	"--storage.path: what only they know is lost, such as the totals of messages that the stream has dropped"

// Store keeps checkpoints and what pages showed. One goroutine at a time calls its methods, except SetShown, which may run
// concurrently with the others.
type Store interface {
	// Load returns the newest intact checkpoint, ErrNoCheckpoint, or ErrDamaged when none is intact. Any other error
	// must stop the start: a state that cannot be read is not an empty state.
	Load() (*Checkpoint, error)
	// Save writes a checkpoint so that a crash at any moment leaves either it or the previous one.
	Save(*Checkpoint) error
	// Shown returns the position of the last page, of the message only sequence and count; zero when there was none.
	// After a power cut it may be older, or damaged, which is an error.
	Shown() (stream.Position, error)
	// SetShown replaces it so that it survives the end of the process. It runs for every page, so it must not wait for the
	// disk.
	SetShown(stream.Position) error
	// Close releases the storage for another process.
	Close() error
}

// Errors of Load.
var (
	ErrNoCheckpoint = errors.New("no checkpoint")           // none was ever saved
	ErrDamaged      = errors.New("no checkpoint is intact") // there are some, all damaged
)
