package deploytest

import (
	"archive/tar"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// The image must contain only the program, the licenses and an empty data directory. It must also
// stay below a size limit, so that it cannot grow unnoticed.
func TestContainerImage(t *testing.T) {
	const limit = 45.1e6 // bytes
	archive := filepath.Join(t.TempDir(), "image.tar")
	made := podman(t, "create", exporterImage)
	defer podman(t, "rm", "--volumes", made)
	podman(t, "export", "--output="+archive, made)
	f, err := os.Open(archive)
	require.NoError(t, err)
	defer f.Close()
	var files []string
	size := int64(0)
	for r := tar.NewReader(f); ; {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		require.NoError(t, err)
		size += h.Size
		if h.Typeflag != tar.TypeDir {
			files = append(files, h.Name)
		}
		if name := strings.TrimSuffix(h.Name, "/"); name == "data" {
			assert.Equal(t, []int{65532, 0}, []int{h.Uid, h.Gid})
			assert.Equal(t, int64(0o770), h.Mode&0o777, "any user of group 0 may write")
		}
	}
	assert.Equal(t, []string{"usr/bin/bot-exporter", "usr/share/doc/bot-exporter/LICENSE", "usr/share/doc/bot-exporter/THIRD_PARTY_LICENSES.txt"}, files)
	assert.Less(t, size, int64(limit), "if that is worth it, raise the limit")
	t.Logf("%d files, %.1f MB", len(files), float64(size)/1e6)
}
