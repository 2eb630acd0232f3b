package simulate

import (
	"cmp"
	"iter"
	"math"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// Simulator generates an endless stream of events.
type Simulator struct {
	rng
	cfg         Config
	botChannels []botChannel
	chats       []chat
	free        []int32 // indices of finished chats, for reuse
	queue       taskQueue
	eventIDs    idGenerator
	chatIDs     idGenerator
	messageIDs  idGenerator
	now         int64
	late        int64 // if positive, the current event is delivered late, by this many nanoseconds
	repeat      bool
	steady      bool   // the rate of new chats does not follow the daily and weekly pattern
	user        string // user that the current event belongs to
	e           event.Event
	held        slab[event.Event] // events that are held back to arrive out of order; usually very few
	ai          aiState
	other       otherFields
	habits      rng // a separate generator for quick returns and coarse timestamps, so that they do not change the course of any chat
}

// botChannel is one channel of one bot, with its own arrival rate and users.
type botChannel struct {
	bot     string
	source  string
	channel int
	role    Role
	perNano float64 // mean number of new chats per nanosecond
	users   userPool
	returns quickReturns
}

// New returns a Simulator whose clock starts at c.Start.
func New(c Config) *Simulator {
	c = c.withDefaults()
	start := c.Start.UnixNano()
	// User IDs stay the same across runs. Event and chat IDs depend on the start time, because the
	// exporter would otherwise drop a second run as duplicates of the first.
	run := mix(c.Seed ^ mix(uint64(start)))
	s := &Simulator{
		rng: newRNG(c.Seed), cfg: c, now: start, steady: c.Flat,
		eventIDs: idGenerator{prefix: 'e', chars: 12, key: run}, chatIDs: idGenerator{prefix: 'c', chars: 9, key: mix(run)},
		messageIDs: idGenerator{prefix: 'm', chars: 10, key: mix(run + 1)},
		ai:         aiState{rng: newRNG(mix(c.Seed)), ids: idGenerator{prefix: 'a', chars: 12, key: mix(run + 2)}},
		other:      newOtherFields(c.Seed, scripted),
		habits:     newRNG(mix(c.Seed + 2)),
	}
	s.announceReleases()
	total := 0.0
	for _, b := range c.Bots {
		total += b.share()
	}
	for _, b := range c.Bots {
		for channel := range channels {
			share := channels[channel].share[b.Role] * b.share() / total
			key := mix(c.Seed + uint64(len(s.botChannels)))
			arrivals := share * c.ChatsPerHour
			if channel == web {
				arrivals /= 1 + tabShare*(1-channels[web].nudges)
			}
			s.botChannels = append(s.botChannels, botChannel{
				bot: b.Name, source: source(b.Name), channel: channel, role: b.Role,
				perNano: arrivals / float64(time.Hour),
				users:   userPool{ids: idGenerator{prefix: 'u', chars: 8, key: key}, count: uint64(share * float64(c.Users)), key: key},
			})
			s.scheduleArrival(int32(len(s.botChannels)-1), start)
		}
	}
	return s
}

// source returns the CloudEvents source of a bot's events.
func source(bot string) string { return "/bots/" + bot }

func (b Bot) share() float64 {
	if b.Share <= 0 {
		return 1
	}
	return b.Share
}

// Next returns the next event and its stored time, which never decreases. The event is valid until
// the next call, but its strings remain valid indefinitely.
func (s *Simulator) Next() (at time.Time, e *event.Event) {
	s.nextBefore(math.MaxInt64)
	return s.storedTime(), &s.e
}

// Until returns the events that are sent before end, with their stored times, as Next would. The
// clock does not pass end, so the simulation can continue from there without losing an event.
func (s *Simulator) Until(end time.Time) iter.Seq2[time.Time, *event.Event] {
	return func(yield func(time.Time, *event.Event) bool) {
		for s.nextBefore(end.UnixNano()) {
			if !yield(s.storedTime(), &s.e) {
				return
			}
		}
		s.now = max(s.now, end.UnixNano())
	}
}

// SetSteadyRate changes the number of new chats per hour, which must be positive, from the current
// simulated time on. The rate no longer follows the daily and weekly pattern. Open chats continue.
func (s *Simulator) SetSteadyRate(chatsPerHour float64) {
	tasks := s.queue
	s.queue = nil
	s.steady = true
	for _, t := range tasks {
		if t.index >= 0 {
			s.queue.push(t)
		}
	}
	for i := range s.botChannels {
		s.botChannels[i].perNano *= chatsPerHour / s.cfg.ChatsPerHour
		s.scheduleArrival(int32(i), s.now)
	}
	s.cfg.ChatsPerHour = chatsPerHour
}

// nextBefore makes the next event the current event. It returns false if no event is due before end.
func (s *Simulator) nextBefore(end int64) bool {
	if s.repeat {
		s.repeat = false
		return true
	}
	for {
		d := s.rng
		switch {
		case s.ai.isNext(s.queue) && s.ai.queue[0].at < end:
			s.popAIEvent()
			d = s.ai.rng
		case s.queue[0].at >= end:
			return false
		case !s.advance():
			continue
		}
		if !s.applyIncidents() {
			s.other.fill(&s.e)
			s.repeat = s.shouldDuplicate(d)
			return true
		}
	}
}

// PartitionKey returns the partition key of the last event. This is the user that the event belongs to,
// even if the event does not name the user, because all events of a user must go to one partition.
// For an event without a user, it is the event ID.
func (s *Simulator) PartitionKey() string { return cmp.Or(s.user, s.e.ID) }

func (s *Simulator) shouldDuplicate(d rng) bool {
	return s.cfg.Duplicates > 0 && d.chance(s.cfg.Duplicates)
}

// advance runs the next task in the queue and reports whether it delivered an event.
func (s *Simulator) advance() bool {
	due := s.queue.pop()
	index := due.index
	if index < 0 && !s.acceptArrival(due) {
		return false
	}
	s.now = due.at
	if index < 0 {
		index = s.startChat(&s.botChannels[^index])
	}
	c := &s.chats[index]
	s.user = c.user
	delay, delivered := s.deliver(c)
	if delay < 0 {
		s.free = append(s.free, index)
	} else {
		s.queue.push(task{s.now + delay, index})
	}
	return delivered
}

// stamp sets the ID, environment and time of the current event. The time is a few milliseconds
// before now, to simulate the delivery delay, but never before the chat's previous event.
func (s *Simulator) stamp(c *chat) {
	s.e.ID = s.eventIDs.new()
	if c.test {
		s.e.Env = "test"
	}
	if s.late > 0 {
		s.e.Time = s.now - s.late
		s.late = 0
		return
	}
	happened := s.now - 1e6*(2+int64(10*s.ExpFloat64()))
	c.clock = min(max(happened, c.clock+1e6), s.now)
	s.e.Time = c.clock + c.skew
}

// scheduleArrival queues the next moment at which a chat may start on a bot's channel. New chats
// follow a Poisson process whose rate varies over the week. To simulate that, possible starts are
// generated at the peak rate, and acceptArrival randomly discards some of them (thinning). Each is
// accepted or discarded only when it is due, so that Config.Adjust takes effect immediately.
func (s *Simulator) scheduleArrival(i int32, after int64) {
	l := &s.botChannels[i]
	s.queue.push(task{after + 1 + int64(s.ExpFloat64()/(l.perNano*s.peakIntensity(l))), ^i})
}

func (s *Simulator) acceptArrival(a task) bool {
	l := &s.botChannels[^a.index]
	s.scheduleArrival(^a.index, a.at)
	at := time.Unix(0, a.at).In(s.cfg.Location)
	intensity := 1.0
	if !s.steady {
		intensity = weeklyPatterns[l.role].at(at)
	}
	if s.cfg.Adjust != nil {
		intensity *= min(max(s.behavior(l, at).Load, MinLoad), s.cfg.PeakLoad)
	}
	if s.during(holiday) {
		intensity *= holidayLoad
	}
	return s.Float64()*s.peakIntensity(l) < intensity
}

// peakIntensity returns the highest possible arrival rate on a bot's channel, relative to its mean.
func (s *Simulator) peakIntensity(l *botChannel) float64 {
	bound := 1.0
	if !s.steady {
		bound = weeklyPatterns[l.role].peak
	}
	if s.cfg.Adjust != nil {
		bound *= s.cfg.PeakLoad
	}
	return bound
}

// behavior returns the Behavior on a bot's channel at the given time, including incidents and
// Config.Adjust.
func (s *Simulator) behavior(l *botChannel, at time.Time) Behavior {
	usual := l.role.behavior()
	if s.isProviderDown(l.role, at) {
		usual.ModelErrorShare = 0.85
	}
	if s.during(slowAnswers) {
		usual.Latency *= 15
	}
	if s.cfg.Adjust == nil {
		return usual
	}
	b := usual // a separate copy, because passing it to Adjust moves it to the heap
	s.cfg.Adjust(at.In(s.cfg.Location), l.bot, channels[l.channel].name, &b)
	return b
}

// task is an entry in a taskQueue. In the chat queue, a non-negative index is the position in
// Simulator.chats of the chat whose next step is due. A negative index means that a new chat may
// start on Simulator.botChannels[^index].
type task struct {
	at    int64
	index int32
}

// taskQueue is a min-heap ordered by time. It does not use container/heap, which would allocate for
// every task.
type taskQueue []task

func (h *taskQueue) push(a task) {
	*h = append(*h, a)
	q := *h
	i := len(q) - 1
	for i > 0 && a.at < q[(i-1)/2].at {
		q[i] = q[(i-1)/2]
		i = (i - 1) / 2
	}
	q[i] = a
}

func (h *taskQueue) pop() task {
	q := *h
	top, last := q[0], q[len(q)-1]
	q = q[:len(q)-1]
	*h = q
	if len(q) == 0 {
		return top
	}
	i := 0
	for {
		child := 2*i + 1
		if child >= len(q) {
			break
		}
		if child+1 < len(q) && q[child+1].at < q[child].at {
			child++
		}
		if last.at <= q[child].at {
			break
		}
		q[i] = q[child]
		i = child
	}
	q[i] = last
	return top
}
