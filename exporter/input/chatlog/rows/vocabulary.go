package rows

import (
	"bytes"
	"strings"
)

// traits are what a key or column name suggests about its value. The traits of an object are the union of the traits of its keys.
type traits uint16

const (
	timeKey      traits = 1 << iota
	speakerKey          // says who wrote a message
	typeKey             // may say who wrote a message
	textKey             // holds the text of a message
	questionKey         // holds the first half of a turn
	answerKey           // holds the second half of a turn
	userKey             // holds the first half of a turn, or names the user
	botKey              // holds the second half of a turn, or names the bot
	ownIDKey            // identifies the object that has it
	chatIDKey           // identifies a chat
	messagesKey         // names a list of messages
	listKey             // names the results in an API response
	detailKey           // names details of a message or chat, which are never the messages of a chat
	repliesKey          // names the replies to a message
	responsesKey        // names the replies to a question, or the drafts of an answer
)

// vocabulary has the traits of keys, in lower case and without punctuation.
var vocabulary = indexTraits(map[traits]string{
	timeKey:     "ts at when sent sentat senton insertedat receivedat startedat",
	speakerKey:  "role sender author speaker from agent actor who direction sendertype authortype senderrole isbot isuser participant",
	typeKey:     "type event kind typename messagetype source user",
	textKey:     "text content body message msg utterance payload",
	questionKey: "question query prompt input request inputtranscript userinput usermessage userquery userquestion usertext",
	userKey:     "user human",
	botKey:      "assistant bot ai",
	answerKey:   "answer response reply output completion botresponse botreply botmessage botanswer airesponse",
	ownIDKey:    "id uuid senderid",
	chatIDKey:   "chatid conversationid sessionid threadid dialogid dialogueid",
	messagesKey: "messages msgs events turns dialog dialogue conversation transcript history chathistory utterances logs log " +
		"mapping conversationparts chatmessages activities exchanges interactions",
	repliesKey:   "children replies followups thread threadreplies childmessages",
	responsesKey: "responses answers",
	listKey:      "data items results result rows records value values hits entries documents objects list payload edges nodes",
	detailKey: "input inputs output outputs request response toolcalls tools functioncalls attachments files citations sources " +
		"references observations scores spans tags labels participants members users contacts teammates admins metadata " +
		"feedback feedbacks reactions interpretations intents entities slots errors links",
})

func indexTraits(lists map[traits]string) map[string]traits {
	all := map[string]traits{}
	for trait, keys := range lists {
		for key := range strings.FieldsSeq(keys) {
			all[strings.TrimPrefix(key, "=")] |= trait
		}
	}
	return all
}

// nameTraits returns the traits of a key or column name. The vocabulary only has to recognize the layout of a table. Package chatlog
// decides what each column means.
func nameTraits(name []byte) traits {
	var buf [40]byte
	if len(name) > len(buf) {
		return 0
	}
	letters := buf[:0]
	for _, c := range name {
		c |= 'a' - 'A'
		if 'a' <= c && c <= 'z' {
			letters = append(letters, c)
		}
	}
	if found, ok := vocabulary[string(letters)]; ok {
		return found
	}
	if bytes.Contains(letters, []byte("time")) || bytes.Contains(letters, []byte("date")) || bytes.HasPrefix(letters, []byte("creat")) {
		return timeKey
	}
	return 0
}

func (t traits) has(wanted traits) bool { return t&wanted != 0 }

// isTurn reports whether an object has a question and its answer.
func (t traits) isTurn() bool { return t.has(questionKey|userKey) && t.has(answerKey|botKey) }

// isMessage reports whether an object has a text and its author.
func (t traits) isMessage() bool { return t.has(textKey) && t.has(speakerKey) }

// isAnsweredText reports whether an object has an answer next to a text that may be its question, such as "message" and "reply".
func (t traits) isAnsweredText() bool { return t.has(textKey) && t.has(answerKey) }

func (t traits) isRow() bool { return t.isTurn() || t.isMessage() }
