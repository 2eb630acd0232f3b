package check

import (
	"fmt"

	"github.com/cespare/xxhash/v2"

	"github.com/bot-exporter/bot-exporter/exporter/mapping"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

// mappingMistakes finds the mistakes in a mapping that no single event reveals.
type mappingMistakes struct {
	program       *mapping.Program
	lacksSubjects bool // some messages come from a plain file

	seen    map[uint64]bool // hashes of the messages whose events have a time but no ID
	repeats int             // how many of those messages equal an earlier message

	lateRepeats int // events that were counted although an earlier event had their ID
}

// maxSeenMessages limits the memory for finding repeated messages.
const maxSeenMessages = 1_000_000

func newMappingMistakes(p *mapping.Program) mappingMistakes {
	return mappingMistakes{program: p, seen: map[uint64]bool{}}
}

// add examines a message. The arguments say whether any of its valid events has a time, and an ID.
func (t *mappingMistakes) add(m *stream.Message, hasTime, hasIDs bool) {
	t.lacksSubjects = t.lacksSubjects || m.Subject == ""
	if !hasTime || hasIDs { // Without a time, equal messages are normal.
		return
	}
	hash := xxhash.Sum64(fmt.Appendf(nil, "%s %v %s", m.Subject, m.Header, m.Data))
	if t.seen[hash] {
		t.repeats++
	} else if len(t.seen) < maxSeenMessages {
		t.seen[hash] = true
	}
}

// warnings returns a sentence for each mistake, without the final period.
func (t *mappingMistakes) warnings() (list []string) {
	if t.repeats > 0 {
		list = append(list, fmt.Sprintf("found %s of an earlier message, including its time; if your bots retry, set the field id, so "+
			"that each event counts once", console.Plural(t.repeats, "exact repetition")))
	}
	if t.lateRepeats > 0 {
		list = append(list, fmt.Sprintf("counted %s again, because the same id came back after dedup.window; yield only the new entries "+
			"of a message, or increase that setting", console.Plural(t.lateRepeats, "event")))
	}
	if lookup := t.program.UppercaseHeader(); lookup != "" {
		list = append(list, lookup+" is always null; write the header's name in lowercase")
	}
	if t.lacksSubjects && t.program.NeedsNATS() {
		list = append(list, "$subject and $header are empty for the lines of a plain file; save the messages with nats sub --dump=-")
	}
	return list
}
