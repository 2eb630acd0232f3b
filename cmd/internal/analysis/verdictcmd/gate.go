package verdictcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/alecthomas/kingpin/v2"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/verdict"
	"github.com/bot-exporter/bot-exporter/exporter/input"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

// Values of --too-few.
const tooFewFail, tooFewPass, tooFewWait = "fail", "pass", "wait"

// Exit codes of the verdict command, in addition to those that all commands have.
const exitWorse, exitUndecided = 3, 4

const (
	// Every comparison is another chance of a false alarm. The pause between comparisons therefore
	// starts at firstPause and doubles until it reaches the timeout divided by longPauses.
	firstPause, longPauses = 15 * time.Second, 4
	// outagePause is the pause after a failed read. It can be short, because nothing was compared.
	outagePause = 15 * time.Second
	// firstReadTimeout limits the retries until the stream has been read once, because a wrong
	// address or password is then more likely than an outage.
	firstReadTimeout = 5 * time.Minute
)

// gate turns the judgment of a release into the exit code for a pipeline, and waits for more chats
// if the user asked for that.
type gate struct {
	tooFew  string
	timeout time.Duration

	progress io.Writer
	now      func() time.Time
	after    func(time.Duration) <-chan time.Time
}

// addGateFlags adds the flags that choose what happens if there are too few chats.
func addGateFlags(cmd *kingpin.CmdClause) *gate {
	g := &gate{now: time.Now, after: time.After}
	cmd.Flag("too-few", "What to do if there are too few chats to decide: fail (exit with 4), pass (exit with 0), or wait (read the "+
		"stream again at growing intervals until there is a verdict). A release without any chats never passes.").
		Default(tooFewFail).EnumVar(&g.tooFew, tooFewFail, tooFewPass, tooFewWait)
	cmd.Flag("wait-timeout", "How long --too-few=wait waits for a verdict. After that time, the command exits with 4, or with 1 if "+
		"a version still has no chats.").Default("4h").DurationVar(&g.timeout)
	return g
}

// judgeFunc reads the events and judges the release once.
type judgeFunc func(context.Context) (*verdict.Result, error)

// decide returns the final result for the release that o selects, and describes the last read.
func (g *gate) decide(ctx context.Context, in *input.Events, o verdict.Options) (*verdict.Result, input.ReadResult, error) {
	if g.tooFew != tooFewWait {
		return verdict.JudgeRelease(ctx, in, o)
	}
	if in.File != nil {
		fmt.Fprintln(g.progress, "Checking only once, because --too-few=wait needs the NATS stream, and the input is a file.")
		return verdict.JudgeRelease(ctx, in, o)
	}
	deadline := g.now().Add(g.timeout)
	// Once the chats of the period have finished, further events cannot change the result.
	if finished := o.To.Add(verdict.QuietTime + time.Minute); !o.To.IsZero() && finished.Before(deadline) {
		deadline = finished
	}
	var last input.ReadResult
	result, err := g.wait(ctx, deadline, func(ctx context.Context) (*verdict.Result, error) {
		result, read, err := verdict.JudgeRelease(ctx, in, o)
		last = read
		return result, err
	})
	return result, last, err
}

// wait calls judge until more chats cannot help or the deadline has passed, and returns the last
// outcome. The last call starts at the deadline.
func (g *gate) wait(ctx context.Context, deadline time.Time, judge judgeFunc) (*verdict.Result, error) {
	start := g.now()
	everRead := false
	longest := max(deadline.Sub(start)/longPauses, time.Second)
	for next := min(firstPause, longest); ; {
		r, err := judge(ctx)
		var status string
		pause := next
		mayBeOutage := everRead || g.now().Sub(start) < firstReadTimeout
		switch {
		case ctx.Err() != nil:
			return nil, stoppedWaiting(ctx)
		case err == nil && needsMoreChats(r):
			status = fmt.Sprintf("The release has %s and needs about %d more", console.Plural(r.New, "finished chat"), r.ChatsNeeded)
			everRead = true
			next = min(2*next, longest)
		case errors.Is(err, verdict.ErrNoChats), errors.Is(err, chats.ErrNoEvents),
			errors.Is(err, chats.ErrNoMatch), errors.Is(err, chats.ErrNoSegmentMatch):
			status = fmt.Sprintf("There is nothing to compare yet (%v)", err)
			everRead = true
			next = min(2*next, longest)
		case jetstream.IsUnavailable(err) && mayBeOutage:
			status = fmt.Sprintf("Failed to read the stream (%v)", err)
			pause = min(outagePause, longest)
		default:
			return r, err
		}
		left := deadline.Sub(g.now())
		if left <= 0 {
			fmt.Fprintln(g.progress, "The deadline has passed without a verdict.")
			return r, err
		}
		pause = min(pause, left)
		fmt.Fprintf(g.progress, "%s. Checking again in %s; the deadline is in %s.\n", status, pause.Round(time.Second), left.Round(time.Second))
		select {
		case <-ctx.Done():
			return nil, stoppedWaiting(ctx)
		case <-g.after(pause):
		}
	}
}

func stoppedWaiting(ctx context.Context) error {
	return fmt.Errorf("stopped waiting for a verdict: %w", context.Cause(ctx))
}

// needsMoreChats reports whether a lack of chats is the only reason why there is no verdict.
func needsMoreChats(r *verdict.Result) bool { return r.Verdict == verdict.TooFewChats }

// exitCode returns the exit code for a result. Only an explicit approval and --too-few=pass yield 0.
func (g *gate) exitCode(r *verdict.Result) int {
	switch {
	case r.Verdict == verdict.MayStay:
		return 0
	case r.Verdict == verdict.Worse:
		return exitWorse
	case g.tooFew != tooFewPass || !needsMoreChats(r):
		return exitUndecided
	case r.New == 0:
		fmt.Fprintln(g.progress, "The release does not pass despite --too-few=pass, because it has no finished chats.")
		return exitUndecided
	case len(r.Doubts) > 0:
		fmt.Fprintln(g.progress, "The release does not pass despite --too-few=pass, because there are signs that it is worse.")
		return exitUndecided
	}
	fmt.Fprintln(g.progress, "The release passes without a verdict, because --too-few=pass is set.")
	return 0
}
