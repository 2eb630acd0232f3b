package embedded

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/bot-exporter/bot-exporter/exporter/storage"
)

const (
	superviseInterval = time.Second
	probeSize         = 1 << 20 // a disk with less free space counts as full
	assumedFreeSpace  = 1 << 40 // used if the free space is unknown; the NATS server assumes the same
)

// supervise restarts the NATS server if it rejects messages although the disk has room for them.
// This happens in two cases. First, the server stops writing permanently after a failed write, for
// example on a full disk. Second, its storage limit is computed at startup and does not grow when
// disk space is freed. A failed restart is retried.
func (e *Server) supervise(ctx context.Context, c *Config) {
	tick := time.NewTicker(superviseInterval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		_ = createReserve(c.StoreDir) // Start has logged a lasting failure.
		e.restartIfNeeded(ctx, c, false)
	}
}

// ResumeWrites restarts the server if it has stopped writing, even if the disk is full. Such a server stores a stream's lower
// limit, but deletes the messages only at its next start.
func (e *Server) ResumeWrites(ctx context.Context) { e.restartIfNeeded(ctx, e.config, true) }

func (e *Server) restartIfNeeded(ctx context.Context, c *Config, evenIfFull bool) {
	e.restarting.Lock()
	defer e.restarting.Unlock()
	s := e.NATS()
	down := e.restartFailed.Load()
	reason := writeError(s)
	stopped := down || reason != ""
	switch {
	case stopped && (evenIfFull || checkWritable(c.StoreDir) == nil):
	case !stopped && atLimit(s) && measureSpace(c.StoreDir).grown(c.space):
		reason = "the storage limit was reached, but more disk space is now available"
	default:
		return
	}
	e.log.Warn("embedded NATS server is not storing messages; restarting it", "reason", reason)
	shutdown(s)
	opts, err := c.options()
	if err == nil {
		err = e.run(ctx, opts)
	}
	if err == nil {
		err = e.allowSmallerStream(ctx, *c)
	}
	e.restartFailed.Store(err != nil)
	if err != nil && ctx.Err() == nil {
		e.log.Error("failed to restart embedded NATS server", "err", err)
	}
}

// Healthy returns false if the last attempt to restart the NATS server failed. Restarting the whole
// process may fix that. A nil Server is healthy.
func (e *Server) Healthy() bool { return e == nil || !e.restartFailed.Load() }

// writeError returns the reason why the server has stopped writing, or "" if it has not.
func writeError(s *server.Server) string {
	for _, e := range s.Healthz(&server.HealthzOptions{Details: true}).Errors {
		if e.Type == server.HealthzErrorJetStream || strings.Contains(e.Error, "write error") {
			return e.Error
		}
	}
	return ""
}

// atLimit reports whether the server rejects messages because it has reached its storage limit.
func atLimit(s *server.Server) bool {
	info, err := s.Jsz(nil)
	return err == nil && info.Store > uint64(info.Config.MaxStore)
}

// checkWritable returns an error if a 1 MiB file cannot be written to dir.
func checkWritable(dir string) error {
	name := filepath.Join(dir, "space.tmp")
	f, err := storage.OS.Create(name)
	if err != nil {
		return errors.Join(err, os.Remove(name))
	}
	_, err = f.Write(make([]byte, probeSize))
	return errors.Join(err, f.Sync(), f.Close(), os.Remove(name))
}

// diskSpace is the size of a directory's files and the free space on its file system, in bytes.
type diskSpace struct{ used, free int64 }

func measureSpace(dir string) (space diskSpace) {
	_ = filepath.WalkDir(dir, func(_ string, f fs.DirEntry, err error) error {
		if err != nil || f.Name() == reserveName { // messages must not count on the reserved space
			return nil
		}
		if info, err := f.Info(); err == nil && info.Mode().IsRegular() {
			space.used += info.Size()
		}
		return nil
	})
	var err error
	if space.free, err = storage.FreeSpace(dir); err != nil {
		space.free = assumedFreeSpace
	}
	return space
}

// limit returns how many bytes the NATS server may store. Like the NATS default, it is three
// quarters of the used and free space together. It is raised if necessary, so that the server can
// always use at least half of the free space.
func (space diskSpace) limit() int64 {
	return max((space.used+space.free)/4*3, space.used+space.free/2, 1)
}

// grown reports whether the space available to the server has grown enough to justify a restart
// with a higher storage limit. The growth must exceed 1/64 of the earlier space or 1 GiB, whichever
// is less.
func (space diskSpace) grown(before diskSpace) bool {
	was := before.used + before.free
	return space.used+space.free > was+min(was/64, 1<<30)
}
