package cli

import (
	"fmt"
	"testing"

	"github.com/alecthomas/kingpin/v2"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestNormalizeValueRewritesOnlyUnambiguousValues(t *testing.T) {
	for text, want := range map[string]string{
		" WARN\r": "warn", "Yes": "true", "ON": "true", "no": "false", "Off": "false", "1d": "24h0m0s", "0.5h": "30m0s", "90s": "1m30s", "1h30m": "1h30m0s", "2w": "336h0m0s",
		"5M": "5M", "1D": "1D", "1.5d": "1.5d", "-1s": "-1s", "": "", "Remote-Write": "remote-write",
	} {
		t.Run(text, func(t *testing.T) {
			require.Equal(t, want, normalizeValue(text), text)
		})
	}
}

func TestFlagsOfSubcommandsAcceptUnambiguousVariants(t *testing.T) {
	t.Setenv("BOT_EXPORTER_NAME", "Shop\r")
	t.Setenv("BOT_EXPORTER_ALL", "yes")
	add := func(c FlagSet) func() string {
		sub := c.(*kingpin.CmdClause).Command("sub", "")
		name := sub.Flag("name", "").String()
		all := sub.Flag("all", "").Bool()
		age := sub.Flag("age", "").Duration()
		size := AddMaxBytesFlag(sub)
		return func() string { return fmt.Sprintln(*name, *all, *age, size()) }
	}
	assert.Equal(t, "Shop true 24h0m0s 12\n", parse(t, add, "sub", "--age=1d", "--nats.create-max-bytes=12")())
	_, err := tryParse(add, "sub", "--age=SOON")
	require.ErrorContains(t, err, `"SOON"`)
	_, err = tryParse(add, "sub", "--name=a", "--name=b")
	require.ErrorContains(t, err, "cannot be repeated")
}
