package storage_test

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
)

// damagedCheckpoint is a damageFixture whose newer checkpoint has been damaged.
type damagedCheckpoint struct {
	*damageFixture
	dir    string
	reason storage.Reason // the kind of damage that Load, Inspect, Backup and Restore must report
}

// checkpointReaders lists every exported function that reads a checkpoint, with a check of how it
// handles a damaged file. Add any new function that reads checkpoints here.
var checkpointReaders = []struct {
	name  string
	check func(t *testing.T, d damagedCheckpoint)
}{
	{"Load falls back", func(t *testing.T, d damagedCheckpoint) { d.requireFallback(t, d.reason) }},
	{"Load without fallback", func(t *testing.T, d damagedCheckpoint) {
		d.removeIntact(t)
		cp, err := reopen(t, d.store, d.dir).Load()
		require.ErrorIs(t, err, storage.ErrDamaged)
		requireDamage(t, err, d.path, d.reason)
		require.Nil(t, cp)
	}},
	{"Older", func(t *testing.T, d damagedCheckpoint) {
		save(t, d.store, checkpoint(3, 100))
		var checkpoints []*engine.Checkpoint
		var errs []error
		for cp, err := range d.store.Older() {
			checkpoints, errs = append(checkpoints, cp), append(errs, err)
		}
		require.Len(t, errs, 2)
		requireDamage(t, errs[0], d.path, d.reason)
		require.Nil(t, checkpoints[0])
		require.NoError(t, errs[1])
		requireSame(t, checkpoints[1], d.old)
	}},
	{"Inspect of a file", func(t *testing.T, d damagedCheckpoint) {
		info, err := storage.Inspect(d.path)
		requireDamage(t, err, d.path, d.reason)
		require.Equal(t, err, info.Err)
	}},
	{"Inspect of an archive", func(t *testing.T, d damagedCheckpoint) {
		archive := filepath.Join(t.TempDir(), "backup.tar")
		must(t, os.WriteFile(archive, tarOf(t, d.dir, filepath.Base(d.path)).Bytes(), 0o600))
		info, err := storage.Inspect(archive)
		requireDamage(t, err, archive, d.reason)
		require.Equal(t, err, info.Err)
	}},
	{"Backup falls back", func(t *testing.T, d damagedCheckpoint) {
		archive, err := d.backup(t)
		require.NoError(t, err)
		content, _, err := storage.Unpack(archive)
		require.NoError(t, err)
		require.Equal(t, encode(t, d.old), content)
	}},
	{"Backup without fallback", func(t *testing.T, d damagedCheckpoint) {
		d.removeIntact(t)
		archive, err := d.backup(t)
		require.ErrorIs(t, err, storage.ErrDamaged)
		require.Zero(t, archive.Len(), "Backup must not write a partial archive")
	}},
	{"Restore of a file", func(t *testing.T, d damagedCheckpoint) {
		target := filepath.Join(t.TempDir(), "target")
		_, err := restore(target, d.path)
		requireDamage(t, err, d.path, d.reason)
		require.NoDirExists(t, target)
	}},
	{"Restore of an archive", func(t *testing.T, d damagedCheckpoint) {
		target := filepath.Join(t.TempDir(), "target")
		_, err := storage.Restore(target, "backup.tar", tarOf(t, d.dir, filepath.Base(d.path)), nil)
		requireDamage(t, err, "backup.tar", d.reason)
		require.NoDirExists(t, target)
	}},
}

func TestReadersRejectEveryKindOfDamage(t *testing.T) {
	const sectionBytes = 1000
	intact := encode(t, checkpoint(2, sectionBytes))
	header, data, table := storage.Parts(intact)
	headerStart := storage.PrefixSize + 4      // after the header's length
	dataStart := headerStart + len(header) + 4 // after the header's checksum
	flip := func(offset int) []byte {
		b := bytes.Clone(intact)
		b[offset] ^= 1
		return b
	}
	for _, damage := range []struct {
		name    string
		content []byte
		reason  storage.Reason
	}{
		{"truncated in the header", intact[:headerStart+len(header)/2], storage.Truncated},
		{"truncated in a section", intact[:dataStart+len(data)/2], storage.Truncated},
		{"truncated by one byte", intact[:len(intact)-1], storage.Truncated},
		{"bit flip in the header", flip(headerStart + len(header)/2), storage.Checksum},
		{"bit flip in a section", flip(dataStart + len(data)/2), storage.Checksum},
		{"bit flip in a section with a valid digest", storage.Digest(flip(dataStart + len(data)/2)), storage.Checksum},
		{"bit flip in the table", flip(dataStart + len(data) + len(table)/2), storage.Checksum},
		{"bit flip in the digest", flip(len(intact) - 1), storage.Checksum},
	} {
		for _, reader := range checkpointReaders {
			t.Run(damage.name+"/"+reader.name, func(t *testing.T) {
				f := newDamageFixture(t, sectionBytes)
				must(t, os.WriteFile(f.path, damage.content, 0o600))
				reader.check(t, damagedCheckpoint{f, filepath.Dir(f.path), damage.reason})
			})
		}
	}
}

// removeIntact deletes the older checkpoint, so that only the damaged checkpoint remains.
func (d damagedCheckpoint) removeIntact(t *testing.T) {
	t.Helper()
	paths, err := storage.List(d.dir)
	require.NoError(t, err)
	require.NoError(t, os.Remove(paths[1]))
}

// backup calls Backup and checks that it reports the damaged checkpoint.
func (d damagedCheckpoint) backup(t *testing.T) (*bytes.Buffer, error) {
	t.Helper()
	var archive bytes.Buffer
	var rejected []error
	_, err := storage.Backup(d.dir, &archive, func(err error) { rejected = append(rejected, err) })
	require.Len(t, rejected, 1)
	requireDamage(t, rejected[0], d.path, d.reason)
	return &archive, err
}
