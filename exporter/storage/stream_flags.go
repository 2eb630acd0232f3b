package storage

import "encoding/json"

const (
	streamFlagsName    = "stream-flags.json"
	maxStreamFlagsSize = 4 << 20 // bytes
)

// StreamFlags holds the last values of the flags that configure the stream, except for changes that have not been applied yet.
type StreamFlags struct {
	Subjects []string         `json:"subjects"`
	Limits   map[string]int64 `json:"limits"` // by flag; never nil
}

// StreamFlags returns the flags last saved by SaveStreamFlags, or false if they cannot be read.
func (s *Store) StreamFlags() (StreamFlags, bool) {
	var flags StreamFlags
	b, err := s.readFile(streamFlagsName, maxStreamFlagsSize)
	if err != nil || json.Unmarshal(b, &flags) != nil {
		return StreamFlags{}, false
	}
	return flags, flags.Limits != nil
}

// SaveStreamFlags saves the flags for the next process. It may run concurrently with Save.
func (s *Store) SaveStreamFlags(flags StreamFlags) error {
	b, err := json.Marshal(flags)
	if err != nil {
		return err
	}
	return s.writeFile(streamFlagsName, b)
}
