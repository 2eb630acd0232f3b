package count

import (
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// sortedInheritance keeps sorting from costing mapped events. The clocks of services differ, so sorting can move an event before the
// event that names its bot. It then inherits as it would in the order of the file.
type sortedInheritance struct {
	inFileOrder, inTimeOrder *collectors.Set // only remember chats
}

func newSortedInheritance(cfg collectors.Config) *sortedInheritance {
	return &sortedInheritance{collectors.New(cfg), collectors.New(cfg)}
}

// save writes the values that the next event of the file inherits.
func (s *sortedInheritance) save(w *codec.Writer, stored int64, e event.Event) {
	s.inFileOrder.Inherit(stored, &e)
	w.String(e.Chat)
	w.String(e.Bot)
	w.String(e.Channel)
	w.String(e.Env)
	w.Word(e.UserKey[0])
	w.Word(e.UserKey[1])
}

// complete completes the next sorted event. It uses the output of save only for the values that no earlier event has.
func (s *sortedInheritance) complete(r *codec.Reader, stored int64, e *event.Event) {
	chat := r.String()
	bot := r.String()
	channel := r.String()
	env := r.String()
	user := [2]uint64{r.Word(), r.Word()}
	s.inTimeOrder.Inherit(stored, e)
	if e.HasOnlyAlias() {
		e.Chat = chat
	}
	if e.LacksBotOrChannel() && bot != "" && channel != "" {
		e.Inherit(bot, channel)
		e.Env = env
	}
	if e.LacksUser() && e.Bot == bot && e.Channel == channel {
		e.UserKey = user
		e.Env = env
	}
}
