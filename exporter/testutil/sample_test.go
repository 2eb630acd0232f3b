package testutil

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestCasesAreSampledOnlyInAPlainShortRun(t *testing.T) {
	for _, variable := range []string{"NONE", "ALL_CASES", "SLOW_TESTS", "UPDATE_GOLDEN"} {
		t.Run(variable, func(t *testing.T) {
			t.Setenv("ALL_CASES", "")
			t.Setenv("SLOW_TESTS", "")
			t.Setenv("UPDATE_GOLDEN", "")
			t.Setenv(variable, "1")
			list, byName := []int{1, 2, 3, 4}, map[string]int{"b": 2, "a": 1}
			wantList, wantByName := list, byName
			if testing.Short() && variable == "NONE" {
				wantList, wantByName = []int{1, 3}, map[string]int{"a": 1}
			}
			assert.Equal(t, wantList, Sample(2, list))
			assert.Equal(t, wantByName, SampleMap(1, byName))
			assert.Equal(t, list, Sample(5, list))
		})
	}
}
