package check

import (
	"fmt"
	"slices"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/bot-exporter/bot-exporter/exporter/console"
	"github.com/bot-exporter/bot-exporter/exporter/mapping"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// mappingMistakes finds the mistakes in a mapping that no single event reveals.
type mappingMistakes struct {
	program       *mapping.Program
	lacksSubjects bool // some messages come from a plain file

	timed   int                   // messages that have both a stored time and an event with a time
	offsets map[time.Duration]int // how many of them are off by each offset of a time zone

	seen    map[uint64]bool // hashes of the messages whose events have a time but no ID
	repeats int             // how many of those messages equal an earlier message

	lateRepeats int // events that were counted although an earlier event had their ID
}

// maxSeenMessages limits the memory for finding repeated messages.
const maxSeenMessages = 1_000_000

func newMappingMistakes(p *mapping.Program) mappingMistakes {
	return mappingMistakes{program: p, offsets: map[time.Duration]int{}, seen: map[uint64]bool{}}
}

// add examines a message. The argument newest is the time of its newest valid event, or 0 if there is none.
func (t *mappingMistakes) add(m *stream.Message, newest int64, hasIDs bool) {
	t.lacksSubjects = t.lacksSubjects || m.Subject == ""
	t.addTimes(newest, m.Time)
	if newest == 0 || hasIDs { // Without a time, equal messages are normal.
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
func (t *mappingMistakes) warnings() []string {
	list := []string{t.zoneWarning()}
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
	return slices.DeleteFunc(list, func(text string) bool { return text == "" })
}

// addTimes notes whether the newest event of a message looks like local time that was read as UTC. Both times are 0 if unknown.
func (t *mappingMistakes) addTimes(newest, stored int64) {
	const (
		zoneStep  = 30 * time.Minute
		maxOffset = 14 * time.Hour
		maxDelay  = 5 * time.Minute
	)
	if newest == 0 || stored == 0 {
		return
	}
	t.timed++
	ahead := time.Duration(newest - stored)
	offset := ahead.Round(zoneStep)
	if offset != 0 && offset.Abs() <= maxOffset && (ahead-offset).Abs() <= maxDelay {
		t.offsets[offset]++
	}
}

// zoneWarning returns a warning if most times are off by the same offset of a time zone, or "" otherwise.
func (t *mappingMistakes) zoneWarning() string {
	for offset, n := range t.offsets {
		if 2*n <= t.timed {
			continue
		}
		direction := "ahead of"
		if offset < 0 {
			direction = "behind"
		}
		return fmt.Sprintf(`the times of %d of %s are %gh %s the times at which NATS stored them; a time without a zone is read as UTC, `+
			`so add the time zone, as in time: (.ts + " Europe/Berlin")`, n, console.Plural(t.timed, "message"), offset.Abs().Hours(), direction)
	}
	return ""
}
