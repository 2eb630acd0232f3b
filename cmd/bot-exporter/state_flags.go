package main

import (
	"context"
	"fmt"
	"os"
	"sync"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

// stateFlags are the flags of the commands that modify the checkpoints of a stopped exporter.
type stateFlags struct {
	settings *cli.SettingFlags
	storage  *string
}

func addStateFlags(c cli.FlagSet) *stateFlags {
	return &stateFlags{
		settings: cli.AddSettingFlags(c),
		storage:  c.Flag("storage.path", "Data directory of the exporter. The exporter must be stopped.").Default("data").String(),
	}
}

func (f *stateFlags) dir() string { return cli.CheckpointDir(*f.storage) }

// withStore opens the checkpoint store and passes it to the callback do. It lets a signal abort the
// command as long as nothing has been written. The callback must therefore call begin() before its
// first write. If ctx is canceled before that call, withStore returns at once and begin() returns
// an error. If ctx is canceled after it, withStore waits for the callback to finish.
func (f *stateFlags) withStore(ctx context.Context, std console.Stdio,
	do func(cfg config.Config, store *storage.Store, begin func() error) error) error {
	var decided sync.Once
	begun := false
	done := make(chan error, 1)
	stopped := func() error { return fmt.Errorf("%w: nothing was changed", context.Cause(ctx)) }
	go func() {
		done <- f.open(std, func(cfg config.Config, store *storage.Store) error {
			return do(cfg, store, func() error {
				decided.Do(func() { begun = true })
				if !begun {
					return stopped()
				}
				return nil
			})
		})
	}()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		decided.Do(func() {})
		if !begun {
			return stopped()
		}
		return <-done
	}
}

func (f *stateFlags) open(std console.Stdio, do func(config.Config, *storage.Store) error) (err error) {
	cfg, err := f.settings.Config(std.Warn)
	if err != nil {
		return err
	}
	// Fail if the checkpoint directory does not exist, because storage.Open would create it.
	if _, err := os.Stat(f.dir()); err != nil {
		return fmt.Errorf("%w; check that --storage.path is the exporter's data directory", err)
	}
	warn := func(err error) { fmt.Fprintf(std.Err, "bot-exporter: %s\n", err) }
	store, err := storage.Open(storage.Config{Dir: f.dir(), Rejected: func(e *storage.DamageError) { warn(e) }, Warn: warn})
	if err != nil {
		return explainLocked(err)
	}
	defer cli.JoinError(&err, store.Close)
	return do(cfg, store)
}
