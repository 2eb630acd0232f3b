package embedded

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"github.com/minio/highwayhash"
)

// repairChecksums rewrites the checksum files of stream metadata that are missing or outdated. This
// damage occurs if the NATS server is killed while creating or updating a stream. Without a valid
// checksum, the server ignores the stream and all its messages at every start, even if the stream
// is created again.
func repairChecksums(dir string) error {
	metaFiles, err := filepath.Glob(filepath.Join(dir, "jetstream", "*", "streams", "*", "meta.inf"))
	if err != nil {
		return err
	}
	for _, path := range metaFiles {
		text, err := os.ReadFile(path) // the server replaces this file atomically, so it is never truncated
		if err != nil {
			return fmt.Errorf("failed to repair the embedded NATS server's stream metadata: %w", err)
		}
		streamName := filepath.Base(filepath.Dir(path))
		var meta struct{ Name string }
		if json.Unmarshal(text, &meta) != nil || meta.Name != streamName {
			continue // leave it to the server to report invalid metadata
		}
		key := sha256.Sum256([]byte(streamName))
		hash, err := highwayhash.New64(key[:])
		if err != nil {
			return err
		}
		_, _ = hash.Write(text)
		want := hex.EncodeToString(hash.Sum(nil))
		sumPath := filepath.Join(filepath.Dir(path), "meta.sum")
		if got, err := os.ReadFile(sumPath); err == nil && string(got) == want {
			continue
		}
		if err := os.WriteFile(sumPath+".new", []byte(want), 0o600); err != nil {
			return fmt.Errorf("failed to repair the embedded NATS server's stream metadata: %w", err)
		}
		if err := os.Rename(sumPath+".new", sumPath); err != nil {
			return fmt.Errorf("failed to repair the embedded NATS server's stream metadata: %w", err)
		}
	}
	return nil
}
