package analysis

import (
	"fmt"
	"io"
	"log/slog"
	"strings"
	"sync"
	"time"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
)

// showProgress shows how far a piece of work is until stop is called: as a bar if w is a terminal, else in the log. State
// returns how much is done, and how much there is in all; 0 while that is unknown.
func showProgress(w io.Writer, log *slog.Logger, what string, state func() (done, all uint64)) (stop func()) {
	const width = 30
	terminal, every := cli.IsTerminal(w), 10*time.Second
	if terminal {
		every = 200 * time.Millisecond
	}
	start := time.Now()
	show := func() {
		done, all := state()
		took, known := time.Since(start), done > 0 && all > 0
		share := min(1, float64(done)/float64(max(1, all)))
		left := time.Duration(float64(took) * (1 - share) / max(share, 1e-9)).Round(time.Second)
		switch took = took.Round(time.Second); {
		case terminal && known:
			bar := strings.Repeat("=", int(width*share))
			fmt.Fprintf(w, "\r\x1b[K%s [%-*s] %.0f %%, %s left", what, width, bar, 100*share, left)
		case terminal:
			fmt.Fprintf(w, "\r\x1b[K%s for %s", what, took)
		case known:
			log.Info(what, "percent", int(100*share), "left", left)
		default:
			log.Info(what, "took", took)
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
