package cli

import (
	"context"
	"errors"
	"time"
	_ "time/tzdata" // containers may have no time zones

	"github.com/alecthomas/kingpin/v2"

	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

// Command runs a subcommand and returns its exit code. If it returns an error, the caller prints
// the error and exits with at least 1.
type Command func(ctx context.Context, io console.Stdio) (int, error)

// FlagSet is a kingpin command or application that flags can be added to.
type FlagSet interface {
	Flag(name, help string) *kingpin.FlagClause
}

// ShutdownTimeout is how long a command waits for in-flight work, such as scrapes, after the stop
// signal.
const ShutdownTimeout = 5 * time.Second

// JoinError calls f and joins its error into *err. It is meant to be deferred.
func JoinError(err *error, f func() error) { *err = errors.Join(*err, f()) }

// IgnoreCanceled returns nil if err only reports that ctx is done, and err otherwise.
func IgnoreCanceled(ctx context.Context, err error) error {
	if errors.Is(err, context.Cause(ctx)) || errors.Is(err, ctx.Err()) {
		return nil
	}
	return err
}

// TrackSet returns a function that reports whether the user has set a flag, either on the command
// line or with its environment variable.
func TrackSet(flag *kingpin.FlagClause) func() bool {
	var onCommandLine bool
	flag.IsSetByUser(&onCommandLine)
	return func() bool { return onCommandLine || flag.HasEnvarValue() }
}
