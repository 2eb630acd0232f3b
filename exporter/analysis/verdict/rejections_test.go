package verdict

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

func TestRejectionsAreAttributedBySourceOrTime(t *testing.T) {
	const (
		days   = "1 125 source=api segment=gold ask reply\n0 100 source=api segment=gold ask reply\n"
		canary = "old 200 ask reply\nnew 100 ask reply\n"
	)
	invalid := func(expected, now float64) []Rejection {
		return []Rejection{{"custom", "invalid_value", expected, now}}
	}
	for name, c := range testutil.SampleMap(4, map[string]struct {
		traffic string
		want    []Rejection
		doubt   string
	}{
		"rise":                 {traffic: days + "1 5 invalid\n0 60 invalid", want: invalid(4, 60)},
		"steady":               {traffic: days + "1 75 invalid\n0 60 invalid"},
		"steady despite a gap": {traffic: days + "4 1 from=12 ask\n1 75 invalid\n0 60 invalid"},
		"edges of the period":  {traffic: days + "0 30 from=-1 to=-1 3599s invalid 1s invalid 9h59m59s invalid 1s invalid", want: invalid(0, 60)},
		"by the receiver":      {traffic: days + "--bot=shop\n0 6 bot=bank refused", want: []Rejection{{"", "malformed", 0, 60}}},
		"bot filter": {
			traffic: days + "--bot=shop\n0 30 invalid source=api invalid bot=bank invalid bot= invalid\n0 1 bot=bank ask", want: invalid(0, 60),
		},
		"channel filter": {traffic: days + "--channel=web\n0 60 invalid source= invalid", want: invalid(0, 60)},
		"segment filter": {
			traffic: days + "--segment=gold\n0 30 invalid segment=gold invalid segment=free invalid invalid", want: invalid(0, 60),
		},
		"canary":               {traffic: canary + "old 8 invalid\nnew 60 segment=gold invalid", want: invalid(4, 60)},
		"canary by version":    {traffic: canary + "old 60 version=new invalid", want: invalid(0, 60)},
		"old release":          {traffic: canary + "old 60 invalid"},
		"unrelated source":     {traffic: canary + "0 60 tool invalid"},
		"few without a source": {traffic: canary + "0 5 source= invalid"},
		"no source and little history": {
			traffic: canary + "1 49 ask reply\n1 5 tool\n0 6 source= invalid", doubt: "6 rejected events cannot be attributed to either release.",
		},
		"source of both versions": {
			traffic: canary + "old 1 source=api version=old tool version=new tool source=api version= tool\n0 7 source=api invalid",
			doubt:   "7 rejected events cannot be attributed to either release.",
		},
		"no source, but history": {traffic: canary + "1 50 ask reply\n1 1 source= invalid\n0 90 source= invalid", want: invalid(6, 90)},
	}) {
		t.Run(name, func(t *testing.T) {
			r := judgeTraffic(t, c.traffic)
			assert.True(t, r.HasRejections)
			assert.ElementsMatch(t, c.want, r.Rejections)
			assert.Equal(t, c.doubt, doubtsAbout(r, ""))
			want := []any{MayStay, 0}
			if c.want != nil {
				want = []any{Worse, 0}
			} else if c.doubt != "" {
				want = []any{TooFewChats, 100}
			}
			assert.Equal(t, want, []any{r.Verdict, r.ChatsNeeded})
		})
	}
}
