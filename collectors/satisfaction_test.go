package collectors

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestResponseRateCountsOnlyChatsWithASurvey(t *testing.T) {
	const offer, rating = "csat.offered", "csat.submitted"
	for name, c := range map[string]struct {
		kinds    []string
		answered float64
	}{
		"answered":                     {[]string{offer, rating, rating}, 1},
		"not answered":                 {[]string{offer}, 0},
		"another survey tool":          {[]string{rating}, 0},
		"the rating arrives first":     {[]string{rating, offer, offer}, 1},
		"answered in the next chat":    {[]string{offer, "chat.ended", "chat.started", rating}, 1},
		"the next chat is rated again": {[]string{offer, rating, "chat.ended", "chat.started", rating}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			f := newReplayer(Defaults())
			for i, kind := range append([]string{"message.user"}, c.kinds...) {
				f.apply(fmt.Appendf(nil, `{"specversion":"1.0","id":"%d","source":"/b","type":"bot.%s","time":"2026-03-02T09:%02[1]d:00Z",`+
					`"data":{"bot":"b","channel":"web","chat":"c","user":"u","score":5}}`, 10*i, kind))
				f.set = f.set.Reconfigure(Defaults()) // saves and loads the state
			}
			got := series(f.set, 0)
			unoffered := func(stage string) float64 {
				return got[`bot_csat_unoffered_total{bot="b",channel="web",stage="`+stage+`"}`]
			}
			require.Equal(t, c.answered, got[`bot_csat_score_count{bot="b",channel="web"}`]-unoffered("rated")+unoffered("offered_later"))
		})
	}
}
