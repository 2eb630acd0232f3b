package span

import (
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// detectPipecatModel keeps one name for each of Pipecat's models. After the first response, Pipecat
// reports the dated name of the model that responded as the requested model.
func detectPipecatModel(s *Step) {
	if s.kind != event.LLMCalled || !strings.HasPrefix(s.scope, "pipecat") {
		return
	}
	if name := s.Text(Model); name != withoutDate(name) {
		s.attrs.add(genAI.names[Model][0], withoutDate(name))
		if s.Text(ResponseModel) == "" { // the price can depend on the date
			s.attrs.add(genAI.names[ResponseModel][0], name)
		}
	}
}
