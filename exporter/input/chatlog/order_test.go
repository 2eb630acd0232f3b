package chatlog

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestPositionsMayFallOnceForEveryTwentyRises(t *testing.T) {
	for _, test := range []struct {
		positions    trend
		areIDs, want bool
	}{
		{trend{up: 20, down: 1}, false, true},
		{trend{up: 19, down: 1}, false, false},
		{trend{}, false, true},
		{trend{}, true, false},
		{trend{up: 1}, true, true},
	} {
		d := &orderDetector{positions: test.positions}
		assert.Equal(t, test.want, d.positionsAgree(test.areIDs), "%+v", test)
	}
}

func TestOnlyAnAnswerUpToASecondBeforeAQuestionIsEarly(t *testing.T) {
	for _, test := range []struct {
		first, second role
		gap           time.Duration
		want          bool
	}{
		{roleBot, roleUser, time.Nanosecond, true},
		{roleOperator, roleUser, time.Second, true},
		{roleBot, roleUser, time.Second + 1, false},
		{roleBot, roleUser, 0, false},
		{roleUser, roleUser, time.Second, false},
		{roleBot, roleBot, time.Second, false},
		{roleUser, roleBot, time.Second, false},
	} {
		assert.Equal(t, test.want, isJustBefore(test.first, 5, test.second, 5+int64(test.gap)), "%+v", test)
	}
}

func TestAFileHasADirectionDespiteOneExceptionInTen(t *testing.T) {
	for steps, want := range map[trend]int{{up: 9, down: 1}: 1, {up: 1, down: 9}: -1, {up: 8, down: 1}: 0, {up: 1, down: 8}: 0} {
		d := &orderDetector{chat: steps}
		assert.Equal(t, want, d.direction(false), "%+v", steps)
	}
}
