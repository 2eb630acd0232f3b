package cli

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
)

func TestPartitionSelectsItsStreamAndSubjects(t *testing.T) {
	for args, want := range map[string]string{
		"":                "S [a.>], mappings: 0",
		"--partition=1/4": "S_1 [bot.p.1.>], mappings: 1",
		"--partition=3/4 --nats.partition-prefix=x": "S_3 [x.3.>], mappings: 1",
	} {
		f := parse(t, AddPartitionFlags, strings.Fields(args)...)
		source := jetstream.Options{Stream: "S", Subjects: []string{"a.>"}}
		p, mappings, err := f.Apply(&source)
		require.NoError(t, err)
		assert.Equal(t, want, fmt.Sprintf("%s %s, mappings: %d", source.Stream, source.Subjects, len(mappings)))
		assert.Equal(t, args != "", p.Enabled())
		assert.Equal(t, args, strings.Join(f.SuggestedFlags(), " "))
		for _, to := range mappings {
			assert.Contains(t, to, p.Prefix+".{{partition(4,")
		}
	}
}

func TestInvalidPartitionNamesItsFlag(t *testing.T) {
	for _, c := range []struct{ args, subject, want string }{
		{"--partition=4/4", "a.>", "--partition: "},
		{"--partition=0/4", "a", "--nats.subjects: "},
		{"--partition=0/4 --nats.partition-prefix=x.>", "a.>", `invalid --nats.partition-prefix "x.>": expected a valid subject without wildcards, such as bot.p`},
	} {
		_, _, err := parse(t, AddPartitionFlags, strings.Fields(c.args)...).Apply(&jetstream.Options{Stream: "S", Subjects: []string{c.subject}})
		require.ErrorContains(t, err, c.want)
	}
}
