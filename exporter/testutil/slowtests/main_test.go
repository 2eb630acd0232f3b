package main

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

func TestSelectsTheTestsThatCanDoLessInTheFastRun(t *testing.T) {
	module := fstest.MapFS{
		"testutil/tool.go": {Data: []byte(`package testutil
			func Tool() { need() }
			func need() { t.Skip() }`)},
		"a/a_test.go": {Data: []byte(`package a
			var cases = []func(){size}
			func size() { testing.Short() }
			func TestFast() { need() }
			func TestShortened() { run(cases) }
			func TestWithTool() { testutil.Tool() }
			func TestProperty() { rapid.Check() }`)},
		"b/b_test.go": {Data: []byte(`package b
			func TestMain() { small = testing.Short() }
			func FuzzAny() {}`)},
		"c/c_test.go":          {Data: []byte(`package c; func TestSameNameElsewhere() { size() }`)},
		"c/testdata/d_test.go": {Data: []byte(`not Go`)},
	}
	names, err := slowTests(module)
	require.NoError(t, err)
	require.Equal(t, []string{"FuzzAny", "TestMain", "TestProperty", "TestShortened", "TestWithTool"}, names)
}
