package chatlog

import (
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/exporter/input/chatlog/exports"
	"github.com/bot-exporter/bot-exporter/exporter/input/chatlog/headings"
)

// A kind is what a column such as "part_type" says about the content of a row.
type kind uint8

const (
	kindUnknown kind = iota
	kindText
	kindButton
	kindVoice
	kindMedia
	kindInternal // not a message, even if the row has text
)

// notMessages holds the values that stand for something other than a message, whether they are the role or the kind of a row.
var notMessages = "system systemmessage systemprompt event activity note privatenote internalnote debug trace telemetry heartbeat " +
	"feedback rating csat reaction messagereaction reasoning thinking thought thoughts tool function " +
	"click pageview productview impression navigation scroll typing typingindicator readreceipt deliveryreceipt " +
	"join joined leave addtocart retrieval websearchcall debugtrace conversationupdate endofconversation " +
	headings.Compounds("tool function", "call calls callresult use result results response output return message calloutput") +
	headings.Compounds("member user agent visitor participant channel group", "join leave left added removed") +
	headings.Compounds("session chat conversation widget typing", "start started end ended open opened close closed stop reset")

// actionWords end the kinds that describe what somebody did, such as "link_click".
var actionWords = []string{"click", "clicked", "viewed", "joined", "typing"}

var kinds = words(map[kind]string{
	kindText:   "text comment message msg chatmsg markdown speak incoming outgoing",
	kindButton: "button choice quickreply postback intent",
	kindVoice:  "voice audio",
	kindMedia:  "image photo file chatfile video attachment document sticker location card cardv2 carousel visual",
	kindInternal: notMessages + "visit log hidden " +
		wordsOfExports(func(e exports.Export) string { return e.StepKinds }),
})

func parseKind(cell string) kind {
	if isButtonInExport(cell) {
		return kindButton
	}
	if known, ok := kinds[fold(cell)]; ok {
		return known
	}
	parts := splitWords(cell)
	if len(parts) < 2 {
		return kindUnknown
	}
	if parts[0] == "tool" || slices.Contains(actionWords, parts[len(parts)-1]) {
		return kindInternal
	}
	return kindUnknown
}

func isKnownKind(cell string) bool { return parseKind(cell) != kindUnknown }

// toolBlockTypes are the types of the content blocks in which LLM APIs store tool calls and reasoning.
var toolBlockTypes = []string{
	`"tool_use"`, `"tool-call"`, `"tool_call"`, `"toolCall"`, `"tool-result"`, `"tool-return"`, `"thinking"`, `"reasoning"`,
	`"functionCall"`, `"function_call"`, `"functionResponse"`, `"function_response"`,
}

// isToolTraffic reports whether a cell is a JSON list of content blocks that holds a tool's result, or tool calls and no text.
func isToolTraffic(cell string) bool {
	blocks, isList := strings.CutPrefix(cell, "[")
	if !isList || !strings.HasPrefix(strings.TrimSpace(blocks), "{") {
		return false
	}
	has := func(name string) bool {
		nulls := strings.Count(cell, name+":null") + strings.Count(cell, name+": null")
		return strings.Count(cell, name) > nulls
	}
	if has(`"tool_use_id"`) {
		return true
	}
	return !has(`"text"`) && slices.ContainsFunc(toolBlockTypes, has)
}
