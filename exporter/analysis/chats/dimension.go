package chats

import (
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// Dimension is an attribute by which chats can be grouped, such as the channel or the model.
type Dimension uint8

// The dimensions. Those from Bot to Segment describe a whole chat rather than a turn.
const (
	Bot Dimension = iota
	Channel
	Language
	Device
	Browser
	Source
	Version
	Segment
	Topic
	Input
	Agent
	Provider
	Model
	Tool
	Guardrail
	Custom
	ReleaseTime // names a release event as a cause; no chat has this dimension
)

func (d Dimension) String() string {
	return [...]string{
		"bot", "channel", "language", "device", "browser", "source", "version", "segment",
		"topic", "input", "agent", "provider", "model", "tool", "guardrail", "custom event", "release",
	}[d]
}

// DimensionValue is a value of a dimension, such as a particular model or a particular error of a
// tool.
type DimensionValue struct {
	Dimension
	Name  string
	Error string // error of a failed call, or the verdict of a guardrail
}

func (v DimensionValue) String() string {
	text := v.Dimension.String() + " " + v.Name
	if v.Error != "" {
		text += ": " + v.Error
	}
	return text
}

// Quoted is like String, but puts the name in quotes, so that a name such as "orders" does not read as a part of the sentence.
func (v DimensionValue) Quoted() string {
	v.Name = `"` + v.Name + `"`
	return v.String()
}

// usedValues returns the input type, provider, model, tool, blocking guardrail or custom event name
// that an event involves. If a call failed, its model or tool is returned twice: without and with
// the error. Unused array elements have an empty name.
func usedValues(f *session.Fact) [3]DimensionValue {
	switch f.Kind {
	case event.MessageUser:
		return [3]DimensionValue{{Input, f.Input.String(), ""}}
	case event.LLMCalled:
		return [3]DimensionValue{{Provider, f.Provider, ""}, {Model, f.Model, ""}, failedValue(Model, f.Model, f.Error)}
	case event.ToolCalled:
		return [3]DimensionValue{{Tool, f.Tool, ""}, failedValue(Tool, f.Tool, f.Error)}
	case event.GuardrailChecked:
		if f.Verdict == event.Blocked {
			return [3]DimensionValue{{Guardrail, f.Guardrail, f.Verdict.String()}}
		}
	case event.Custom:
		return [3]DimensionValue{{Custom, f.Key, ""}}
	}
	return [3]DimensionValue{}
}

func failedValue(d Dimension, name, err string) DimensionValue {
	if err == "" {
		return DimensionValue{}
	}
	return DimensionValue{d, name, err}
}
