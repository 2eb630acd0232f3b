package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/alecthomas/kingpin/v2"
	"golang.org/x/text/unicode/norm"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
	"github.com/bot-exporter/bot-exporter/exporter/util/textinput"
)

func usersClause(app *kingpin.Application) *kingpin.CmdClause {
	if cmd := app.GetCommand("users"); cmd != nil {
		return cmd
	}
	return app.Command("users", "Erase users or rotate the pseudonymization key.\n\n"+
		"These commands modify the checkpoints (the exporter's saved state), so you must stop the exporter first.")
}

// addKeyFlag adds --users.key-file. The withoutKey argument completes its help by saying what happens without the flag.
func addKeyFlag(c cli.FlagSet, withoutKey string) *string {
	return c.Flag("users.key-file", "File that contains the pseudonymization key, which is used to hash user IDs. "+withoutKey).
		PlaceHolder("FILE").String()
}

func eraseCommand(app *kingpin.Application) (string, cli.Command) {
	cmd := usersClause(app).Command("erase", "Erase users from the checkpoints.\n\n"+
		"Stop the exporter first. This command removes the users' records for all devices and browsers from the checkpoints (the "+
		"exporter's saved state). Metric totals do not change. See deploy/docs/how-to/privacy.md for the full procedure.\n\n"+
		"Exits with 1 if any user ID is not found.")
	state := addStateFlags(cmd)
	keyFile := addKeyFlag(cmd, "Defaults to the key in the data directory.")
	bot := cmd.Flag("bot", "Name of the users' bot, as it appears in events.").PlaceHolder("NAME").Required().String()
	channels := cmd.Flag("channel", "Channel to erase the users from, as it appears in events. Can be repeated. Defaults to all "+
		"channels.").PlaceHolder("NAME").Strings()
	ids := cmd.Flag("user-file", "File that lists the user IDs to erase, one per line. Use - for standard input. IDs are not accepted "+
		"as arguments, because other people on the machine could see them in the process list.").Default("-").String()
	return cmd.FullCommand(), func(ctx context.Context, std console.Stdio) (int, error) {
		var users []engine.UserRef
		var lines [][]string // for each input line, the spellings of its user ID
		err := console.WithTextInput(ctx, *ids, std.In, func(r io.Reader) error {
			text, err := io.ReadAll(r)
			for line := range strings.SplitSeq(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(text)), "\n") {
				lines = append(lines, spellings(line))
				for _, id := range lines[len(lines)-1] {
					users = append(users, engine.UserRef{Bot: *bot, Channels: *channels, User: id})
				}
			}
			return err
		})
		if err == nil && len(users) == 0 {
			err = errors.New("no user IDs found in the input; write one ID per line to standard input or to the file specified by " +
				"--user-file")
		}
		if err != nil {
			return 1, err
		}
		return 0, state.withStore(ctx, std, func(cfg config.Config, store *storage.Store, begin func() error) (err error) {
			load := storage.StoredKey
			path := state.dir()
			if *keyFile != "" {
				load = storage.LoadKey
				path = *keyFile
			}
			cfg.KPIs.Session.Key, cfg.KeyID, err = load(path)
			if err != nil {
				return err
			}
			erased, err := engine.Erase(cfg, store, users, begin)
			if err == nil && erased.Any() {
				fmt.Fprintf(std.Out, "erased %s (one per channel, device and browser), %s (last device and browser) and %s for today; "+
					"removed the user from %s\n",
					console.Plural(erased.Users, "user record"), console.Plural(erased.Persons, "person record"),
					console.Plural(erased.Days, "message count"), console.Plural(erased.Chats, "open chat"))
			}
			if missing := notFound(lines, users); err == nil && missing != "" {
				noun := "line"
				if strings.ContainsAny(missing, ",-") {
					noun = "lines"
				}
				err = fmt.Errorf("user not found in the checkpoints (input %s %s); check --bot and --channel, and write one ID per line "+
					"without quotes", noun, missing)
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
func notFound(lines [][]string, users []engine.UserRef) string {
	// The input may name a user twice, so treat an ID as found if any of its entries was found.
	found := map[string]bool{}
	for _, user := range users {
		found[user.User] = found[user.User] || user.Found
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
	cmd := usersClause(app).Command("rekey", "Rotate the key that is used to pseudonymize user IDs.\n\n"+
		"Stop the exporter first. This command discards all stored pseudonyms (hashed user IDs), so the exporter no longer "+
		"recognizes the users that it has seen before. Metric totals are kept. See deploy/docs/how-to/security.md for the full "+
		"procedure.")
	state := addStateFlags(cmd)
	keyFile := addKeyFlag(cmd, "Specify the new key here. By default, a new key is generated in the data directory.")
	return cmd.FullCommand(), func(ctx context.Context, std console.Stdio) (int, error) {
		return 0, state.withStore(ctx, std, func(cfg config.Config, store *storage.Store, begin func() error) error {
			id, err := engine.Rekey(cfg, store, func() (key [16]byte, id string, err error) {
				if err = begin(); err != nil {
					return key, "", err
				}
				if *keyFile != "" {
					return storage.LoadKey(*keyFile)
				}
				return storage.ReplaceKey(state.dir())
			})
			if err == nil {
				fmt.Fprintf(std.Out, "switched to the pseudonymization key with ID %s and discarded the old pseudonyms\n", id)
			}
			return err
		})
	}
}
