package eventfile

import (
	"bytes"
	"errors"
	"io"
	"slices"

	"github.com/bot-exporter/bot-exporter/exporter/mapping"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// maxSampleEvents is the number of events that a mapping may yield for one message.
const maxSampleEvents = 10_000

// arrayMode says how a program gets a file that is one JSON array.
type arrayMode uint8

const (
	wholeArray    arrayMode = iota // as one message
	splitElements                  // each element as a message
	wrapElements                   // each element as an array of its own, because the program splits arrays and this one is too large
)

// chooseArrayMode tries the program on the start of a file, because there are too many ways to split an array in jq to recognize them.
func chooseArrayMode(in io.Reader, d *mapping.Decoder) (arrayMode, error) {
	s := newScanner(in)
	s.foreign = true
	err := s.enterArray()
	var sample [][]byte
	var size, tried int    // the sample's bytes, and the number of elements that were tried alone
	var split, wrapped int // the events of those elements in either mode
	for err == nil && s.inArray && size <= maxValueBytes {
		var m Message
		m, err = s.next()
		if len(m.Payload) == 0 {
			break
		}
		if !s.inArray { // The array is only the first of several messages.
			return wholeArray, ignoreEOF(err)
		}
		sample = append(sample, m.Payload)
		size += len(m.Payload)
		if max(split, wrapped) <= maxSampleEvents {
			tried++
			split += len(validEvents(d, unwrapSaved(m.Payload)))
			wrapped += len(eventsOfArray(d, m.Payload))
		} else if wrapped == 0 {
			return splitElements, nil
		}
	}
	if len(sample) == 0 || ignoreEOF(err) != nil {
		return wholeArray, ignoreEOF(err)
	}
	isComplete := err != nil
	if isComplete && len(eventsOfArray(d, sample...)) > 0 {
		return wholeArray, nil
	}
	isLarge := !isComplete || wrapped > maxSampleEvents
	// This part is within the limits of one message. It has each element twice, which reveals a program that removes repetitions.
	sample = slices.Repeat(sample[:(tried+3)/4], 2)
	whole := eventsOfArray(d, sample...)
	switch {
	case split > wrapped, len(whole) == 0 && failsOnEmptyArray(d):
		return splitElements, nil
	case isLarge && slices.Equal(whole, eventsOfWrapped(d, sample)): // The program does not combine elements.
		return wrapElements, nil
	}
	return wholeArray, nil
}

func ignoreEOF(err error) error {
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

// validEvents returns the valid events of a message as sorted JSON.
func validEvents(d *mapping.Decoder, m stream.Message) (events []string) {
	d.Reset()
	results := d.Decode(&m)
	for i := range results {
		if r := &results[i]; r.Reject == nil && !r.Event.IsTick() {
			events = append(events, string(r.Event.AppendJSON(nil, "")))
		}
	}
	slices.Sort(events)
	return events
}

func eventsOfArray(d *mapping.Decoder, elements ...[]byte) []string {
	return validEvents(d, stream.Message{Data: arrayOf(elements...)})
}

func eventsOfWrapped(d *mapping.Decoder, elements [][]byte) (events []string) {
	for _, element := range elements {
		events = append(events, eventsOfArray(d, element)...)
	}
	slices.Sort(events)
	return events
}

func failsOnEmptyArray(d *mapping.Decoder) bool {
	return d.Decode(&stream.Message{Data: arrayOf()})[0].Reject != nil
}

func arrayOf(elements ...[]byte) []byte {
	return slices.Concat([]byte("["), bytes.Join(elements, []byte(",")), []byte("]"))
}

// enterArray consumes the first byte of the first value. If that value is an array, the scanner continues with its elements.
func (s *scanner) enterArray() error {
	first, err := s.skipSeparators()
	s.inArray = first == '['
	return err
}

// scalarElement reads the rest of an element that is neither an object nor an array.
func (s *scanner) scalarElement(first byte) ([]byte, error) {
	text := []byte{first}
	inString := first == '"'
	escaped := false
	for {
		c, err := s.in.ReadByte()
		switch {
		case err != nil:
			return text, err
		case c == '\n', !inString && (c == ',' || c == ']'):
			return text, s.in.UnreadByte()
		case c == '"' && !escaped:
			inString = false
		}
		escaped = c == '\\' && !escaped
		text = append(text, c)
	}
}
