package session

import (
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// topic identifies the topic of an open chat by its 1-based index in topics.list. It is 0 if no
// topic was reported.
type topic uint16

// topics stores each distinct topic string of the open chats once, with a reference count. Storing
// a topic here does not use up the topic label's cardinality limit. That only happens when a chat
// or its handover is counted.
type topics struct {
	index map[string]topic
	list  []topicText // topic t is at index t-1
	free  []topic     // stack of unused slots
}

type topicText struct {
	text  string
	chats uint32
}

// maxTopics limits the number of distinct topics across all open chats. All further topics become
// otherTopic.
const (
	maxTopics  = 1<<16 - 2
	otherTopic = topic(maxTopics + 1)
)

func newTopics() topics { return topics{index: map[string]topic{}} }

// text returns the string for t, or "" if t is 0.
func (ts *topics) text(t topic) string {
	switch t {
	case 0:
		return ""
	case otherTopic:
		return metric.Other
	}
	return ts.list[t-1].text
}

// assign sets *current to the topic for text and releases the previous topic.
func (ts *topics) assign(current *topic, text string) {
	if ts.text(*current) == text {
		return
	}
	ts.release(*current)
	*current = ts.acquire(text)
}

// acquire returns the topic for text and increments its reference count.
func (ts *topics) acquire(text string) topic {
	if t, ok := ts.index[text]; ok {
		ts.list[t-1].chats++
		return t
	}
	if len(ts.index) == maxTopics {
		return otherTopic
	}
	if len(ts.free) == 0 {
		ts.list = append(ts.list, topicText{})
		ts.free = append(ts.free, topic(len(ts.list)))
	}
	last := len(ts.free) - 1
	t := ts.free[last]
	ts.free = ts.free[:last]
	text = strings.Clone(text)
	ts.index[text] = t
	ts.list[t-1] = topicText{text, 1}
	return t
}

// release decrements the reference count of t, and frees its slot when the count reaches zero.
func (ts *topics) release(t topic) {
	if t == 0 || t == otherTopic {
		return
	}
	if slot := &ts.list[t-1]; slot.chats > 1 {
		slot.chats--
		return
	}
	delete(ts.index, ts.list[t-1].text)
	ts.list[t-1] = topicText{}
	ts.free = append(ts.free, t)
}

func (ts *topics) save(w *codec.Writer) {
	w.Uint(uint64(len(ts.list)))
	for _, t := range ts.list {
		w.String(t.text)
	}
	for _, t := range ts.free {
		w.Uint(uint64(t))
	}
}

// load reads the data written by save. The reference counts are rebuilt later, when the chats are
// loaded.
func (ts *topics) load(r *codec.Reader) {
	free := 0
	slots := r.Len(1)
	if slots > maxTopics {
		r.Fail()
		return
	}
	for range slots {
		text := r.String()
		ts.list = append(ts.list, topicText{text: text})
		if text == "" {
			free++
			continue
		}
		ts.index[text] = topic(len(ts.list))
	}
	for range free {
		t := r.Uint()
		if t == 0 || t > uint64(len(ts.list)) || ts.list[t-1].text != "" {
			r.Fail()
			return
		}
		ts.free = append(ts.free, topic(t))
	}
	if len(ts.index)+free != len(ts.list) {
		r.Fail()
	}
}

// retain increments the reference count of t for a restored chat. It returns false if t does not
// exist.
func (ts *topics) retain(t topic) bool {
	if t == 0 || t == otherTopic {
		return true
	}
	if int(t) > len(ts.list) || ts.list[t-1].text == "" {
		return false
	}
	ts.list[t-1].chats++
	return true
}
