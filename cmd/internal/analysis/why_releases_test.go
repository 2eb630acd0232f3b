package analysis

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestWhyDoesNotBlameAVersionForTheHoursInWhichItRan(t *testing.T) {
	for name, isCanary := range map[string]bool{"full rollout": false, "canary": true} {
		t.Run(name, func(t *testing.T) {
			script := releaseScript(func(c *scriptedChat) {
				isAfternoon := c.number%600 >= 400
				isRouted := !isCanary || c.number%2 == 0
				c.attributes = `"botversion":"1",`
				if c.released && isAfternoon && isRouted {
					c.attributes = `"botversion":"2",`
				}
				if isAfternoon && c.number%5 > 0 {
					c.reply = `,"fallback":true`
				}
			})
			require.Contains(t, script.why(t, "Fallback rate", scriptedRelease), "No likely cause was found.")
		})
	}
}
