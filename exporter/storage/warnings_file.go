package storage

// The file that carries the warnings about miscounted chats across a restart. Backups do not include it.
const (
	warningsName    = "warnings"
	maxWarningsSize = 4 << 20
)

// Warnings returns the text from the last call of SaveWarnings, or nil.
func (s *Store) Warnings() []byte {
	text, _ := s.readFile(warningsName, maxWarningsSize)
	return text
}

// SaveWarnings sets the result of Warnings. It may run concurrently with Save.
func (s *Store) SaveWarnings(text []byte) error { return s.writeFile(warningsName, text) }
