package chatlog

import "time"

// minPreciseShare is the share of a bot's answers that must be dated some seconds after their questions to show that the others were
// merely fast. If a question and its answer are saved together, their times differ only when the clock happens to tick in between.
const minPreciseShare = 0.05

// timings counts the answers of a bot by what the table says about their times.
type timings struct {
	answers int
	timed   int // answers with a response time, or with a later time than the previous message
	precise int // answers without a response time that follow the previous message by other than whole minutes

	hasAgentTimes bool // a message of a human agent has a later time than the previous message
}

// known reports whether the table records the response times. Otherwise, the only delays would be the pauses of users who asked again.
func (t timings) known() bool {
	return isMost(t.timed, t.answers) || exceeds(t.precise, t.answers, minPreciseShare)
}

// timingsByBot keeps the bots apart, because a table can record the response times of only some of them.
type timingsByBot map[string]timings

// add counts an answer that follows the previous message after the given gap.
func (b timingsByBot) add(answer *entry, gap time.Duration, pairs bool) {
	t := b[answer.bot]
	t.answers++
	switch {
	case answer.is(hasDelay):
		t.timed++
	case !pairs && gap > 0:
		t.timed++
		if gap%time.Minute != 0 {
			t.precise++
		}
	}
	b[answer.bot] = t
}

// addAgent notes a human agent's message that follows the previous message after the given gap.
func (b timingsByBot) addAgent(message *entry, gap time.Duration) {
	t := b[message.bot]
	t.hasAgentTimes = t.hasAgentTimes || gap > 0 || message.is(hasDelay)
	b[message.bot] = t
}

// HasResponseTimes reports whether the table records the response times of a bot.
func (l *Log) HasResponseTimes(bot string) bool { return l.timings[bot].known() }

// total returns the number of all answers, and the number of those that count with a response time.
func (b timingsByBot) total() (answers, timed int) {
	for _, t := range b {
		answers += t.answers
		if t.known() {
			timed += t.timed
		}
	}
	return answers, timed
}
