package history

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/codec"
)

func TestCheckpointKeepsWhatTheHistoryLacks(t *testing.T) {
	c := newCounter(collectors.Defaults())
	c.send(start)
	c.Recorder = NewRecorder(c.set, time.UTC)
	c.StartsLate(5)
	c.send(start.AddDate(0, 0, 1))
	c.restart(t)
	assert.Equal(t, lateStart{5, 5 + int64(7*24*time.Hour)}, c.lateStart)
	files, recount, err := FilesIn(raw(c.Section()))
	require.NoError(t, err)
	assert.Equal(t, []Range{{afterHours(0), afterHours(15)}, {afterHours(15), afterHours(24)}}, rangesOf(files))
	assert.Equal(t, afterHours(0), recount.MissedUntil)
	assert.Zero(t, decoded(t, files[0]).UsersSince, "the set is older than the recorder")
	c.Recount.Finish(Finished{At: c.set.Clock(), Settings: &c.cfg.Session})
	assert.Zero(t, c.Recount.MissedUntil)
}

func TestInvalidSectionIsRefused(t *testing.T) {
	section := func(s saved) collectors.RawSection {
		return raw(codec.Section{Version: sectionVersion, Write: s.write})
	}
	newer := section(saved{})
	newer.Version = 4
	for name, s := range map[string]collectors.RawSection{
		"newer version": newer,
		"empty":         {Version: 1},
		"missing day":   section(saved{hasOpenDay: true}),
		"invalid name":  section(saved{files: []File{InMemory(Label{}, nil)}}),
		"damaged day":   section(saved{hasOpenDay: true, files: []File{InMemory(distinctDay().Label, nil)}}),
	} {
		_, err := Restore(s, collectors.New(collectors.Defaults()), time.UTC)
		require.ErrorContains(t, err, "section history", name)
	}
	_, _, err := FilesIn(newer)
	require.EqualError(t, err, "section history has version 4, which this version of bot-exporter cannot read")
}

func TestSectionOfAnEarlierReleaseMakesARecountDue(t *testing.T) {
	c := newCounter(collectors.Defaults())
	c.send(start)
	c.send(start.Add(time.Hour))
	current := raw(c.Section())
	const newFields = 8 // each has one byte here
	first := collectors.RawSection{Name: SectionName, Version: 1, Data: current.Data[:len(current.Data)-newFields]}
	second := collectors.RawSection{Name: SectionName, Version: 2, Data: current.Data[:len(current.Data)-2]}
	otherRules := collectors.RawSection{Name: SectionName, Version: current.Version, Data: slices.Clone(current.Data)}
	otherRules.Data[len(first.Data)]--
	due := Recount{Changed: afterHours(1), Due: afterHours(1)}
	want := contents(t, c.Unstored(0))
	for name, s := range map[string]struct {
		collectors.RawSection
		want Recount
	}{"same rules": {current, Recount{}}, "version 1": {first, due}, "version 2": {second, Recount{}}, "other rules": {otherRules, due}} {
		r, err := Restore(s.RawSection, c.set, time.UTC)
		require.NoError(t, err, name)
		assert.Equal(t, s.want, r.Recount, name)
		assert.Equal(t, want, contents(t, r.Unstored(0)), name)
	}
}

func TestRecountSurvivesARestartAndIsRepeatedOnce(t *testing.T) {
	c := newCounter(collectors.Defaults())
	c.send(start)
	want := Recount{Changed: afterHours(0), Due: 2, InputChanged: 3, OtherMappingUntil: 4, MissedUntil: 5, WasConfirmed: true}
	want.TimeoutsChanged = 6
	want.IsDueForCases = true
	c.Recount = want
	c.restart(t)
	require.Equal(t, want, c.Recount)
	c.Recount.Finish(Finished{At: afterHours(1), Settings: &c.cfg.Session})
	require.Equal(t, afterHours(73), c.Recount.Due, "an hour after the timeout of email")
	c.Recount.Finish(Finished{At: afterHours(73), Settings: &c.cfg.Session})
	require.Zero(t, c.Recount.Due)
}

func TestRecountIsRepeatedNoLongerThanTheHelpDeskKeepsConversations(t *testing.T) {
	settings := collectors.Defaults().Session
	var r Recount
	r.rulesChanged(afterHours(0))
	var times []int64
	for r.Due != 0 {
		times = append(times, r.Due)
		r.Finish(Finished{At: r.Due, Settings: &settings, LacksConversations: true})
		warnings := r.Warnings(start, start.AddDate(0, 1, 0), time.UTC)
		require.Equal(t, len(times) == 1, len(warnings) == 1, "only the chats that were open deserve a warning")
	}
	require.Equal(t, []int64{afterHours(0), afterHours(73), afterHours(146), afterHours(219), afterHours(292)}, times)
}
