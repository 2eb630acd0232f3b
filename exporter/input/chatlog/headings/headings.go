// Package headings lists the folded names that stand for the author or the content of a message. They identify both the columns of a
// table and the lists of messages in nested JSON. A name that starts with "=" does not match the end of a nested key.
package headings

import "strings"

// The names of columns that say who wrote a message, and of its text.
const (
	Role       = "role senderrole authorrole sendertype authortype senderclass speakertype actortype fromtype participanttype"
	Author     = "sender speaker author actor who sentby =from =participant =party =agent =rolle =absender =rôle =expéditeur =rol =remitente"
	TrueIsUser = "isuser fromuser isfromuser iscreatedbyuser ishuman iscustomer isusermessage inbound incoming isinbound isincoming"
	TrueIsBot  = "isbot frombot isfrombot isassistant isai isbotmessage bot outbound outgoing isoutbound isoutgoing fromme isfromme"
	Direction  = "direction messagedirection"
	Text       = "text content body message messagetext messagebody messagecontent msg utterance =parts contentparts"
)

// The names of the two halves of a turn.
var (
	Question = Compounds("user human customer visitor", "message msg question input query prompt text utterance request") +
		"=question questiontext inputtranscript requesttext requestinputtext queryinputtexttext querytext " +
		"=frage =pregunta =pergunta =domanda =vraag =вопрос =質問 =问题 =질문"
	Answer = Compounds("bot chatbot assistant ai llm gpt model", "response reply answer message msg output text") +
		Compounds("generated final system", "response reply answer") +
		"=answer answertext responsetext responseoutputtext responseoutputgeneric responsemessages fulfillmenttext " +
		"=antwort =réponse =respuesta =resposta =risposta =antwoord =ответ =回答 =답변"
)

// Compounds returns each of the first words joined with each of the second words. Every compound is followed by a space.
func Compounds(firsts, seconds string) string {
	var b strings.Builder
	for x := range strings.FieldsSeq(firsts) {
		for y := range strings.FieldsSeq(seconds) {
			b.WriteString(x + y + " ")
		}
	}
	return b.String()
}
