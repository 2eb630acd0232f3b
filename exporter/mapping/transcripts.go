package mapping

import (
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// markTranscripts marks each run of outputs of one chat that is a whole conversation.
func markTranscripts(outputs []Output) {
	for len(outputs) > 1 {
		n := 1
		for n < len(outputs) && (outputs[n].chat == outputs[0].chat || outputs[n].Failure != nil) {
			n++
		}
		isWhole := isTranscript(outputs[:n])
		for i := range n {
			outputs[i].inTranscript = isWhole
		}
		outputs = outputs[n:]
	}
}

// isTranscript reports whether the outputs of one chat are more than a single turn with the bot. That takes a second user message,
// a human agent, or the end of the chat.
func isTranscript(outputs []Output) bool {
	questions := 0
	for i := range outputs {
		switch strings.TrimPrefix(outputs[i].kind, event.DefaultTypePrefix) {
		case event.MessageUser.String():
			questions++
		case event.MessageOperator.String(), event.HandoverAccepted.String(), event.ChatEnded.String():
			return len(outputs) > 1
		}
	}
	return questions > 1
}
