package rows

import "slices"

const (
	minSignatureKeys = 3  // fewer keys do not tell messages from other objects
	maxSignatureKeys = 64 // later keys of the first message are not considered
)

// A signature lists the keys that the messages of a table have in common, starting with the key of their time. It is empty if they have
// too little in common.
//
// The reader takes one list of messages from each chat, and one list of rows from the file. It counts the objects with this signature
// in the rest of the JSON, so that a wrong or incomplete choice does not go unnoticed.
type signature []string

// findSignature returns the signature of the first messages in the given records.
func (j *jsonReader) findSignature(records []int32) signature {
	for _, record := range records {
		j.queueRecord(record)
	}
	messages := j.pending[:min(len(j.pending), probes)]
	j.pending = nil
	clear(j.skipped) // the stream reads these records again
	if len(messages) == 0 {
		return nil
	}
	return j.commonKeys(messages)
}

func (j *jsonReader) commonKeys(messages []pendingRow) signature {
	var times, others signature
	members := slices.Collect(j.children(messages[0].message))
	for _, member := range members[:min(len(members), maxSignatureKeys)] {
		key := string(j.key(member))
		lacksKey := func(p pendingRow) bool { return j.member(p.message, key) < 0 }
		switch {
		case slices.ContainsFunc(messages, lacksKey):
		case j.keyTraits(member).has(timeKey), isTimeValue(j.raw(member)):
			times = append(times, key)
		default:
			others = append(others, key)
		}
	}
	if len(times) == 0 || len(times)+len(others) < minSignatureKeys {
		return nil
	}
	return slices.Concat(times, others)
}

// countUnread counts the messages in the current record that are not queued. A message with the time of a queued message is a copy.
func (j *jsonReader) countUnread() {
	others := j.unqueuedMessages()
	if len(others) == 0 {
		return
	}
	queuedTimes := map[string]bool{}
	for _, p := range j.pending {
		queuedTimes[j.timeOf(p.message)] = true
	}
	for _, message := range others {
		if !queuedTimes[j.timeOf(message)] {
			j.skipped[SkipUnreadList]++
		}
	}
}

// unqueuedMessages returns the objects in the current record that have the signature, and are not part of a queued message.
func (j *jsonReader) unqueuedMessages() (messages []int32) {
	if j.stream.signature == nil {
		return nil
	}
	isQueued := make([]bool, j.size())
	for _, p := range j.pending {
		isQueued[p.message] = true
	}
	for n := int32(1); n < j.size(); {
		switch {
		case isQueued[n]:
			n = j.nodes[n].after
		case j.hasSignature(n) && !j.isChat(n):
			messages = append(messages, n)
			n = j.nodes[n].after
		default:
			n++
		}
	}
	return messages
}

func (j *jsonReader) hasSignature(n int32) bool {
	return j.kind(n) == '{' && !slices.ContainsFunc(j.stream.signature, func(key string) bool { return j.member(n, key) < 0 })
}

// timeOf returns the JSON text of a message's time, or the empty string.
func (j *jsonReader) timeOf(message int32) string {
	member := j.member(message, j.stream.signature[0])
	if member < 0 {
		return ""
	}
	return string(j.raw(member))
}

// skipValue skips the next value by token, because it may be larger than a record. It counts the messages in the value.
func (s *jsonStream) skipValue() error {
	d := s.decoder
	occurrences := make([]int, len(s.signature))
	for depth := d.StackDepth(); ; {
		token, err := d.ReadToken()
		if err != nil {
			return err
		}
		if d.StackDepth() == depth {
			break
		}
		parent, tokens := d.StackIndex(d.StackDepth())
		isKey := parent == '{' && tokens%2 == 1
		if isKey {
			if i := slices.Index(s.signature, token.String()); i >= 0 {
				occurrences[i]++
			}
		}
		s.input.lineAt(s.offset())
	}
	if len(occurrences) > 0 && slices.Min(occurrences) > 0 {
		s.skipped[SkipUnreadList] += slices.Min(occurrences)
	}
	return nil
}
