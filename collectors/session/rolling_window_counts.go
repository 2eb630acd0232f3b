package session

import (
	"slices"
	"sort"
)

// hourly counts the users in each rolling window, such as the last 7 days. Each user is counted in
// one hour, such as the hour of their latest activity or first visit. A running sum is kept for
// each window. At hour H, a window of W hours covers the hours in (H-W, H].
type hourly struct {
	hours []hourCount // user counts by hour, oldest first; hours before the longest window are eventually dropped
	sums  []uint32    // number of users in each rolling window at the current stream time
	tails []int32     // for each rolling window, the index in h.hours at which it starts
}

type hourCount struct{ hour, n uint32 }

func newHourly(windows []uint32) hourly {
	return hourly{sums: make([]uint32, len(windows)), tails: make([]int32, len(windows))}
}

// add increments the user count for an hour, which must not be in the future. It ignores hours that
// are too old for every window. Only the roll method may drop old entries, so that a state restored
// from a checkpoint keeps the same entries as the original.
func (h *hourly) add(hour uint32, u *users) {
	if hour+u.windows[len(u.windows)-1] <= u.hour {
		return
	}
	i := len(h.hours)
	if i > 0 && h.hours[i-1].hour >= hour {
		i = h.find(hour)
	}
	inserted := i == len(h.hours) || h.hours[i].hour != hour
	if inserted {
		h.hours = slices.Insert(h.hours, i, hourCount{hour: hour})
	}
	h.hours[i].n++
	for w, width := range u.windows {
		switch {
		case hour+width > u.hour:
			h.sums[w]++
		case inserted:
			h.tails[w]++ // the entry was inserted before the window's start, which shifts the start index
		}
	}
}

// find returns the index at which hour is stored or would be inserted.
func (h *hourly) find(hour uint32) int {
	return sort.Search(len(h.hours), func(i int) bool { return h.hours[i].hour >= hour })
}

// remove decrements the count for an hour. It does nothing if the hour has already been dropped.
func (h *hourly) remove(hour uint32) {
	i := h.find(hour)
	if i == len(h.hours) || h.hours[i].hour != hour || h.hours[i].n == 0 {
		return
	}
	h.hours[i].n--
	for w, tail := range h.tails {
		if i >= int(tail) {
			h.sums[w]--
		}
	}
}

// roll advances the windows to the given hour.
func (h *hourly) roll(hour uint32, windows []uint32) {
	left := len(h.hours)
	for w, width := range windows {
		i := int(h.tails[w])
		for i < len(h.hours) && h.hours[i].hour+width <= hour {
			h.sums[w] -= h.hours[i].n
			i++
		}
		h.tails[w] = int32(i)
		left = min(left, i)
	}
	if left > 16 && left > len(h.hours)/2 {
		h.hours = append(h.hours[:0], h.hours[left:]...)
		for w := range h.tails {
			h.tails[w] -= int32(left)
		}
	}
}

// sum returns the number of users in a rolling window, given its index and its width in hours. The
// window ends at the given hour, which must not be before the current hour of stream time.
func (h *hourly) sum(window int, width, hour uint32) uint32 {
	n := h.sums[window]
	for i := int(h.tails[window]); i < len(h.hours) && h.hours[i].hour+width <= hour; i++ {
		n -= h.hours[i].n
	}
	return n
}
