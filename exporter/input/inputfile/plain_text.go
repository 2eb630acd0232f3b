package inputfile

import (
	"bytes"
	"fmt"
	"regexp"
)

// textKind tells whether an input looks like plain text, which no command can read. It only chooses the error message for an input
// that has already failed, because valid events may follow any amount of other text.
type textKind uint8

const (
	notPlainText textKind = iota
	plainText
	transcript // a chat as a messaging app exports it
)

var (
	// structured matches signs of JSON, even if it is damaged, and the control characters of binary data.
	structured = regexp.MustCompile(`(?i)\{\s*\\*["']|(?m:^\s*\{)|spec_?version|[\x00-\x08\x0e-\x1a]`)
	// transcriptLine matches the start of a message, such as "12/03/2026, 09:15 - Name: " or "[12.03.26, 9:15:02 AM] Name: ". WhatsApp
	// adds invisible direction marks, and writes a narrow space before AM and PM.
	transcriptLine = regexp.MustCompile(`(?m)^\p{Cf}*\[?\d{1,4}[./-] ?\d{1,2}[./-] ?\d{1,4}\.?,? \d{1,2}[:.]\d\d([:.]\d\d)?` +
		`[\pL\p{Zs}.]{0,12}(\]| [-–]) [^:\n]{1,80}: `)
)

// detectText returns the kind of the input that starts with prefix.
func detectText(prefix []byte) textKind {
	// A transcript may start with a few notices, and its messages may quote JSON.
	const headBytes = 1024
	switch head := prefix[:min(len(prefix), headBytes)]; {
	case transcriptLine.Match(head):
		return transcript
	case structured.Match(prefix) || len(bytes.TrimSpace(prefix)) == 0:
		return notPlainText
	}
	return plainText
}

// PlainTextError returns an error that says what the open file looks like and what the commands can read, without quoting the file. It
// returns nil if the file is not plain text.
func (f *File) PlainTextError() error {
	if f.Kind != Events {
		return nil
	}
	return f.text.explain(f.Name)
}

func (k textKind) explain(file string) error {
	if k == notPlainText {
		return nil
	}
	looks := "plain text"
	if k == transcript {
		looks = "a plain-text chat transcript, such as a WhatsApp export"
	}
	return fmt.Errorf("%s has no valid events and looks like %s; provide events (CloudEvents in JSON) or a chat log (a table in CSV, "+
		"TSV or JSON with one row per message, and columns for the chat, the time and the sender's role)", DisplayName(file), looks)
}

// chatLogError returns the error for a file that could not be read as a chat log. The commas of a transcript can make it resemble a
// table, but advice about its columns would be misleading and could quote its messages.
func (k textKind) chatLogError(file string, err error) error {
	if k == transcript {
		return k.explain(file)
	}
	return fmt.Errorf("failed to read the chat log %s: %w", DisplayName(file), err)
}
