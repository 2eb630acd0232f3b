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

// RecountVersion is the first version of the section that has the whole Recount, and not only its MissedUntil.
const RecountVersion = 2

// timeoutsVersion is the first version that has Recount.TimeoutsChanged and Recount.IsDueForCases.
const timeoutsVersion = 3

const sectionVersion = timeoutsVersion

// Section takes a snapshot of the Recorder for a checkpoint of its Set.
func (r *Recorder) Section() codec.Section {
	s := saved{files: r.Unstored(0), hasOpenDay: r.day != nil, interrupted: r.interrupted, lateStart: r.lateStart}
	s.recount = r.Recount
	return codec.Section{Name: SectionName, Version: sectionVersion, Write: s.write}
}

// saved is the contents of the section.
type saved struct {
	files       []File // the last file is the open day, if there is one
	hasOpenDay  bool
	interrupted bool
	lateStart   lateStart
	recount     Recount
	rules       uint64 // the collectors.RulesVersion of the release that wrote the section
}

func (s *saved) write(w *codec.Writer) {
	w.Bool(s.hasOpenDay)
	w.Bool(s.interrupted)
	w.Int(s.recount.MissedUntil)
	w.Int(s.lateStart.knownSince)
	w.Int(s.lateStart.until)
	w.Uint(uint64(len(s.files)))
	for _, f := range s.files {
		data, _ := f.Read() // the files of a Recorder are in memory
		w.String(f.Name())
		w.String(string(data))
	}
	w.Uint(collectors.RulesVersion)
	w.Int(s.recount.Changed)
	w.Int(s.recount.Due)
	w.Int(s.recount.InputChanged)
	w.Int(s.recount.OtherMappingUntil)
	w.Bool(s.recount.WasConfirmed)
	w.Int(s.recount.TimeoutsChanged)
	w.Bool(s.recount.IsDueForCases)
}

func readSection(section collectors.RawSection) (*saved, error) {
	if section.Version < 1 || section.Version > sectionVersion {
		return nil, fmt.Errorf("section %s has version %d, which this version of bot-exporter cannot read", SectionName, section.Version)
	}
	r := codec.NewReader(section.Data)
	s := &saved{hasOpenDay: r.Bool(), interrupted: r.Bool()}
	s.recount.MissedUntil = r.Int()
	s.lateStart = lateStart{r.Int(), r.Int()}
	for range r.Len(2) {
		label, ok := ParseName(r.String())
		if !ok {
			r.Fail()
		}
		s.files = append(s.files, InMemory(label, bytes.Clone(r.Bytes()))) // a copy, so that the rest of the checkpoint can be freed
	}
	if section.Version >= RecountVersion {
		s.rules = r.Uint()
		s.recount.Changed = r.Int()
		s.recount.Due = r.Int()
		s.recount.InputChanged = r.Int()
		s.recount.OtherMappingUntil = r.Int()
		s.recount.WasConfirmed = r.Bool()
	}
	if section.Version >= timeoutsVersion {
		s.recount.TimeoutsChanged = r.Int()
		s.recount.IsDueForCases = r.Bool()
	}
	if s.hasOpenDay && len(s.files) == 0 {
		r.Fail()
	}
	if err := r.Close(); err != nil {
		return nil, fmt.Errorf("section %s: %w", SectionName, err)
	}
	return s, nil
}

// FilesIn returns the files in a checkpoint section, and the state of the recount.
func FilesIn(section collectors.RawSection) ([]File, Recount, error) {
	s, err := readSection(section)
	if err != nil {
		return nil, Recount{}, err
	}
	return s.files, s.recount, nil
}

// Restore is like NewRecorder, but continues from a section of the checkpoint from which the set was restored.
func Restore(section collectors.RawSection, set *collectors.Set, zone *time.Location) (*Recorder, error) {
	s, err := readSection(section)
	if err != nil {
		return nil, err
	}
	r := &Recorder{zone: zone, finished: s.files, interrupted: s.interrupted, lateStart: s.lateStart, Recount: s.recount}
	if s.rules != collectors.RulesVersion {
		r.Recount.rulesChanged(set.Clock())
	}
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
