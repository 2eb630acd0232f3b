package cli

import (
	"context"
	"errors"
	"io"
	"time"
	_ "time/tzdata" // containers may have no time zones

	"github.com/alecthomas/kingpin/v2"
)

// Command runs a subcommand and returns its exit code. An error is printed and makes the code at least 1.
type Command func(ctx context.Context, io Stdio) (int, error)

type Stdio struct {
	In       io.Reader
	Out, Err io.Writer
}

// FlagSet is a command, or the application, to add flags to.
type FlagSet interface {
	Flag(name, help string) *kingpin.FlagClause
}

const ShutdownTimeout = 5 * time.Second

// JoinError calls f, in a defer, and joins its error into err.
func JoinError(err *error, f func() error) { *err = errors.Join(*err, f()) }

// IgnoreCanceled returns err, or nil if it only says that the context has ended.
func IgnoreCanceled(ctx context.Context, err error) error {
	if ctx.Err() != nil && (errors.Is(err, context.Cause(ctx)) || errors.Is(err, ctx.Err())) {
		return nil
	}
	return err
}
