package console

import (
	"fmt"
	"io"
	"log/slog"
	"strings"
	"sync"
	"time"
)

// ShowProgress reports the progress of a task until the returned function is called. It draws a bar
// if w is a terminal, and writes to the log otherwise. The state callback returns the completed and
// the total amount of work, which are 0 while unknown.
func ShowProgress(w io.Writer, log *slog.Logger, task string, state func() (done, total uint64)) (stop func()) {
	const width = 30
	terminal := IsTerminal(w)
	every := 10 * time.Second
	if terminal {
		every = 200 * time.Millisecond
	}
	start := time.Now()
	show := func() {
		done, total := state()
		took := time.Since(start)
		known := done > 0 && total > 0
		share := min(1, float64(done)/float64(max(1, total)))
		left := time.Duration(float64(took) * (1 - share) / max(share, 1e-9)).Round(time.Second)
		took = took.Round(time.Second)
		switch {
		case terminal && known:
			bar := strings.Repeat("=", int(width*share))
			fmt.Fprintf(w, "\r\x1b[K%s [%-*s] %.0f%%, %s left", task, width, bar, 100*share, left)
		case terminal:
			fmt.Fprintf(w, "\r\x1b[K%s (%s elapsed)", task, took)
		case known:
			log.Info(task, "percent", int(100*share), "left", left)
		default:
			log.Info(task, "took", took)
		}
	}
	end := make(chan struct{})
	var shown sync.WaitGroup
	shown.Go(func() {
		for tick := time.Tick(every); ; {
			select {
			case <-tick:
				show()
			case <-end:
				if terminal {
					fmt.Fprint(w, "\r\x1b[K")
				}
				return
			}
		}
	})
	return func() {
		close(end)
		shown.Wait()
	}
}
