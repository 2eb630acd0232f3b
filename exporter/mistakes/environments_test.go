package mistakes

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

func TestOnlySeveralCountedEnvironmentsOfOneBotCauseAWarning(t *testing.T) {
	const warning = `In events from bot shop, data.env has the values "canary" and "production", which are counted together; ` +
		`to ignore an environment, set it to "test".`
	for name, c := range map[string]struct {
		second event.Event
		want   []string
	}{
		"another environment":  {event.Event{Kind: event.MessageUser, Bot: "shop", Env: "canary"}, []string{warning}},
		"another letter case":  {event.Event{Kind: event.MessageUser, Bot: "shop", Env: "Production"}, nil},
		"no environment":       {event.Event{Kind: event.MessageUser, Bot: "shop"}, nil},
		"a test":               {event.Event{Kind: event.MessageUser, Bot: "shop", Env: "test"}, nil},
		"another bot":          {event.Event{Kind: event.MessageUser, Bot: "bank", Env: "canary"}, nil},
		"the help desk's name": {event.Event{Kind: event.MessageOperator, Bot: "shop", Env: "prod"}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			var d Detector
			d.checkFields(&event.Event{Kind: event.ChatStarted, Bot: "shop", Env: "production"}, nil, 1)
			d.checkFields(&c.second, nil, 2)
			assert.Equal(t, c.want, d.Warnings(EventFields, 2))
		})
	}
}

func TestWarningAboutARenamedEnvironmentExpires(t *testing.T) {
	var d Detector
	for i, env := range []string{"prod", "production", "production"} {
		d.checkFields(&event.Event{Kind: event.MessageUser, Bot: "shop", Env: env}, nil, int64(i)*int64(warningTTL))
	}
	assert.Empty(t, d.Warnings(EventFields, 2*int64(warningTTL)))
}
