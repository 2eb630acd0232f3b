package why

import (
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
)

func TestSteadyRejectionsDoNotHideAnotherClass(t *testing.T) {
	for name, added := range map[string]event.Reject{
		"other reason": {Reason: event.InvalidValue, ReceiverRejected: 5},
		"other kind":   {Reason: event.Malformed, Kind: event.Custom, ReceiverRejected: 5},
	} {
		c, set := New(&questions[0], collectors.Defaults())
		minute := func(n int) time.Time { return time.Unix(hour("8").Unix()+60*int64(n), 0) }
		for i := range 60 {
			at := minute(i).UnixNano()
			set.Apply(at, &event.Event{Kind: event.Custom, ID: strconv.Itoa(i), Bot: "shop", Channel: "web", Key: "order"}, nil)
			set.Apply(at, &event.Event{}, &event.Reject{Reason: event.Malformed, ReceiverRejected: 10})
			if i >= 31 {
				set.Apply(at, &event.Event{}, &added)
			}
		}
		want := &Rejections{Since: minute(31), Before: Share{310, 341}, Now: Share{300, 320}}
		assert.Equal(t, want, c.Explain(time.Time{}, minute(50)).Rejections, name)
		assert.Nil(t, c.Explain(time.Time{}, minute(30)).Rejections, name)
	}
}
