package cli

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/alecthomas/kingpin/v2"
	"github.com/stretchr/testify/assert"
)

func TestReceiverFlagsHaveTwoNamesAndOneVariable(t *testing.T) {
	for _, c := range []struct{ variables, args, want string }{
		{"", "", "[] 1s"},
		{"", "--web.listen-address=a --web.listen-address=b --receive.listen-address=c --receive.listen-address=d", "[a b c d] 1s"},
		{"MAX_AGE=1d RECEIVE_MAX_AGE=3s", "", "[] 24h0m0s"},
		{"MAX_AGE=2s", "--receive.max-age=4s", "[] 4s"},
		{"RECEIVE_MAX_AGE=3s", "--max-age=5s", "[] 5s"},
		{"RECEIVE_MAX_AGE=3s", "", "[] 1s; ignoring BOT_EXPORTER_RECEIVE_MAX_AGE, which applies only to the serve command; for this " +
			"command, set --receive.max-age or BOT_EXPORTER_MAX_AGE"},
		{"", "--max-age=2s --receive.max-age=3s", "--receive.max-age and its old name --max-age are both set; remove one of them"},
		{"", "--max-age=x", `invalid --receive.max-age=x: time: invalid duration "x"`},
		{"MAX_AGE=y", "", `invalid --receive.max-age=y: time: invalid duration "y"`},
	} {
		t.Run(c.variables+" "+c.args, func(t *testing.T) {
			for variable := range strings.FieldsSeq(c.variables) {
				name, value, _ := strings.Cut(variable, "=")
				t.Setenv("BOT_EXPORTER_"+name, value)
			}
			var addresses []string
			var age time.Duration
			var current *kingpin.FlagClause
			flags := parse(t, func(c FlagSet) ReceiverFlags {
				c.Flag("other", "").String()
				c.Flag("receive.listen-address", "").StringsVar(&addresses)
				current = c.Flag("receive.max-age", "Age.").Default("1s")
				current.DurationVar(&age)
				return AddOldReceiverFlags(c.(*kingpin.CmdClause))
			}, strings.Fields(c.args)...)
			assert.Len(t, flags, 2)
			assert.Equal(t, "Age. Variable: BOT_EXPORTER_MAX_AGE.", current.Model().Help)
			warnings := ""
			err := flags.Resolve(func(text string) { warnings += "; " + text })
			got := fmt.Sprint(addresses, age) + warnings
			if err != nil {
				got = err.Error()
			}
			assert.Equal(t, c.want, got)
		})
	}
}
