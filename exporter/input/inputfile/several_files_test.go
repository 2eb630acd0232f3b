package inputfile

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestVeryManyFilesAreCombinedInALoop(t *testing.T) {
	require.Equal(t, "awk 1 *", fileSet{names: make([]string, 2000), words: "*"}.printCommand())
	require.Equal(t, `for f in *; do cat "$f"; echo; done`, fileSet{names: make([]string, 2001), words: "*"}.printCommand())
}
