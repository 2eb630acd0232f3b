package chatlog

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/input/chatlog/rows"
)

func TestTheSampleEndsAfter5000Rows(t *testing.T) {
	r, err := rows.NewReader(strings.NewReader("role,time\n" + strings.Repeat("user,1740823200\n", 5002)))
	require.NoError(t, err)
	sample, err := readSample(r)
	require.NoError(t, err)
	require.Equal(t, 5001, sample[len(sample)-1].Line)
}

func TestTheSampleEndsAfter16MiB(t *testing.T) {
	row := "user,1740823200," + strings.Repeat("a", 1<<20) + "\n"
	r, err := rows.NewReader(strings.NewReader("role,time,text\n" + strings.Repeat(row, 17)))
	require.NoError(t, err)
	sample, err := readSample(r)
	require.NoError(t, err)
	require.Equal(t, 17, sample[len(sample)-1].Line)
}
