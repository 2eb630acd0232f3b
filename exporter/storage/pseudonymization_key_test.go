package storage_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/faultfs"
)

func TestKeyIsCreatedOnceAndReloaded(t *testing.T) {
	dir := t.TempDir()
	key, id, err := storage.LoadOrCreateKey(dir)
	must(t, err)
	require.NotZero(t, key)
	require.Len(t, id, 8)
	require.Equal(t, storage.KeyID(key), id)
	path := filepath.Join(dir, "users.key")
	require.Equal(t, os.FileMode(0o600), stat(t, path).Mode())
	for _, load := range []func(string) ([16]byte, string, error){
		func(string) ([16]byte, string, error) { return storage.LoadOrCreateKey(dir) }, storage.LoadKey,
	} {
		again, againID, err := load(path)
		must(t, err)
		require.Equal(t, key, again)
		require.Equal(t, id, againID)
	}
	other, otherID, err := storage.LoadOrCreateKey(t.TempDir())
	must(t, err)
	require.NotEqual(t, key, other)
	require.NotEqual(t, id, otherID)
	require.Equal(t, "595bcf10", storage.KeyID([16]byte{15: 1})) // key IDs are stored in checkpoints, so they must never change
}

func TestInvalidKeyIsNeverReplacedOrQuoted(t *testing.T) {
	const digits = "00112233445566778899aabbccddeeff"
	for name, c := range map[string]struct {
		content string
		mode    os.FileMode
		want    string // expected in the error; empty if the key is valid
	}{
		"good":            {digits, 0o600, ""},
		"new line":        {digits + "\r\n", 0o400, ""},
		"byte-order mark": {"\uFEFF" + digits + "\r\n", 0o600, ""},
		"upper case":      {strings.ToUpper(digits), 0o600, ""},
		"others":          {digits, 0o604, "chmod 600"},
		"others, to list": {digits, 0o601, "chmod 600"},
		"empty":           {"", 0o600, "32 hexadecimal digits"},
		"short":           {digits[:31], 0o600, "32 hexadecimal digits"},
		"long":            {digits + "0", 0o600, "32 hexadecimal digits"},
		"zeros":           {strings.Repeat("0", 32), 0o600, "openssl rand"},
		"one byte":        {strings.Repeat("Ab", 16), 0o600, "openssl rand"},
		"not hexadecimal": {digits[:31] + "g", 0o600, "32 hexadecimal digits"},
		"huge":            {strings.Repeat(" ", 1<<20) + digits, 0o600, "32 hexadecimal digits"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			path := filepath.Join(dir, "users.key")
			must(t, os.WriteFile(path, []byte(c.content), 0o600))
			must(t, os.Chmod(path, c.mode))
			for _, load := range []func() ([16]byte, string, error){
				func() ([16]byte, string, error) { return storage.LoadKey(path) },
				func() ([16]byte, string, error) { return storage.LoadOrCreateKey(dir) },
			} {
				key, id, err := load()
				if c.want == "" {
					must(t, err)
					require.EqualValues(t, 0x11, key[1])
					require.Equal(t, storage.KeyID(key), id)
					continue
				}
				requireErrorContains(t, err, c.want, path)
				require.NotContains(t, err.Error(), digits[:8], "the error reveals the key")
				require.Zero(t, key)
			}
			b, err := os.ReadFile(path)
			must(t, err)
			require.True(t, string(b) == c.content, "the key file was modified")
		})
	}
}

func TestGroupAccessToKeyIsRejectedOrRemoved(t *testing.T) {
	dir := t.TempDir()
	key, _, err := storage.LoadOrCreateKey(dir)
	must(t, err)
	path := filepath.Join(dir, "users.key")
	must(t, os.Chmod(path, 0o660))
	_, _, err = storage.LoadKey(path)
	require.Error(t, err, "LoadKey must reject a file that its group can read")
	again, _, err := storage.LoadOrCreateKey(dir) // removes the group's access
	must(t, err)
	require.Equal(t, key, again)
	require.Equal(t, os.FileMode(0o600), stat(t, path).Mode())
	must(t, os.Remove(path))
	must(t, syscall.Mkfifo(path, 0o600))
	_, _, err = storage.LoadOrCreateKey(dir)
	require.ErrorContains(t, err, "regular")
}

// A new key is returned only once it is durable. After a failure, no file remains that could be
// mistaken for the key.
func TestFailedKeyCreationLeavesNoKey(t *testing.T) {
	const path = "/d/users.key"
	for n := 1; ; n++ {
		disk, ops := faultfs.NewDisk(1), []string(nil)
		_, err := disk.Create(path + ".tmp") // left behind by a crash
		must(t, err)
		disk.Hook = func(c *faultfs.Call, do func() error) error {
			if ops = append(ops, string(c.Op)); len(ops) == n {
				_ = do()
				return syscall.EIO
			}
			return do()
		}
		key, _, err := storage.CreateKey(disk, path)
		if len(ops) < n {
			must(t, err)
			require.Equal(t, "[remove create write sync close rename syncdir]", fmt.Sprint(ops))
			return
		}
		disk.Hook = nil
		require.Error(t, err, "call %d failed", n)
		require.Zero(t, key, "call %d failed", n)
		_, err = disk.Open(path)
		require.Error(t, err, "the key file exists although call %d failed", n)
		_, _, err = storage.CreateKey(disk, path)
		must(t, err)
	}
}

// Kubernetes mounts a secret with root as its owner, and lets the pod read it through its group.
func TestGroupMayReadOnlyAKeyThatRootOwns(t *testing.T) {
	const user = 65534
	path := filepath.Join(t.TempDir(), "users.key")
	require.NoError(t, os.WriteFile(path, nil, 0o600))
	infos := map[os.FileMode]os.FileInfo{}
	for _, mode := range []os.FileMode{0o640, 0o660, 0o644} {
		require.NoError(t, os.Chmod(path, mode))
		infos[mode] = stat(t, path)
	}
	if os.Geteuid() == 0 { // the exception does not apply to root, and the change of user rules out t.Parallel
		require.Error(t, storage.CheckKeyPermissions(path, infos[0o640]))
		if err := syscall.Seteuid(user); err != nil {
			t.Skipf("cannot run as an unprivileged user: %v", err)
		}
		t.Cleanup(func() { require.NoError(t, syscall.Seteuid(0)) })
	}
	for name, c := range map[string]struct {
		mode     os.FileMode
		uid, gid uint32
		accepted bool
	}{
		"owned by root":       {0o640, 0, user, true},
		"in root's group":     {0o640, user, 0, false},
		"the group writes":    {0o660, 0, user, false},
		"everyone else reads": {0o644, 0, user, false},
	} {
		t.Run(name, func(t *testing.T) {
			owner, ok := infos[c.mode].Sys().(*syscall.Stat_t)
			require.True(t, ok)
			owner.Uid = c.uid
			owner.Gid = c.gid
			err := storage.CheckKeyPermissions(path, infos[c.mode])
			require.Equal(t, c.accepted, err == nil, "error: %v", err)
		})
	}
}
