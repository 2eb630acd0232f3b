package event_test

import (
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// Bots build their events with the names in this file. If it stops compiling, so does their code.

var (
	_ func(event.Kind, string, string, time.Time) event.Event = event.New
	_ func(*event.Event, string) string                       = (*event.Event).Subject
	_ func(*event.Event) string                               = (*event.Event).MessageID
	_ func(*event.Event, []byte, string) []byte               = (*event.Event).AppendJSON
)

var _ = func(e event.Event) {
	_ = []string{
		e.ID, e.Source, e.Bot, e.Channel, e.Chat, e.User, e.Device, e.Browser, e.UserAgent, e.Env, e.Topic, e.Segment, e.Language,
		e.Version, e.Message, e.Title, e.Destination, e.Key, e.Provider, e.Model, e.Tool, e.Guardrail, e.Evaluator, e.Label, e.Error,
		e.Currency, e.Agent.ID, e.Agent.Name,
	}
	_ = []int64{e.Time}
	_ = []bool{
		e.HasTime, e.Resolved, e.Transferred, e.Fallback, e.Reviewable, e.Proactive, e.Operator, e.HasCost, e.HasDuration,
		e.HasFirstChunk, e.HasGrade, e.NotFallback,
	}
	_ = []uint8{e.Score, e.Scale}
	_ = []uint64{
		e.Cost, e.Duration, e.FirstChunk, e.Grade, e.Tokens.Input, e.Tokens.Output, e.Tokens.CacheRead, e.Tokens.CacheWrite,
		e.Tokens.Reasoning,
	}
	_ = []event.Input{e.Input, event.InputText, event.InputButton, event.InputVoice, event.InputAttachment, event.InputOther}
	_ = []event.Cause{e.Cause, event.CauseAbsent, event.CauseDirect, event.CauseAfterFallback, event.CauseOperatorButton}
	_ = []event.Via{e.Via, event.ViaTakeover, event.ViaTicket}
	_ = []event.Rating{e.Rating, event.Unrated, event.Positive, event.Negative, event.Neutral, event.Withdrawn}
	_ = []event.Element{e.Element, event.QuickReply, event.Link}
	_ = []event.Target{e.Target, event.TargetAnswer, event.TargetURL, event.TargetPhone, event.TargetEmail, event.TargetOther}
	_ = []event.AgentKind{e.Agent.Kind, event.KindAgent, event.KindWorkflow}
	_ = []event.Result{e.Result, event.Success, event.Failed, event.Switched, event.Dropped}
	_ = []event.Operation{
		e.Operation,
		event.OperationChat, event.OperationTextCompletion, event.OperationGenerateContent, event.OperationEmbeddings,
		event.OperationOther,
	}
	_ = []event.Side{e.Side, event.InputSide, event.OutputSide}
	_ = []event.Verdict{e.Verdict, event.Passed, event.Flagged, event.Blocked}
	_ = []event.Kind{
		e.Kind,
		event.None, event.ChatStarted, event.ChatEnded, event.MessageUser, event.MessageBot, event.MessageOperator,
		event.HandoverRequested, event.HandoverAccepted, event.FeedbackGiven, event.CSATOffered, event.CSATSubmitted,
		event.ElementClicked, event.AgentTriggered, event.Custom, event.AgentFinished, event.LLMCalled, event.ToolCalled,
		event.GuardrailChecked, event.EvaluationGiven,
	}
}
