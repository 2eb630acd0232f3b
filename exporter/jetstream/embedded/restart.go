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

const mendInterval = time.Second

// mend starts the server anew where it stores nothing though it could. After a write that failed, as on a full disk, it tries no
// other; and how much it may store at all, it takes from the space at its start.
func (e *Server) mend(ctx context.Context, c Config) {
	tick := time.NewTicker(mendInterval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		s, down := e.NATS(), e.failed.Load()
		why := writeError(s)
		switch {
		case (down || why != "") && writable(c.StoreDir) == nil:
		case !down && why == "" && atLimit(s) && roomIn(c.StoreDir).grown(c.room):
			why = "there is more space than at the start"
		default:
			continue
		}
		e.log.Warn("starting NATS server anew, as it stores nothing", "reason", why)
		shutdown(s)
		opts, err := c.options()
		if err == nil {
			err = e.run(ctx, opts)
		}
		if e.failed.Store(err != nil); err != nil && ctx.Err() == nil {
			e.log.Error("cannot start NATS server anew", "err", err)
		}
	}
}

// Healthy is false while the server cannot be started anew, which a restart of the process may cure. Without a server it is
// true.
func (e *Server) Healthy() bool { return e == nil || !e.failed.Load() }

// writeError returns why the server writes no more, if so.
func writeError(s *server.Server) string {
	for _, e := range s.Healthz(&server.HealthzOptions{Details: true}).Errors {
		if e.Type == server.HealthzErrorJetStream || strings.Contains(e.Error, "write error") {
			return e.Error
		}
	}
	return ""
}

// atLimit reports whether the server refuses messages because it has as many bytes as it may.
func atLimit(s *server.Server) bool {
	info, err := s.Jsz(nil)
	return err == nil && info.Store > uint64(info.Config.MaxStore)
}

// writable returns an error unless a directory takes new files of some size.
func writable(dir string) error {
	name := filepath.Join(dir, "space.tmp")
	f, err := storage.OS.Create(name)
	if err != nil {
		return errors.Join(err, os.Remove(name))
	}
	_, err = f.Write(make([]byte, 1<<20))
	return errors.Join(err, f.Sync(), f.Close(), os.Remove(name))
}

// room is the space of a directory, in bytes.
type room struct{ used, free int64 }

func roomIn(dir string) (r room) {
	_ = filepath.WalkDir(dir, func(_ string, f fs.DirEntry, err error) error {
		if err != nil {
			return nil
		}
		if info, err := f.Info(); err == nil && info.Mode().IsRegular() {
			r.used += info.Size()
		}
		return nil
	})
	var err error
	if r.free, err = storage.Free(dir); err != nil {
		r.free = 1 << 40 // as the server guesses
	}
	return r
}

// limit is what the server would take by itself, three quarters of the whole, but at least half of what is free.
func (r room) limit() int64 { return max((r.used+r.free)/4*3, r.used+r.free/2, 1) }

// grown reports whether others have left so much space that the limit should be another one.
func (r room) grown(before room) bool {
	was := before.used + before.free
	return r.used+r.free > was+min(was/64, 1<<30)
}
