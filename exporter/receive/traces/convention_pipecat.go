package traces

import (
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// detectPipecatModel keeps one name for each of Pipecat's models. After the first response, Pipecat
// reports the dated name of the model that responded as the requested model.
func detectPipecatModel(s *classifiedStep) {
	if s.kind != event.LLMCalled || !strings.HasPrefix(s.scope, "pipecat") {
		return
	}
	if name := s.text(model); name != withoutDate(name) {
		s.attrs.add(genAI.names[model][0], withoutDate(name))
		if s.text(responseModel) == "" { // the price can depend on the date
			s.attrs.add(genAI.names[responseModel][0], name)
		}
	}
}
