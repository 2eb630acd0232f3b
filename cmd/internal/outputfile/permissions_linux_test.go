package outputfile

import (
	"io/fs"
	"os"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

const otherID, nobodyID = 4711, 65534

// enterDirAsRoot changes to a new directory that has the given mode. It skips the test unless the process can give files away.
func enterDirAsRoot(t *testing.T, mode fs.FileMode) {
	t.Helper()
	t.Chdir(t.TempDir())
	if os.Chown(".", otherID, otherID) != nil {
		t.Skip("only root can create files of other users")
	}
	require.NoError(t, os.Chmod(".", mode))
}

// writeAsNobody calls Write without the privileges of root.
func writeAsNobody(t *testing.T, name string, fill func(*os.File) error) error {
	t.Helper()
	require.NoError(t, syscall.Seteuid(nobodyID))
	defer func() { require.NoError(t, syscall.Seteuid(0)) }()
	return Write(name, fill)
}

func TestExistingFileKeepsItsOwnerAndGroup(t *testing.T) {
	enterDirAsRoot(t, 0o700)
	require.NoError(t, os.Chown(oldFile(t, "out", 0o640), otherID, nobodyID))
	require.NoError(t, Write("out", writeNew))
	stat := infoOf(t, "out").Sys().(*syscall.Stat_t)
	require.EqualValues(t, otherID, stat.Uid)
	require.EqualValues(t, nobodyID, stat.Gid)
}

func TestGroupPermissionsDoNotPassToAnotherGroup(t *testing.T) {
	enterDirAsRoot(t, 0o777)
	for before, after := range map[fs.FileMode]fs.FileMode{0o640: 0o600, 0o664: 0o644, 0o770: 0o700, 0o775: 0o755, 0o606: 0o606} {
		require.NoError(t, os.Chown(oldFile(t, "out", before), nobodyID, otherID))
		require.NoError(t, writeAsNobody(t, "out", writeNew))
		require.Equal(t, after, infoOf(t, "out").Mode())
	}
}

func TestWritableFileThatCannotBeReplacedIsLeftAlone(t *testing.T) {
	for name, mode := range map[string]fs.FileMode{"read-only directory": 0o755, "sticky directory": 0o777 | fs.ModeSticky} {
		t.Run(name, func(t *testing.T) {
			enterDirAsRoot(t, mode)
			require.NoError(t, os.Chown(oldFile(t, "out", 0o666), otherID, otherID))
			err := writeAsNobody(t, "out", writeNew)
			require.ErrorIs(t, err, fs.ErrPermission)
			require.ErrorContains(t, err, "choose a directory")
			require.Equal(t, "old", testutil.ReadText(t, "out"))
			require.Equal(t, []string{"out"}, namesIn(t, "."))
		})
	}
}

// readerACL is the kernel's encoding of "user::rw-,user:4711:r--,group::---,mask::r--,other::---".
const readerACL = "\x02\x00\x00\x00" + "\x01\x00\x06\x00\xff\xff\xff\xff" + "\x02\x00\x04\x00\x67\x12\x00\x00" +
	"\x04\x00\x00\x00\xff\xff\xff\xff" + "\x10\x00\x04\x00\xff\xff\xff\xff" + "\x20\x00\x00\x00\xff\xff\xff\xff"

func TestExistingFileKeepsItsACLAndInheritsNone(t *testing.T) {
	const access = "system.posix_acl_access"
	t.Chdir(t.TempDir())
	if err := unix.Setxattr(oldFile(t, "with", 0o600), access, []byte(readerACL), 0); err != nil {
		t.Skip("the file system does not support this ACL:", err)
	}
	oldFile(t, "without", 0o640)
	acl := make([]byte, len(readerACL))

	require.NoError(t, Write("with", writeNew))
	_, err := unix.Getxattr("with", access, acl)
	require.NoError(t, err)
	require.Equal(t, readerACL, string(acl))

	require.NoError(t, unix.Setxattr(".", "system.posix_acl_default", []byte(readerACL), 0))
	require.NoError(t, Write("without", writeNew))
	_, err = unix.Getxattr("without", access, acl)
	require.ErrorIs(t, err, unix.ENODATA)
}
