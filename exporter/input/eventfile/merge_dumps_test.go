package eventfile

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/require"
)

// dumpOf returns the output of "nats sub --dump=-" for messages with the given stored times.
func dumpOf(stream string, times ...int) string {
	var dump strings.Builder
	for _, at := range times {
		fmt.Fprintf(&dump, `{"Subject":"s","Reply":"$JS.ACK.%s.c.1.1.1.%d.0","Header":null,"Data":"e30=","Sub":null}`+"\x00", stream, at)
	}
	return dump.String()
}

func TestMergeDumpsInterleavesStreamsAndKeepsTheOrderOfEach(t *testing.T) {
	long := strings.Replace(dumpOf("A", 3), "e30=", strings.Repeat("x", 3*bufio.MaxScanTokenSize), 1)
	asLines := strings.NewReplacer("\x00", "\n").Replace
	withDomain := strings.NewReplacer("$JS.ACK.", "$JS.ACK.hub.account.").Replace
	for name, c := range map[string]struct{ file, want string }{
		"two streams":       {dumpOf("A", 1, 4) + dumpOf("B", 2, 3), dumpOf("A", 1) + dumpOf("B", 2, 3) + dumpOf("A", 4)},
		"equal times":       {dumpOf("B", 1) + dumpOf("A", 1), dumpOf("B", 1) + dumpOf("A", 1)},
		"lines":             {asLines(dumpOf("A", 2) + dumpOf("B", 1)), asLines(dumpOf("B", 1) + dumpOf("A", 2))},
		"domain":            {withDomain(dumpOf("A", 2) + dumpOf("B", 1)), withDomain(dumpOf("B", 1) + dumpOf("A", 2))},
		"long message":      {long + dumpOf("B", 2, 4), dumpOf("B", 2) + long + dumpOf("B", 4)},
		"other text":        {dumpOf("A", 2) + "text\n" + dumpOf("B", 1), dumpOf("B", 1) + dumpOf("A", 2) + "text\n"},
		"clock set back":    {dumpOf("A", 5, 1, 2, 7) + dumpOf("B", 6), dumpOf("A", 5, 1, 2) + dumpOf("B", 6) + dumpOf("A", 7)},
		"only one stream":   {dumpOf("A", 5, 1, 9, 2), dumpOf("A", 5, 1, 9, 2)},
		"truncated message": {dumpOf("A", 2) + `{"Subj`, dumpOf("A", 2) + `{"Subj`},
	} {
		t.Run(name, func(t *testing.T) {
			require.True(t, IsDump([]byte(c.file)))
			var merged strings.Builder
			require.NoError(t, MergeDumps(&merged, strings.NewReader(c.file)))
			require.Equal(t, c.want, merged.String())
		})
	}
}

func TestMergeDumpsReportsAReadError(t *testing.T) {
	broken := errors.New("disk broken")
	require.ErrorIs(t, MergeDumps(io.Discard, io.MultiReader(strings.NewReader(dumpOf("A", 1)), iotest.ErrReader(broken))), broken)
}

func TestMessagesFromCoreNATSAreNoDumpOfAStream(t *testing.T) {
	require.False(t, IsDump([]byte(`{"Subject":"s","Reply":"_INBOX.1","Header":null,"Data":"e30="}`)))
}
