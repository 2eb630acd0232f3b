package history

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func rangesOf(files []File) (list []Range) {
	for _, f := range files {
		list = append(list, f.Range)
	}
	return list
}

func TestSelectDropsCoveredFiles(t *testing.T) {
	var files []File
	for _, r := range []Range{{8, 9}, {1, 2}, {1, 4}, {2, 4}, {3, 6}} {
		files = append(files, File{Label: Label{Range: r}})
	}
	assert.Equal(t, []Range{{1, 4}, {3, 6}, {8, 9}}, rangesOf(Select(files)))
	assert.Equal(t, Range{8, 9}, files[0].Range, "the argument must not change")
	for r, want := range map[Range]bool{{1, 6}: true, {8, 9}: true, {0, 6}: false, {1, 7}: false, {5, 9}: false} {
		assert.Equal(t, want, Covers(files, r), r)
	}
	for r, want := range map[Range]bool{{1, 3}: false, {1, 4}: true, {5, 9}: true, {6, 9}: false} {
		assert.Equal(t, want, r.Overlaps(Range{3, 6}), r)
	}
}

func TestNameHoldsTheWholeLabel(t *testing.T) {
	label, ok := ParseName("1970-01-03-0330_0_7.day")
	assert.True(t, ok)
	assert.Equal(t, Label{Range{0, 7}, 2, -12600}, label)
	for _, name := range []string{"1970-01-03-0330_-1_7.day", "1970-01-03-0330_7_7.day"} {
		_, ok := ParseName(name)
		assert.False(t, ok, name)
	}
	assert.True(t, label.InZone(time.FixedZone("", -12630)), "a name has no room for seconds")
	summerTime := time.Date(2026, 3, 29, 1, 0, 0, 0, time.UTC).UnixNano()
	rome := configIn(t, "Europe/Rome").Session.Location
	assert.Equal(t, []int{3600, 7200}, []int{offsetAt(summerTime, rome), offsetAt(summerTime+1, rome)})
}
