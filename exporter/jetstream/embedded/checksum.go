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

// finishStreams writes what a server that was killed while it created or changed a stream did not: the checksum of the stream's settings.
// Without it, the server leaves out the stream and all its messages, at each start, even if it is created again.
func finishStreams(dir string) error {
	settings, err := filepath.Glob(filepath.Join(dir, "jetstream", "*", "streams", "*", "meta.inf"))
	if err != nil {
		return err
	}
	for _, path := range settings {
		text, err := os.ReadFile(path) // it is replaced as a whole, so it is whole
		if err != nil {
			return fmt.Errorf("embedded NATS server: %w", err)
		}
		stream := filepath.Base(filepath.Dir(path))
		var of struct{ Name string }
		if json.Unmarshal(text, &of) != nil || of.Name != stream {
			continue // the server says what it makes of it
		}
		key := sha256.Sum256([]byte(stream))
		hash, err := highwayhash.New64(key[:])
		if err != nil {
			return err
		}
		_, _ = hash.Write(text)
		right, sum := hex.EncodeToString(hash.Sum(nil)), filepath.Join(filepath.Dir(path), "meta.sum")
		if there, err := os.ReadFile(sum); err == nil && string(there) == right {
			continue
		}
		if err := os.WriteFile(sum+".new", []byte(right), 0o600); err != nil {
			return fmt.Errorf("embedded NATS server: %w", err)
		}
		if err := os.Rename(sum+".new", sum); err != nil {
			return fmt.Errorf("embedded NATS server: %w", err)
		}
	}
	return nil
}
