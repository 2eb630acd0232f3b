package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/alecthomas/kingpin/v2"
	"golang.org/x/text/unicode/norm"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/exporter"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/textinput"
)

func usersClause(app *kingpin.Application) *kingpin.CmdClause {
	if cmd := app.GetCommand("users"); cmd != nil {
		return cmd
	}
	return app.Command("users", "Erase users from the checkpoints, or change the key of their pseudonyms. The exporter must be stopped.")
}

// stateFlags are the flags shared by "users erase" and "users rekey", which modify the checkpoints
// of a stopped exporter. The flags give the storage path, the key file and the exporter's
// configuration.
type stateFlags struct {
	settings         *cli.SettingFlags
	storage, keyFile *string
}

// addStateFlags adds the stateFlags to a command. The withoutKey argument completes the help of
// --users.key-file by saying what happens if that flag is not given.
func addStateFlags(c cli.FlagSet, withoutKey string) *stateFlags {
	return &stateFlags{
		settings: cli.AddSettingFlags(c),
		storage:  c.Flag("storage.path", "Directory of the exporter's state. The exporter must be stopped.").Default("data").String(),
		keyFile:  c.Flag("users.key-file", "File with the key of the users' pseudonyms. Without it, "+withoutKey+".").String(),
	}
}

func (f *stateFlags) dir() string { return cli.CheckpointDir(*f.storage) }

// withStore opens the checkpoint store and passes it to the callback do. It lets a signal abort the
// command as long as nothing has been written. The callback must therefore call begin() before its
// first write. If ctx is canceled before that call, withStore returns at once and begin() returns
// an error. If ctx is canceled after it, withStore waits for the callback to finish.
func (f *stateFlags) withStore(ctx context.Context, std cli.Stdio,
	do func(cfg config.Config, store *storage.Store, begin func() error) error) error {
	var decided sync.Once
	begun, done := false, make(chan error, 1)
	stopped := func() error { return fmt.Errorf("%w: nothing was changed", context.Cause(ctx)) }
	go func() {
		done <- f.open(std, func(cfg config.Config, store *storage.Store) error {
			return do(cfg, store, func() error {
				if decided.Do(func() { begun = true }); !begun {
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
		if decided.Do(func() {}); !begun {
			return stopped()
		}
		return <-done
	}
}

func (f *stateFlags) open(std cli.Stdio, do func(config.Config, *storage.Store) error) (err error) {
	cfg, err := f.settings.Config(std.Warn)
	if err != nil {
		return err
	}
	// Fail if the checkpoint directory does not exist, because storage.Open would create it.
	if _, err := os.Stat(f.dir()); err != nil {
		return err
	}
	warn := func(err error) { fmt.Fprintf(std.Err, "bot-exporter: %s\n", err) }
	store, err := storage.Open(storage.Config{Dir: f.dir(), Rejected: func(e *storage.DamageError) { warn(e) }, Warn: warn})
	if err != nil {
		return err
	}
	defer cli.JoinError(&err, store.Close)
	return do(cfg, store)
}

func eraseCommand(app *kingpin.Application) (string, cli.Command) {
	cmd := usersClause(app).Command("erase", "Erase users from the checkpoints, on all their devices and browsers. Totals stay. Exit code 1 "+
		"unless each id is found.")
	state := addStateFlags(cmd, "the key in the storage is used")
	bot := cmd.Flag("bot", "Bot, as named in events.").Required().String()
	channels := cmd.Flag("channel", "Channel, as named in events; repeatable. Default: every channel seen.").Strings()
	ids := cmd.Flag("user-file", "File with the user ids, one per line; - is standard input. Other users of the machine could see ids given "+
		"as arguments.").Default("-").String()
	return cmd.FullCommand(), func(ctx context.Context, std cli.Stdio) (int, error) {
		var users []exporter.UserRef
		var lines [][]string // for each input line, the spellings of its user ID
		err := cli.WithTextInput(ctx, *ids, std.In, func(r io.Reader) error {
			text, err := io.ReadAll(r)
			for line := range strings.SplitSeq(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(text)), "\n") {
				lines = append(lines, spellings(line))
				for _, id := range lines[len(lines)-1] {
					users = append(users, exporter.UserRef{Bot: *bot, Channels: *channels, User: id})
				}
			}
			return err
		})
		if err == nil && len(users) == 0 {
			err = errors.New("no user id given; write one per line to --user-file or standard input")
		}
		if err != nil {
			return 1, err
		}
		return 0, state.withStore(ctx, std, func(cfg config.Config, store *storage.Store, begin func() error) (err error) {
			load := storage.StoredKey
			path := state.dir()
			if *state.keyFile != "" {
				load, path = storage.LoadKey, *state.keyFile
			}
			if cfg.KPIs.Session.Key, cfg.KeyID, err = load(path); err != nil {
				return err
			}
			erased, err := exporter.Erase(cfg, store, users, begin)
			if err == nil && erased.Any() {
				fmt.Fprintf(std.Out, "erased %d users (one per device and browser), %d persons with their last device and browser, %d message counts "+
					"of today, and the user of %d open chats\n",
					erased.Users, erased.Persons, erased.Days, erased.Chats)
			}
			if missing := notFound(lines, users); err == nil && missing != "" {
				err = fmt.Errorf("no such user in the checkpoints: line %s; check --bot and --channel, and give one id a line, without quotes", missing)
			}
			return err
		})
	}
}

// spellings returns the variants of a user ID to search for, because events may spell the ID
// differently from the input line. There are up to four: the unchanged line, the line with
// surrounding whitespace and invisible characters trimmed, and the trimmed line in Unicode NFC and
// NFD form.
func spellings(line string) []string {
	id := strings.TrimFunc(line, textinput.Invisible)
	if id == "" {
		return nil
	}
	list := []string{line, id, norm.NFC.String(id), norm.NFD.String(id)}
	slices.Sort(list)
	return slices.Compact(list)
}

// notFound lists the numbers of the lines whose user was not found, such as "1, 3-5". It omits the
// IDs, because the message may end up in a log.
func notFound(lines [][]string, users []exporter.UserRef) string {
	// The input may name a user twice, so treat an ID as found if any of its entries was found.
	found := map[string]bool{}
	for _, p := range users {
		found[p.User] = found[p.User] || p.Found
	}
	var missing []string
	// Merge consecutive lines with unknown users into ranges. The variable first holds the line
	// number at which the current range starts, or 0 if no range is open.
	first := 0
	for i, ids := range append(lines, nil) {
		if len(ids) > 0 && !slices.ContainsFunc(ids, func(id string) bool { return found[id] }) {
			if first == 0 {
				first = i + 1
			}
			continue
		}
		switch {
		case first == 0:
		case first == i:
			missing = append(missing, strconv.Itoa(i))
		default:
			missing = append(missing, fmt.Sprintf("%d-%d", first, i))
		}
		first = 0
	}
	return strings.Join(missing, ", ")
}

func rekeyCommand(app *kingpin.Application) (string, cli.Command) {
	cmd := usersClause(app).Command("rekey", "Switch to another key: discard all pseudonyms and keep all totals.")
	state := addStateFlags(cmd, "a new key is created in the storage")
	return cmd.FullCommand(), func(ctx context.Context, std cli.Stdio) (int, error) {
		return 0, state.withStore(ctx, std, func(cfg config.Config, store *storage.Store, begin func() error) error {
			id, err := exporter.Rekey(cfg, store, func() (key [16]byte, id string, err error) {
				if err = begin(); err != nil {
					return key, "", err
				}
				if *state.keyFile != "" {
					return storage.LoadKey(*state.keyFile)
				}
				return storage.ReplaceKey(state.dir())
			})
			if err == nil {
				fmt.Fprintf(std.Out, "the key is now %s; the old pseudonyms are discarded\n", id)
			}
			return err
		})
	}
}
