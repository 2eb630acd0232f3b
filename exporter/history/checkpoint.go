package history

import (
	"bytes"
	"fmt"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/codec"
)

// SectionName is the name of the checkpoint section that holds the state of a Recorder. The checkpoints of
// releases up to 0.5.0 lack it.
const SectionName = "history"

const sectionVersion = 1

// Section takes a snapshot of the Recorder for a checkpoint of its Set.
func (r *Recorder) Section() codec.Section {
	s := saved{files: r.Unstored(0), hasOpenDay: r.day != nil, interrupted: r.interrupted, missedUntil: r.missedUntil, lateStart: r.lateStart}
	return codec.Section{Name: SectionName, Version: sectionVersion, Write: s.write}
}

// saved is the contents of the section.
type saved struct {
	files       []File // the last file is the open day, if there is one
	hasOpenDay  bool
	interrupted bool
	missedUntil int64
	lateStart   lateStart
}

func (s *saved) write(w *codec.Writer) {
	w.Bool(s.hasOpenDay)
	w.Bool(s.interrupted)
	w.Int(s.missedUntil)
	w.Int(s.lateStart.knownSince)
	w.Int(s.lateStart.until)
	w.Uint(uint64(len(s.files)))
	for _, f := range s.files {
		data, _ := f.Read() // the files of a Recorder are in memory
		w.String(f.Name())
		w.String(string(data))
	}
}

func readSection(section collectors.RawSection) (*saved, error) {
	if section.Version != sectionVersion {
		return nil, fmt.Errorf("section %s has version %d, which this version of bot-exporter cannot read", SectionName, section.Version)
	}
	r := codec.NewReader(section.Data)
	s := &saved{hasOpenDay: r.Bool(), interrupted: r.Bool(), missedUntil: r.Int(), lateStart: lateStart{r.Int(), r.Int()}}
	for range r.Len(2) {
		label, ok := ParseName(r.String())
		if !ok {
			r.Fail()
		}
		s.files = append(s.files, InMemory(label, bytes.Clone(r.Bytes()))) // a copy, so that the rest of the checkpoint can be freed
	}
	if s.hasOpenDay && len(s.files) == 0 {
		r.Fail()
	}
	if err := r.Close(); err != nil {
		return nil, fmt.Errorf("section %s: %w", SectionName, err)
	}
	return s, nil
}

// FilesIn returns the files in a checkpoint section, and the section's MissedUntil.
func FilesIn(section collectors.RawSection) (files []File, missedUntil int64, err error) {
	s, err := readSection(section)
	if err != nil {
		return nil, 0, err
	}
	return s.files, s.missedUntil, nil
}

// Restore is like NewRecorder, but continues from a section of the checkpoint from which the set was restored.
func Restore(section collectors.RawSection, set *collectors.Set, zone *time.Location) (*Recorder, error) {
	s, err := readSection(section)
	if err != nil {
		return nil, err
	}
	r := &Recorder{zone: zone, finished: s.files, interrupted: s.interrupted, missedUntil: s.missedUntil, lateStart: s.lateStart}
	if s.hasOpenDay {
		last := len(s.files) - 1
		if r.day, err = new(Decoder).Decode(s.files[last], true); err != nil {
			return nil, fmt.Errorf("section %s: %w", SectionName, err)
		}
		r.finished = s.files[:last]
		r.groups = map[Group]int{}
		for i, g := range r.day.Groups {
			r.groups[g] = i
		}
		r.resumeDay(r.day.To)
	}
	r.follow(set, zone)
	return r, nil
}
