package web

import (
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTrackerForgetsTheScraperWithTheOldestSnapshot(t *testing.T) {
	s := newScraperTracker()
	for i := range 260 {
		s.record(strconv.Itoa(i), uint64(i+1))
	}
	for i := range 260 {
		_, known := s.last[strconv.Itoa(i)]
		require.Equal(t, i >= 4, known, "scraper %d", i)
	}
}
