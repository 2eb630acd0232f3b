package tracesummary

import (
	"encoding/json/v2"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// Header is the header of a tick that holds a Summary in JSON.
const Header = "Bot-Trace-Summary"

// maxEncodedBytes limits the size of a summary in JSON. It is above the size of a summary whose lists are all full.
const maxEncodedBytes = 24 << 10

// Subject returns the subject for the summaries of a service, given the prefix of all event subjects. It has the form of the service's
// event subjects, so the same permissions, filters and partition mappings apply to it.
func Subject(prefix, service string) string {
	return prefix + "." + event.SubjectToken(service) + "._traces._summary"
}

// Encode returns the headers of the message that carries the summary. The message must have no payload.
func (s *Summary) Encode() (map[string][]string, error) {
	text, err := json.Marshal(s)
	if err != nil {
		return nil, err
	}
	return map[string][]string{event.TickHeader: {"summary"}, Header: {string(text)}}, nil
}

// decode returns the summary in the headers of a message. It returns false if there is none, or if it exceeds the limits that receivers
// observe. It ignores unknown fields, which a newer receiver may send.
func decode(header map[string][]string) (s Summary, ok bool) {
	values := header[Header]
	if len(values) == 0 || len(values[0]) > maxEncodedBytes || json.UnmarshalRead(strings.NewReader(values[0]), &s) != nil {
		return s, false
	}
	invalid := func(name string) bool { return name == "" || len(name) > event.MaxName }
	for _, list := range s.Names.lists() {
		if len(*list) > MaxNames || slices.ContainsFunc(*list, invalid) {
			return s, false
		}
	}
	return s, !invalid(s.Receiver) && !invalid(s.Service) && len(s.Evidence) <= maxChecks
}

// maxChecks limits the evidence in a summary. It leaves room for the checks of newer receivers.
const maxChecks = 32
