package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"
	"time"

	"github.com/alecthomas/kingpin/v2"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

func checkpointClause(app *kingpin.Application) *kingpin.CmdClause {
	if cmd := app.GetCommand("checkpoint"); cmd != nil {
		return cmd
	}
	return app.Command("checkpoint", "Inspect, verify, back up or restore checkpoints.\n\n"+
		"A checkpoint is a file in which the exporter saves its counters, its open chats and its position in the stream.")
}

// addCheckpointPath lets a command take its path either as an optional argument or from
// --storage.path. The returned function gives the path to use, and prefers the argument.
func addCheckpointPath(cmd *kingpin.CmdClause) func() string {
	dir := cmd.Flag("storage.path", "Data directory of the exporter.").Default("data").String()
	path := cmd.Arg("path", "Checkpoint file, backup or data directory to read. Defaults to --storage.path.").String()
	return func() string { return cmp.Or(*path, *dir) }
}

func inspectCommand(app *kingpin.Application) (string, cli.Command) {
	cmd := checkpointClause(app).Command("inspect", "Show the contents of checkpoints.\n\n"+
		"This command prints the stream position, the settings and the section sizes of each checkpoint (a file with the "+
		"exporter's saved state). It reads all checkpoints in a data directory, or a single checkpoint file or backup.\n\n"+
		"Exits with 1 if a checkpoint is damaged or cannot be read.")
	path := addCheckpointPath(cmd)
	return cmd.FullCommand(), func(_ context.Context, std console.Stdio) (int, error) {
		return eachCheckpoint(path(), func(info storage.Info) { printCheckpoint(std.Out, info) })
	}
}

func verifyCommand(app *kingpin.Application) (string, cli.Command) {
	cmd := checkpointClause(app).Command("verify", "Check checkpoints for corruption.\n\n"+
		"This command verifies all checkpoints (files with the exporter's saved state) in a data directory, or a single checkpoint "+
		"file or backup. It also verifies the files of the report history, and lists those that are damaged.\n\n"+
		"Exits with 1 if a checkpoint or a history file is damaged or cannot be read.")
	path := addCheckpointPath(cmd)
	return cmd.FullCommand(), func(_ context.Context, std console.Stdio) (int, error) {
		var damagedDays []error
		code, err := eachCheckpoint(path(), func(info storage.Info) {
			damagedDays = append(damagedDays, info.DamagedDays...)
			var damage *storage.DamageError
			var version *storage.VersionError
			switch { // The full text of these errors would repeat the path.
			case errors.As(info.Err, &version):
				fmt.Fprintf(std.Out, "%s: %s\n", info.Path, version.Detail())
			case errors.As(info.Err, &damage) && errors.Is(damage, storage.ErrCompressed):
				fmt.Fprintf(std.Out, "%s: %s\n", info.Path, damage.Err)
			case errors.As(info.Err, &damage):
				fmt.Fprintf(std.Out, "%s: damaged (%s): %s\n", info.Path, damage.Reason, damage.Err)
			case info.Err != nil:
				fmt.Fprintf(std.Out, "%s: %s\n", info.Path, info.Err)
			default:
				fmt.Fprintf(std.Out, "%s: intact\n", info.Path)
			}
		})
		if stat, _ := os.Stat(path()); err == nil && stat != nil && stat.IsDir() {
			err = storage.VerifyHistory(cli.CheckpointDir(path()), func(err error) { damagedDays = append(damagedDays, err) })
		}
		for _, damage := range damagedDays {
			fmt.Fprintln(std.Out, damage)
		}
		if err != nil || damagedDays != nil {
			code = 1
		}
		return code, err
	}
}

func backupCommand(app *kingpin.Application) (string, cli.Command) {
	cmd := checkpointClause(app).Command("backup", "Write a backup to standard output.\n\n"+
		"The backup is a tar archive that contains the newest intact checkpoint (the exporter's saved state), the report history and the "+
		"pseudonymization key. If you keep the key outside the data directory with --users.key-file, back up that file separately. "+
		"It is safe to run this command while the exporter is running.\n\n"+
		"By default, the exporter writes a checkpoint every two minutes, so the backup may lack the newest events. To include all "+
		"counted events, stop the exporter first. The command prints the checkpoint's position in the stream to standard error.")
	dir := cmd.Flag("storage.path", "Data directory of the exporter.").Default("data").String()
	return cmd.FullCommand(), func(_ context.Context, std console.Stdio) (int, error) {
		if console.IsTerminal(std.Out) { // A terminal would corrupt the backup by translating line endings.
			return 2, errors.New("cannot write a backup to a terminal; redirect the output with > backup.tar, and run kubectl exec or " +
				"docker exec without -t")
		}
		if err := restrictToOwner(std.Out); err != nil {
			return 1, fmt.Errorf("failed to restrict access to the backup: %w; write it to a file that you own", err)
		}
		info, err := storage.Backup(cli.CheckpointDir(*dir), std.Out, func(err error) { printSkipped(std.Err, err) })
		switch {
		case errors.Is(err, fs.ErrNotExist), errors.Is(err, engine.ErrNoCheckpoint):
			return 1, fmt.Errorf("failed to back up %s: %w; set --storage.path to the data directory of an exporter that has "+
				"written a checkpoint", *dir, err)
		case err != nil:
			return 1, fmt.Errorf("failed to back up %s: %w", *dir, err)
		}
		describeBackup(std.Err, info)
		return 0, nil
	}
}

// restrictToOwner keeps other users from reading the file to which the shell has redirected the output.
func restrictToOwner(out io.Writer) error {
	file, ok := out.(*os.File)
	if !ok {
		return nil
	}
	info, err := file.Stat()
	if err != nil || !info.Mode().IsRegular() || info.Mode()&0o077 == 0 {
		return err
	}
	return file.Chmod(0o600)
}

// printSkipped reports a damaged file that a backup or a restore has left out.
func printSkipped(w io.Writer, err error) {
	if errors.Is(err, storage.ErrSkippedDay) {
		fmt.Fprintf(w, "bot-exporter: %s\n", err)
	} else {
		fmt.Fprintf(w, "bot-exporter: skipped a checkpoint: %s\n", err)
	}
}

// describeBackup prints how recent a backup is, and warns if it lacks events or the key.
func describeBackup(w io.Writer, info storage.BackupInfo) {
	if info.Seq == 0 {
		fmt.Fprintln(w, "warning: backed up the checkpoint at sequence 0, which includes no events; if events have arrived, wait "+
			"for the next checkpoint (every 2m by default) or stop the exporter, and then back up again")
	} else {
		fmt.Fprintf(w, "backed up the checkpoint at sequence %d, which includes the events stored until %s\n",
			info.Seq, time.Unix(0, info.Time).UTC().Format(time.RFC3339))
	}
	if info.KeyMissing {
		fmt.Fprintln(w, "the backup does not include the pseudonymization key, because the key is not in the data directory; "+
			"back up the file specified by --users.key-file separately")
	}
}

func restoreCommand(app *kingpin.Application) (string, cli.Command) {
	cmd := checkpointClause(app).Command("restore", "Restore a backup or a checkpoint file.\n\n"+
		"Stop the exporter first. The restored file becomes the newest checkpoint in the data directory, so the exporter resumes "+
		"from it at the next start. See deploy/docs/how-to/recovery.md for the full procedure.")
	file := cmd.Arg("file", "Backup or checkpoint file to restore. Use - for standard input.").Required().String()
	dir := cmd.Flag("storage.path", "Data directory of the exporter. The exporter must be stopped.").Default("data").String()
	return cmd.FullCommand(), func(ctx context.Context, std console.Stdio) (int, error) {
		raw := func(r io.Reader) (io.Reader, error) { return r, nil }
		err := console.WithInput(ctx, *file, std.In, raw, func(r io.Reader) error {
			skipped := func(err error) { printSkipped(std.Err, err) }
			restored, err := storage.Restore(cli.CheckpointDir(*dir), cmp.Or(*file, "standard input"), r, skipped)
			if err == nil {
				fmt.Fprintln(std.Out, restored)
			}
			return err
		})
		if unreadable := (console.UnreadableError{}); errors.As(err, &unreadable) {
			// Unwrap the error so that restore exits with code 1. An UnreadableError would make it
			// exit with 2, like the other commands.
			err = unreadable.Err
		}
		return 0, explainLocked(err)
	}
}

// explainLocked adds a remedy if err means that the data directory is in use. It returns other
// errors unchanged.
func explainLocked(err error) error {
	if errors.Is(err, storage.ErrLocked) {
		return fmt.Errorf("%w; stop the exporter that uses this data directory, and try again", err)
	}
	return err
}

// eachCheckpoint calls f for the checkpoint file at path, or for every checkpoint if path is a
// storage path. It returns exit code 1 if any of them cannot be read.
func eachCheckpoint(path string, f func(storage.Info)) (int, error) {
	files := []string{path}
	stat, err := os.Stat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return 1, fmt.Errorf("%w; specify the exporter's data directory (its --storage.path), a checkpoint file or a backup", err)
	case err != nil:
		return 1, err
	case stat.IsDir():
		dir := cli.CheckpointDir(path)
		files, err = storage.List(dir)
		if errors.Is(err, fs.ErrNotExist) {
			return 1, fmt.Errorf("no checkpoints found in %s: %s does not exist; specify the exporter's data directory (its "+
				"--storage.path) or a checkpoint file", path, dir)
		}
		if err != nil {
			return 1, err
		}
		if len(files) == 0 {
			return 1, fmt.Errorf("no checkpoints found in %s: the exporter has not written a checkpoint yet", path)
		}
	}
	code := 0
	for _, file := range files {
		info, err := storage.Inspect(file)
		if err != nil {
			code = 1
		}
		f(info)
	}
	return code, nil
}

func printCheckpoint(w io.Writer, info storage.Info) {
	if version, ok := errors.AsType[*storage.VersionError](info.Err); ok {
		// The file may be intact, but this release does not know its format.
		fmt.Fprintf(w, "%s\n  size       %d bytes, format %d\n  UNKNOWN    %s\n", info.Path, info.Size, info.Version, version.Detail())
		return
	}
	if errors.Is(info.Err, storage.ErrCompressed) {
		fmt.Fprintf(w, "%s\n  size       %d bytes\n  UNKNOWN    %s\n", info.Path, info.Size, errors.Unwrap(info.Err))
		return
	}
	h := info.Header
	if h.Stream == "" { // Not even the header is readable.
		fmt.Fprintf(w, "%s\n  size       %d bytes\n  DAMAGED    %s\n", info.Path, info.Size, info.Err)
		return
	}
	stored := ""
	if h.Seq > 0 {
		stored = ", stored " + time.Unix(0, h.Time).UTC().Format(time.RFC3339Nano)
	}
	origin := "created " + h.Created.Format(time.RFC3339Nano)
	if h.IsMerged() {
		origin = "merged"
	}
	fmt.Fprintf(w, "%s\n  size       %d bytes, format %d\n  stream     %s, %s, epoch %d\n  sequence   %d%s\n  key id     %s\n",
		info.Path, info.Size, info.Version, strings.Map(metric.Printable, h.Stream), origin, h.Epoch, h.Seq, stored, h.KeyID)
	for _, change := range config.ChangesOf(h.Fingerprint) {
		fmt.Fprintf(w, "  settings   %s\n", strings.Map(metric.Printable, change))
	}
	for _, s := range info.Sections {
		fmt.Fprintf(w, "  section    %-20s version %d, %d bytes\n", s.Name, s.Version, s.Size)
	}
	if info.Err != nil {
		fmt.Fprintf(w, "  DAMAGED    %s\n", info.Err)
	}
}
