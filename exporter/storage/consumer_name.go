package storage

import (
	"fmt"
	"strings"
)

const (
	consumerName        = "consumer"
	maxConsumerNameSize = 256 // bytes
)

// Consumer returns the name last saved by SaveConsumer, or "" if it cannot be read. An unreadable
// name is harmless, because the broker eventually deletes abandoned consumers.
func (s *Store) Consumer() string {
	b, err := s.readFile(consumerName, maxConsumerNameSize)
	if err != nil {
		return ""
	}
	name := strings.TrimSpace(string(b))
	if name == "" || strings.ContainsFunc(name, func(c rune) bool { return c <= ' ' || c > '~' || strings.ContainsRune(".*>/\\", c) }) {
		return "" // not a valid NATS consumer name
	}
	return name
}

// SaveConsumer saves the name of the NATS consumer, so that the next process can delete the
// consumer if this process is killed. It may run concurrently with Save.
func (s *Store) SaveConsumer(name string) error {
	if err := s.writeFile(consumerName, []byte(name+"\n")); err != nil {
		return fmt.Errorf("save NATS consumer name: %w", err)
	}
	return nil
}
