package embedded

import (
	"context"
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"

	"github.com/bot-exporter/bot-exporter/exporter/storage"
)

// A smaller stream is the remedy for a full disk, but NATS must write a stream's new limits to disk
// before it deletes any message. The reserve file holds the space for that.
const (
	reserveName = "reserve"
	reserveSize = 1 << 20
)

// createReserve writes the reserve file, unless it exists or the disk is nearly full.
func createReserve(dir string) error {
	name := filepath.Join(dir, reserveName)
	if _, err := os.Stat(name); err == nil {
		return nil
	}
	if free, err := storage.FreeSpace(dir); err != nil || free < 4*reserveSize {
		return err
	}
	f, err := storage.OS.Create(name)
	if err != nil {
		return err
	}
	data := make([]byte, reserveSize)
	_, _ = rand.Read(data) // never fails; a compressing file system would store zeros in no space
	_, err = f.Write(data)
	return errors.Join(err, f.Close())
}

// ReleaseReserve frees a little space if the disk is full, and reports whether it did. The space is
// reserved again when the disk has room for it.
func (e *Server) ReleaseReserve() bool {
	free, err := storage.FreeSpace(e.dir)
	return err == nil && free < reserveSize && os.Remove(filepath.Join(e.dir, reserveName)) == nil
}

// allowSmallerStream restarts the server with a higher storage limit if that is necessary to shrink a
// stream. NATS refuses every change to a stream while the streams'
// size limits add up to more than its storage limit, which happens after other files have filled
// the disk. It even refuses the change that would resolve this.
func (e *Server) allowSmallerStream(ctx context.Context, c Config) error {
	info, err := e.NATS().Jsz(nil)
	if err != nil {
		return err
	}
	reserved := int64(info.ReservedStore)
	if reserved <= info.Config.MaxStore {
		return nil
	}
	shutdown(e.NATS())
	opts, err := c.options()
	if err != nil {
		return err
	}
	opts.JetStreamMaxStore = reserved
	return e.run(ctx, opts)
}
