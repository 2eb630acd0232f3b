package verdict

import "time"

// checkSharedSilence looks for a bot that has stopped during a canary, which a comparison of its two versions cannot show.
func (c *comparer) checkSharedSilence() {
	if c.pooled || len(c.new.samples) == 0 {
		return
	}
	bot := c.new.samples[0].Values[0]
	var starts []time.Time // of any version, because a later release may have replaced both
	for _, record := range c.startedBetween(time.Unix(0, 0), c.new.To.Add(QuietTime)) {
		if record.End.Started && record.Values[0] == bot {
			starts = append(starts, time.Unix(0, record.Start).In(c.location))
		}
	}
	if len(starts) > 0 {
		c.doubtSilence(starts[len(starts)-1], chatsMissedUntil(starts, c.new.To))
	}
}

// chatsMissedUntil returns how many chats were to be expected between the last of the starts and end. It judges each moment by the
// week before or, if the starts do not reach back so far, by their last day.
func chatsMissedUntil(starts []time.Time, end time.Time) (missed float64) {
	last := starts[len(starts)-1]
	lastDay := last.AddDate(0, 0, -1)
	secondWeek := starts[0].AddDate(0, 0, 7)
	for _, start := range starts {
		due := start.AddDate(0, 0, 7)
		missed += oneIf(due.After(last) && due.Before(end))
		if start.After(lastDay) {
			due = nextWorkingDay(start)
			missed += oneIf(due.Before(secondWeek) && due.Before(end))
		}
	}
	return missed
}

// nextWorkingDay returns the same time on the next day from Monday to Thursday. In some countries, the weekend starts on Friday.
func nextWorkingDay(t time.Time) time.Time {
	t = t.AddDate(0, 0, 1)
	for t.Weekday() < time.Monday || t.Weekday() > time.Thursday {
		t = t.AddDate(0, 0, 1)
	}
	return t
}
