package daemon

import (
	"encoding/json"
	"net"
	"net/url"

	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

// sampleEventCommand returns a shell command that sends one event to the receiver from the same
// host. It returns "" if receiver is nil.
func sampleEventCommand(receiver *url.URL, typePrefix string) string {
	if receiver == nil {
		return ""
	}
	target := *receiver
	if net.ParseIP(target.Hostname()).IsUnspecified() {
		target.Host = net.JoinHostPort("localhost", target.Port())
	}
	eventType, _ := json.Marshal(typePrefix + "message.user") // Encoding a string cannot fail.
	beforeID := `{"specversion":"1.0","id":"`
	afterID := `","source":"/me","type":` + string(eventType) + `,"data":{"bot":"demo","channel":"web","chat":"c1","user":"me"}}`
	// The ID is random, so that a repeated command is not dropped as a duplicate.
	body := console.ShellQuote(beforeID) + "$(head -c 12 /dev/urandom | base64)" + console.ShellQuote(afterID)
	return "curl -s " + console.ShellQuote(target.String()) + " -d " + body
}
