package analysis

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/backfill"
	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/collectors"
)

func (b *backfiller) toRemote(ctx context.Context, url string, client *http.Client, resume string) error {
	o := backfill.RemoteOptions{URL: url, Client: client, Labels: b.labels, Native: b.native, Log: b.log.Logger}
	size := counter{}
	if b.dry {
		o.Client = &http.Client{Transport: &size}
	} else if resume != "" {
		mark, err := backfill.OpenMark(resume, fmt.Sprint(url, " ", b.labels, " every ", b.when.Step))
		if err != nil {
			return fmt.Errorf("--resume-file: %w", err)
		}
		if mark.Until.After(b.when.From) { // once more, so that what begins at the next step begins at zero
			b.when.From = mark.Until
			b.log.Info("continuing an earlier run", "from", mark.Until)
		}
		o.Done = mark.Set
	}
	target, err := backfill.NewRemoteWrite(o)
	if err != nil {
		return fmt.Errorf("--output: %w", err)
	}
	return b.run(ctx, backfill.RemoteRange, "", &size, func(h *backfill.History) error {
		b.warnOfOthers(h)
		if err := b.begin(h, 0, ""); err != nil {
			return err
		}
		return target.Write(ctx, h)
	})
}

func (b *backfiller) toBlocks(ctx context.Context, dir string) error {
	size, to := counter{}, dir
	if b.dry {
		temporary, err := os.MkdirTemp("", "bot-exporter-backfill-")
		if err != nil {
			return err
		}
		defer os.RemoveAll(temporary)
		to = temporary
	} else if _, err := os.Stat(filepath.Join(dir, "wal")); err != nil {
		b.log.Warn("no Prometheus has run on this directory; it shows the blocks only if this is its --storage.tsdb.path", "directory", dir)
	}
	target, err := backfill.NewBlocks(to, b.labels, b.native)
	if err != nil {
		return fmt.Errorf("--output: %w", err)
	}
	target.Done = func(path string) error {
		if !b.dry {
			return nil
		}
		return errors.Join(size.folder(path), os.RemoveAll(path))
	}
	until, settled := b.when.Until, time.Now().Add(-backfill.Unsettled)
	if b.when.Beyond = true; until.IsZero() || until.After(settled) {
		b.when.Until = settled
	}
	more := false
	err = b.run(ctx, backfill.BlockRange, to, &size, func(h *backfill.History) error {
		if h.Samples == 0 {
			return nil
		}
		if more, err = h.Fit(ctx, dir, b.labels, b.when.Until, b.missing); err == nil && h.Samples > 0 {
			err = b.begin(h, target.Size(h), dir)
		}
		if err != nil {
			return err
		}
		return target.Write(ctx, h)
	})
	if err != nil {
		return err
	}
	if target.Skipped > 0 {
		b.log.Info("some blocks were there already", "blocks", target.Skipped)
	}
	if until.IsZero() || b.end.Before(until) {
		until = b.end
	}
	if more && until.After(settled) { // from the last step that was written, so that what begins at the next begins at zero
		step := int64(b.when.Step / time.Second)
		b.log.Warn("the last 3 hours are left out: Prometheus has them only in its log; to add them, run this again later with other flags",
			"not_before", until.Add(backfill.Unsettled).UTC().Format(time.RFC3339),
			"flags", fmt.Sprintf("--from=%s --until=%s", time.Unix(settled.Unix()/step*step, 0).UTC().Format(time.RFC3339),
				until.UTC().Format(time.RFC3339)))
	}
	return nil
}

// smaller is how many times smaller the text is in a compressed file, by the end of its name.
var smaller = map[string]int64{".gz": 25, ".zst": 50}

// toFile writes OpenMetrics. The temporary file is in the same directory unless that of a pipe.
func (b *backfiller) toFile(ctx context.Context, name string) error {
	size, dir := counter{}, ""
	if info, err := os.Stat(name); !b.dry && name != "-" && (err != nil || info.Mode().IsRegular()) {
		dir = filepath.Dir(name)
	}
	write := func(w io.Writer) error {
		return b.run(ctx, 0, dir, &size, func(h *backfill.History) error {
			b.warnOfOthers(h)
			text := backfill.NewOpenMetrics(h, b.labels)
			bytes, err := text.Size(ctx)
			if err == nil {
				err = b.begin(h, bytes/max(1, smaller[filepath.Ext(name)]), dir)
			}
			if err != nil {
				return err
			}
			return text.Write(ctx, w)
		})
	}
	if b.dry {
		return cli.WithCompression(name, &size, write)
	}
	return cli.WithOutput(name, b.std.Out, write)
}

// warnOfOthers says what to check of a target that cannot be read.
func (b *backfiller) warnOfOthers(h *backfill.History) {
	if b.dry || h.Samples == 0 {
		return
	}
	selector := ""
	for _, l := range b.labels {
		selector += fmt.Sprintf(",%s=%q", l.Name, l.Value)
	}
	b.log.Warn("if the target has scraped these series already, end before that, with --until: beside other samples, the past counts many "+
		"times",
		"query", collectors.Events.Name+"{"+strings.TrimPrefix(selector, ",")+"}")
}

// counter counts the bytes of a dry run, whatever way they go.
type counter struct{ atomic.Int64 }

// Write implements io.Writer.
func (c *counter) Write(p []byte) (int, error) {
	c.Add(int64(len(p)))
	return len(p), nil
}

// RoundTrip implements http.RoundTripper: it answers as a server does that has taken everything.
func (c *counter) RoundTrip(r *http.Request) (*http.Response, error) {
	n, err := io.Copy(c, r.Body)
	return &http.Response{
		StatusCode: http.StatusNoContent, Request: r, Body: http.NoBody,
		Header: http.Header{"X-Prometheus-Remote-Write-Samples-Written": {strconv.FormatInt(n, 10)}},
	}, err
}

// folder adds the files below a folder.
func (c *counter) folder(path string) error {
	return filepath.WalkDir(path, func(_ string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		info, err := d.Info()
		if err == nil {
			c.Add(info.Size())
		}
		return err
	})
}
