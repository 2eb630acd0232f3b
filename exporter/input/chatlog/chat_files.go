package chatlog

import (
	"cmp"
	"slices"
	"time"
)

// maxChatFileSpan is the longest time that a file may cover and still look like one chat.
const maxChatFileSpan = int64(4 * time.Hour)

// A fileSpan describes the messages of users and the bot in one of several concatenated files. It leaves out human agents, because they
// may reply much later.
type fileSpan struct {
	first, last, previous int64
	longestPause          int64
	hasUser, hasAnswer    bool
}

func (f *fileSpan) isEmpty() bool { return !f.hasUser && !f.hasAnswer }

func (f *fileSpan) add(e *entry) {
	if f.isEmpty() {
		*f = fileSpan{first: e.at, last: e.at, previous: e.at}
	}
	f.first = min(f.first, e.at)
	f.last = max(f.last, e.at)
	f.longestPause = max(f.longestPause, e.at-f.previous, f.previous-e.at)
	f.previous = e.at
	f.hasUser = f.hasUser || e.hasQuestion()
	f.hasAnswer = f.hasAnswer || e.byBot()
}

// fileOf returns the number of the file that a row comes from, counted from 1.
func (s *scanner) fileOf(e *entry) int {
	n, _ := slices.BinarySearch(s.fileStarts, int(e.line)+1)
	return n
}

// findChatFiles decides whether a table without IDs consists of concatenated files that have one chat each.
func (c *converter) findChatFiles() error {
	hasIDs := c.filled[colChat] || c.filled[colUser]
	if hasIDs || len(c.fileStarts) < 2 {
		return nil
	}
	files := make([]fileSpan, len(c.fileStarts)+1)
	err := c.entries.Each(func(record []byte) error {
		var e entry
		if reason, _ := c.interpret(record, &e); reason == "" && e.role != roleOperator {
			files[c.fileOf(&e)].add(&e)
		}
		return nil
	})
	files = slices.DeleteFunc(files, func(f fileSpan) bool { return f.isEmpty() })
	c.filesAreChats = resembleChats(files) && areIndependent(files)
	return err
}

// resembleChats reports whether the typical file has both sides and no pause that would end a chat.
func resembleChats(files []fileSpan) bool {
	var long, answered, unanswered int
	for _, f := range files {
		if f.longestPause >= visitGap || f.last-f.first > maxChatFileSpan {
			long++
		}
		if f.hasUser && f.hasAnswer {
			answered++
		} else if f.hasUser {
			unanswered++
		}
	}
	return !isMost(long, len(files)) && answered >= max(1, unanswered)
}

// areIndependent reports whether the files are more than pieces of one log, such as daily files or the pages of an export. A chat can
// continue in the next piece, so pieces must not be kept apart. Each piece starts where the previous piece ends.
func areIndependent(files []fileSpan) bool {
	const minBreakShare = 0.3
	slices.SortFunc(files, func(a, b fileSpan) int { return cmp.Compare(a.first, b.first) })
	var near, far struct{ files, breaks int } // by whether a pause would separate the files anyway
	for i := 1; i < len(files); i++ {
		previous, next := &files[i-1], &files[i]
		gap := next.first - previous.last
		tally, period := &near, int64(time.Hour)
		if gap >= visitGap {
			tally, period = &far, int64(24*time.Hour)
		}
		overlaps := -10*gap > next.last-next.first // pieces can overlap a little, if the rows are sorted by an ID
		followsPause := gap > max(previous.longestPause, next.longestPause)
		startsPeriod := next.first/period != previous.last/period
		tally.files++
		if overlaps || followsPause && !startsPeriod {
			tally.breaks++
		}
	}
	deciding := cmp.Or(near, far)
	return exceeds(deciding.breaks, deciding.files, minBreakShare)
}
