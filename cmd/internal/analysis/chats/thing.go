package chats

import (
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// Aspect is a kind of thing that takes part in a chat.
type Aspect uint8

// Aspects. Those up to Browser stay the same throughout a chat.
const (
	Bot Aspect = iota
	Channel
	Language
	Device
	Browser
	Topic
	Input
	Agent
	Provider
	Model
	Tool
	Guardrail
	Custom
)

func (a Aspect) String() string {
	return [...]string{
		"bot", "channel", "language", "device", "browser", "topic", "input", "agent", "provider", "model", "tool", "guardrail", "custom event",
	}[a]
}

// Thing takes part in chats.
type Thing struct {
	Aspect
	Name  string
	Error string // of a call that failed, or what a guardrail did
}

func (t Thing) String() string {
	text := t.Aspect.String() + " " + t.Name
	if t.Error != "" {
		text += ": " + t.Error
	}
	return text
}

// Used are the things that an event says were used, and once more with what went wrong. Those without a name are none.
func Used(f *session.Fact) [3]Thing {
	switch f.Kind {
	case event.MessageUser:
		return [3]Thing{{Input, f.Input.String(), ""}}
	case event.LLMCalled:
		return [3]Thing{{Provider, f.Provider, ""}, {Model, f.Model, ""}, failed(Model, f.Model, f.Error)}
	case event.ToolCalled:
		return [3]Thing{{Tool, f.Tool, ""}, failed(Tool, f.Tool, f.Error)}
	case event.GuardrailChecked:
		if f.Verdict == event.Blocked {
			return [3]Thing{{Guardrail, f.Guardrail, f.Verdict.String()}}
		}
	case event.Custom:
		return [3]Thing{{Custom, f.Key, ""}}
	}
	return [3]Thing{}
}

func failed(a Aspect, name, err string) Thing {
	if err == "" {
		return Thing{}
	}
	return Thing{a, name, err}
}
