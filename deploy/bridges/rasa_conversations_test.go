package bridges

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func rasaUser(text string) object { return object{"event": "user", "text": text} }

// rasaBot returns a bot message that offers buttons with the given payloads.
func rasaBot(payloads ...string) object {
	var buttons []object
	for _, payload := range payloads {
		buttons = append(buttons, object{"title": "Button", "payload": payload})
	}
	return object{"event": "bot", "text": "Text", "data": object{"buttons": buttons}}
}

// rasaFlow returns the start of a flow. The frame type and the parent are omitted if they are empty.
func rasaFlow(name, frameType, parent string) object {
	metadata := object{}
	if frameType != "" {
		metadata["frame_type"] = frameType
	}
	if parent != "" {
		metadata["parent_flow_id"] = parent
	}
	return object{"event": "flow_started", "flow_id": name, "metadata": metadata}
}

func rasaDone(name string) object { return object{"event": "flow_completed", "flow_id": name} }

// rasaConversation gives each event the conversation's ID, and a time one second after the previous event.
func rasaConversation(id string, events []object) []object {
	for i, event := range events {
		event["sender_id"] = id
		event["input_channel"] = "socketio"
		event["timestamp"] = conversationStart.Unix() + int64(i)
	}
	return events
}

func TestRasaHiddenGreetingIsNoUserMessage(t *testing.T) {
	cases := []struct {
		name   string
		events []object
		want   string // the outcome and the number of user messages
	}{
		{"the widget opens", []object{rasaUser("/get_started"), rasaBot()}, "unengaged 0"},
		{"the greeting has entities", []object{rasaUser(`/greet{"language": "de"}`), rasaBot()}, "unengaged 0"},
		{"the greeting has a parameter", []object{rasaUser("/start spring"), rasaBot()}, "unengaged 0"},
		{"the user then writes", []object{rasaUser("/get_started"), rasaBot(), rasaUser("Help"), rasaBot()}, "contained 1"},
		{"the widget opens again", []object{rasaUser("Help"), rasaBot("/start"), rasaUser("/get_started"), rasaBot()}, "contained 1"},
		{"the user clicks a button", []object{rasaUser("/greet"), rasaBot("/greet"), rasaBot(), rasaUser("/greet"), rasaBot()}, "contained 1"},
		{"the bot sends a link", []object{rasaBot("https://shop.example/start"), rasaUser("/start"), rasaBot()}, "unengaged 0"},
		{"another payload begins alike", []object{rasaUser("/start-return"), rasaBot()}, "contained 1"},
		{"the user types a greeting", []object{rasaUser("hello"), rasaBot()}, "contained 1"},
	}
	bridge := startTranslator(t, "rasa")
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			file := bridge.translate(t, rasaConversation(c.name, c.events))
			assert.Equal(t, []string{c.want}, chatRows(t, file, "outcome", "user_messages"))
		})
	}
}

func TestRasaTopicIsTheFlowThatTheUserAskedFor(t *testing.T) {
	ask := func(flow, frameType string) []object {
		return []object{rasaUser("Text"), rasaFlow(flow, frameType, "")}
	}
	then := func(events ...object) []object { return events }
	cases := []struct {
		name  string
		parts [][]object
		want  string
	}{
		{"a goodbye links to a survey", [][]object{
			ask("balance", "regular"), then(rasaDone("balance")),
			ask("goodbye_flow", "regular"), then(rasaDone("goodbye_flow"), rasaFlow("leave_feedback", "link", "")),
		}, "balance"},
		{"a link has no frame type", [][]object{
			ask("balance", ""), then(rasaUser("Savings"), rasaDone("balance"), rasaFlow("leave_feedback", "", "")),
		}, "balance"},
		{"the user only says goodbye", [][]object{
			ask("goodbye", "regular"), then(rasaDone("goodbye"), rasaFlow("leave_feedback", "link", "")),
		}, ""},
		{"a subflow follows an answer", [][]object{
			ask("transfer", "regular"), then(rasaUser("Today"), rasaFlow("execute", "call", "transfer")),
		}, "transfer"},
		{"a subflow has no frame type", [][]object{ask("transfer", ""), then(rasaFlow("execute", "", "transfer"))}, "transfer"},
		{"the user interrupts a flow", [][]object{
			ask("transfer", "regular"), then(rasaUser("Text"), rasaFlow("block_card", "regular", "transfer")),
		}, "block_card"},
		{"the user changes the subject", [][]object{ask("balance", ""), then(rasaDone("balance")), ask("block_card", "")}, "block_card"},
		{"one message has thanks and a request", [][]object{
			ask("balance", "regular"), then(rasaDone("balance")),
			ask("thanks", "regular"), then(rasaDone("thanks"), rasaFlow("block_card", "regular", "")),
		}, "block_card"},
		{"a greeting links to the subject", [][]object{
			ask("hello", "regular"), then(rasaDone("hello"), rasaFlow("balance", "link", "")),
		}, "balance"},
		{"a login links to the subject", [][]object{
			ask("authenticate", "regular"), then(rasaUser("1234"), rasaDone("authenticate"), rasaFlow("block_card", "link", "")),
		}, "block_card"},
		{"a help flow links without a frame type", [][]object{ask("help", ""), then(rasaDone("help"), rasaFlow("balance", "", ""))}, "balance"},
		{"a login links to a survey", [][]object{
			ask("fix_login", "regular"), then(rasaDone("fix_login"), rasaFlow("leave_feedback", "link", "")),
		}, "fix_login"},
		{"a login is the subject", [][]object{ask("login", "regular"), then(rasaFlow("send_code", "call", "login"))}, "login"},
		{"the subject calls a login", [][]object{
			ask("transfer", "regular"), then(rasaFlow("login", "call", "transfer"), rasaDone("login"), rasaFlow("execute", "call", "transfer")),
		}, "transfer"},
		{"small talk links to a flow", [][]object{
			ask("balance", "regular"), then(rasaDone("balance")),
			ask("pattern_chitchat", "regular"), then(rasaDone("pattern_chitchat"), rasaFlow("tell_joke", "link", "")),
		}, "balance"},
		{"a menu calls one flow after another", [][]object{
			ask("welcome", "regular"), then(rasaFlow("balance", "call", "welcome"), rasaDone("balance"), rasaFlow("block_card", "call", "welcome")),
		}, "block_card"},
		{"a goodbye interrupts a menu", [][]object{
			ask("welcome", "regular"), then(rasaFlow("balance", "call", "welcome"), rasaDone("balance"), rasaUser("Bye")),
			then(rasaFlow("goodbye", "regular", "welcome"), rasaDone("goodbye"), rasaFlow("leave_feedback", "link", "welcome")),
		}, "balance"},
		{"a menu links to one flow after another", [][]object{
			ask("main_menu", "regular"), then(rasaDone("main_menu"), rasaFlow("balance", "link", ""), rasaDone("balance")),
			ask("main_menu", "regular"), then(rasaDone("main_menu"), rasaFlow("block_card", "link", "")),
		}, "block_card"},
		{"a pattern routes a new question", [][]object{
			ask("balance", "regular"), then(rasaDone("balance")),
			ask("pattern_search", ""), then(rasaDone("pattern_search"), rasaFlow("show_faqs", "link", "")),
		}, "show_faqs"},
		{"the last pattern links to a survey", [][]object{
			ask("balance", "regular"), then(rasaDone("balance"), rasaUser("No"), rasaDone("pattern_completed"), rasaFlow("survey", "link", "")),
		}, "balance"},
		{"a question ends the last pattern", [][]object{
			ask("balance", ""), then(rasaDone("balance"), rasaUser("Text"), rasaDone("pattern_completed"), rasaFlow("block_card", "", "")),
		}, "block_card"},
		{"the user asks whether it is a bot", [][]object{ask("balance", "regular"), ask("bot_challenge", "regular")}, "balance"},
		{"the bot cannot handle the last request", [][]object{ask("balance", "regular"), ask("cannot_handle", "regular")}, "balance"},
		{"the last request is out of scope", [][]object{ask("balance", "regular"), ask("out_of_scope_flow", "regular")}, "balance"},
		{"a subject is named like small talk", [][]object{ask("balance", "regular"), ask("challenge_payment", "regular")}, "challenge_payment"},
		{"a goodbye has another name", [][]object{ask("balance", "regular"), ask("say_bye", "regular")}, "balance"},
		{"a new session begins with a link", [][]object{
			ask("balance", "regular"), then(object{"event": "session_started"}, rasaFlow("renewal", "link", "")),
		}, "renewal"},
	}
	bridge := startTranslator(t, "rasa")
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			file := bridge.translate(t, rasaConversation(c.name, slices.Concat(c.parts...)))
			assert.Equal(t, []string{c.want}, chatRows(t, file, "topic"))
		})
	}
}

func TestRasaSubflowGivesANewChatTheTopicOfItsParent(t *testing.T) {
	events := rasaConversation("pause", []object{
		rasaUser("Text"), rasaFlow("transfer", "regular", ""), rasaUser("Today"), rasaFlow("execute", "call", "transfer"),
	})
	for _, event := range events[2:] {
		event["timestamp"] = conversationStart.Add(40 * time.Minute).Unix()
	}
	file := startTranslator(t, "rasa").translate(t, events)
	assert.Equal(t, []string{"transfer", "transfer"}, chatRows(t, file, "topic"))
}
