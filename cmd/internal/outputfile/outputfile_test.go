package outputfile

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

func writeNew(file *os.File) error {
	_, err := file.WriteString("new")
	return err
}

// oldFile creates a file with the content "old" and exactly the given mode.
func oldFile(t *testing.T, path string, mode fs.FileMode) string {
	t.Helper()
	require.NoError(t, os.WriteFile(path, []byte("old"), mode))
	require.NoError(t, os.Chmod(path, mode))
	return path
}

func infoOf(t *testing.T, path string) fs.FileInfo {
	t.Helper()
	info, err := os.Lstat(path)
	require.NoError(t, err)
	return info
}

func namesIn(t *testing.T, dir string) (names []string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	require.NoError(t, err)
	for _, entry := range entries {
		names = append(names, entry.Name())
	}
	return names
}

func TestExistingFileKeepsItsModeAndIsPrivateUntilComplete(t *testing.T) {
	for _, mode := range []fs.FileMode{0o600, 0o640, 0o666, 0o444, 0o755} {
		t.Run(mode.String(), func(t *testing.T) {
			path := oldFile(t, filepath.Join(t.TempDir(), "out"), mode)
			require.NoError(t, Write(path, func(file *os.File) error {
				require.Equal(t, fs.FileMode(0o600), infoOf(t, file.Name()).Mode())
				require.Equal(t, "old", testutil.ReadText(t, path))
				return writeNew(file)
			}))
			require.Equal(t, "new", testutil.ReadText(t, path))
			require.Equal(t, mode, infoOf(t, path).Mode())
		})
	}
}

func TestNewFileGetsItsModeFromTheUmask(t *testing.T) {
	for umask, want := range map[int]fs.FileMode{0o022: 0o644, 0o077: 0o600, 0o002: 0o664, 0o777: 0} {
		t.Run(want.String(), func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "out")
			defer syscall.Umask(syscall.Umask(umask))
			require.NoError(t, Write(path, writeNew))
			require.Equal(t, want, infoOf(t, path).Mode())
		})
	}
}

func TestSymbolicLinksAreFollowed(t *testing.T) {
	for name, links := range map[string]string{
		"absolute":                     "out>DIR/shared/file",
		"relative":                     "out>shared/file",
		"chained":                      "out>shared/inner/link shared/inner/link>../file",
		"parent of a linked directory": "out>alias/link alias>shared/inner shared/inner/link>../file",
	} {
		for _, exists := range []bool{true, false} {
			t.Run(fmt.Sprintf("%s, target exists: %t", name, exists), func(t *testing.T) {
				dir := t.TempDir()
				t.Chdir(dir)
				require.NoError(t, os.MkdirAll("shared/inner", 0o700))
				for link := range strings.FieldsSeq(links) {
					from, to, _ := strings.Cut(link, ">")
					require.NoError(t, os.Symlink(strings.Replace(to, "DIR", dir, 1), from))
				}
				if exists {
					oldFile(t, "shared/file", 0o640)
				}
				require.NoError(t, Write("out", writeNew))
				require.Equal(t, "new", testutil.ReadText(t, "shared/file"))
				require.Equal(t, fs.ModeSymlink, infoOf(t, "out").Mode().Type())
				require.Equal(t, []string{"file", "inner"}, namesIn(t, Dir("out")))
				if exists {
					require.Equal(t, fs.FileMode(0o640), infoOf(t, "shared/file").Mode())
				}
			})
		}
	}
}

func TestLoopOfLinksIsAnError(t *testing.T) {
	path := filepath.Join(t.TempDir(), "out")
	require.NoError(t, os.Symlink("out", path))
	require.ErrorIs(t, Write(path, writeNew), syscall.ELOOP)
}

func TestFailureLeavesTheOldContentAndNoTemporaryFile(t *testing.T) {
	t.Chdir(t.TempDir())
	oldFile(t, "file", 0o600)
	require.NoError(t, os.Symlink("file", "link"))
	require.NoError(t, os.Symlink("missing", "dangling"))
	failure := errors.New("failure")
	for _, name := range []string{"file", "link", "dangling", "missing"} {
		require.ErrorIs(t, Write(name, func(file *os.File) error { return errors.Join(writeNew(file), failure) }), failure)
	}
	require.Equal(t, "old", testutil.ReadText(t, "file"))
	require.Equal(t, []string{"dangling", "file", "link"}, namesIn(t, "."))
}

func TestConcurrentWritersAndOtherFilesAreLeftAlone(t *testing.T) {
	t.Chdir(t.TempDir())
	oldFile(t, "out.tmp", 0o600)
	require.NoError(t, Write("out", func(file *os.File) error { return errors.Join(writeNew(file), Write("out", writeNew)) }))
	require.Equal(t, "old", testutil.ReadText(t, "out.tmp"))
	require.Equal(t, []string{"out", "out.tmp"}, namesIn(t, "."))
}

// The temporary name is up to 20 bytes longer, and file systems allow 255 bytes.
func TestNameMayHave235Bytes(t *testing.T) {
	require.NoError(t, Write(filepath.Join(t.TempDir(), strings.Repeat("a", 235)), writeNew))
}

func TestTemporaryFileIsNextToTheTargetOfALink(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.MkdirAll("shared/inner", 0o700))
	require.NoError(t, os.Symlink("shared/inner", "alias"))
	require.NoError(t, Write("alias/../out", func(file *os.File) error {
		require.Equal(t, "shared", filepath.Dir(file.Name()))
		return nil
	}))
}

func TestDeviceIsWrittenDirectly(t *testing.T) {
	require.Empty(t, Dir(os.DevNull))
	require.NoError(t, Write(os.DevNull, writeNew))
}

func TestPipeBehindALinkIsWrittenDirectly(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, syscall.Mkfifo("pipe", 0o600))
	require.NoError(t, os.Symlink("pipe", "out"))
	reader, err := os.OpenFile("pipe", os.O_RDONLY|syscall.O_NONBLOCK, 0)
	require.NoError(t, err)
	defer reader.Close()
	require.Empty(t, Dir("out"))
	require.NoError(t, Write("out", writeNew))
	text, err := io.ReadAll(reader)
	require.NoError(t, err)
	require.Equal(t, "new", string(text))
}

// A shell that has redirected standard output to a file writes to the same descriptor before and after the command.
func TestDescriptorOfARegularFileIsContinued(t *testing.T) {
	t.Chdir(t.TempDir())
	redirected, err := os.Create("log")
	require.NoError(t, err)
	defer redirected.Close()
	descriptor := fmt.Sprintf("/dev/fd/%d", redirected.Fd())
	require.NoError(t, os.Symlink(descriptor, "stdout"))
	for _, name := range []string{descriptor, "stdout"} {
		fmt.Fprint(redirected, "<")
		require.NoError(t, Write(name, writeNew))
		fmt.Fprint(redirected, ">")
		require.Empty(t, Dir(name))
	}
	require.Equal(t, "<new><new>", testutil.ReadText(t, "log"))
}

func TestDirOfABareNameIsTheWorkingDirectory(t *testing.T) {
	t.Chdir(t.TempDir())
	require.Equal(t, ".", Dir("out"))
	require.Empty(t, Dir(oldFile(t, "file", 0o600)+"/out"))
}

func TestErrorsOmitTheTemporaryName(t *testing.T) {
	t.Chdir(t.TempDir())
	require.EqualError(t, Write("missing/out", writeNew), "failed to create the file: no such file or directory")
	require.EqualError(t, Write(oldFile(t, "file", 0o600)+"/out", writeNew), "failed to create the file: not a directory")
	require.EqualError(t, Write(".", writeNew), "failed to open the file: is a directory")
}

func TestFailedRenameIsReported(t *testing.T) {
	t.Chdir(t.TempDir())
	require.ErrorIs(t, Write("out", func(*os.File) error { return os.Mkdir("out", 0o700) }), fs.ErrExist)
	require.Equal(t, []string{"out"}, namesIn(t, "."))
}

func TestOnlyAProtectedDirectoryEntryGetsARemedy(t *testing.T) {
	const remedy = "; choose a directory in which you can create and replace files"
	for errno, want := range map[syscall.Errno]string{syscall.EACCES: remedy, syscall.EROFS: remedy, syscall.EBUSY: remedy, syscall.ENOSPC: ""} {
		require.EqualError(t, replaceError(&fs.PathError{Err: errno}), "failed to replace the file: "+errno.Error()+want)
	}
}
