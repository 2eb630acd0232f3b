package receive

import (
	"bytes"
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/event/lint"
)

// maxExplained is the maximum number of invalid events that a response explains.
const maxExplained = 20

// rejectEvents returns the rejection of a request in which at least one payload is invalid. The
// rejection counts every event of the request, because none of them is stored. An invalid event
// counts under its own reason, and a valid event under the reason of the first invalid event.
func (s *server) rejectEvents(decoder *event.Decoder, header map[string][]string, payloads [][]byte, text []byte) error {
	brokenAt := 0
	syntaxError := ""
	if header == nil {
		brokenAt, syntaxError = lint.FindSyntaxError(text)
		if syntaxError != "" && len(payloads) == 1 {
			payloads = splitAtSyntaxError(text, brokenAt)
		}
	}
	var first event.Reason
	var explanations []string
	var total uint64
	invalid := map[event.Reject]uint64{}
	bots := map[event.Reject][]uint32{}
	valid := map[event.Kind]uint64{}
	var e event.Event
	for i, payload := range payloads {
		reject, isInvalid := errors.AsType[*event.Reject](decoder.Decode(header, payload, &e))
		isBroken := syntaxError != "" && i == brokenAt
		if !isInvalid && !isBroken {
			valid[e.Kind]++
			total++
			continue
		}
		why := event.Reject{Reason: event.Malformed}
		count := uint64(1)
		mayHoldSeveralEvents := isBroken || !hasKind(reject.Reason)
		if header == nil && mayHoldSeveralEvents {
			count = countEvents(payload)
		}
		// In a batch, the payload with the syntax error can hold all remaining events, so its size means nothing.
		isBatch := len(payloads) > 1 || count > 1
		brokenBatch := isBroken && isBatch
		switch {
		case !brokenBatch && isInvalid:
			why = event.Reject{Reason: reject.Reason, Kind: reject.Kind, Field: reject.Field}
		case i > 0 && !bytes.ContainsRune(payload, '{'):
			count = 0 // the error follows the last event, as a trailing comma does
		}
		first = cmp.Or(first, why.Reason)
		total += count
		if count > 0 {
			invalid[why] += count
			bots[why] = append(bots[why], decoder.RejectedBots()...)
		}
		switch {
		case len(explanations) == maxExplained:
		case brokenBatch:
			explanations = append(explanations, fmt.Sprintf("event %d: malformed: %s", i+1, syntaxError))
		case len(payloads) > 1:
			explanations = append(explanations, fmt.Sprintf("event %d: %s", i+1, lint.New(s.Events).Summary(header, payload)))
		default:
			explanations = append(explanations, lint.New(s.Events).Summary(header, payload))
		}
	}
	if total > 1 {
		explanations = append(explanations, fmt.Sprintf("none of the %d events was stored; fix the request and resend all of them", total))
	}
	rej := rejection{http.StatusBadRequest, first.String(), strings.Join(explanations, "\n"), invalid, withReason(valid, first), bots}
	if syntaxError != "" && brokenAt > 0 {
		return redactedError{rej, fmt.Sprintf("event %d: malformed: %s", brokenAt+1, omitted{})}
	}
	return rej
}

// hasKind reports whether events that are rejected for a reason are counted by their kind. The other
// reasons are found before the type attribute is read.
func hasKind(reason event.Reason) bool { return reason > event.NotCloudEvent }

// withReason converts the numbers of valid events to rejections. The rejections name no field,
// because no field of these events is at fault.
func withReason(valid map[event.Kind]uint64, reason event.Reason) map[event.Reject]uint64 {
	rejected := map[event.Reject]uint64{}
	for kind, count := range valid {
		if !hasKind(reason) {
			kind = event.None
		}
		rejected[event.Reject{Reason: reason, Kind: kind}] += count
	}
	return rejected
}

// splitAtSyntaxError returns the first n values of a batch, followed by the rest of the text. The
// rest is empty if the batch only lacks its closing bracket.
func splitAtSyntaxError(text []byte, n int) (payloads [][]byte) {
	d := jsontext.NewDecoder(bytes.NewReader(text))
	end := 0
	for err := error(nil); len(payloads) < n && err == nil; {
		if kind := d.PeekKind(); kind == '[' || kind == ']' {
			_, err = d.ReadToken()
			continue
		}
		var value jsontext.Value
		value, err = d.ReadValue()
		if err == nil {
			end = int(d.InputOffset())
			payloads = append(payloads, text[end-len(value):end])
		}
	}
	return append(payloads, text[end:])
}

// countEvents returns the number of events in a payload that could not be split into events, such as
// broken JSON or an object that wraps a batch. It relies on the attribute specversion, which every
// CloudEvent has once. A payload counts as at least one event.
func countEvents(payload []byte) uint64 {
	count := uint64(bytes.Count(payload, []byte(`"specversion"`)))
	if count <= 1 {
		return 1
	}
	var single struct {
		SpecVersion jsontext.Value `json:"specversion"`
	}
	err := json.Unmarshal(payload, &single, jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	if err == nil && single.SpecVersion != nil {
		return 1 // one event that repeats the attribute or contains another event
	}
	return count
}
