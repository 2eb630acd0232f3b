package chatlog

import (
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/width"

	"github.com/bot-exporter/bot-exporter/exporter/input/chatlog/headings"
)

// fold returns the letters and digits of s in lower case, so that "Chat ID", "chat_id" and "chatId" are equal.
func fold(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, narrow(s))
}

// splitWords returns the words of a name such as "replyTo.user_id" in lower case.
func splitWords(name string) []string {
	var spaced strings.Builder
	afterLower := false
	for _, r := range name {
		if afterLower && unicode.IsUpper(r) {
			spaced.WriteByte(' ')
		}
		afterLower = unicode.IsLower(r)
		spaced.WriteRune(unicode.ToLower(r))
	}
	return strings.FieldsFunc(spaced.String(), func(r rune) bool { return !unicode.IsLetter(r) })
}

// hasWord reports whether any word of a name is among the wanted words.
func hasWord(name string, wanted ...string) bool {
	return slices.ContainsFunc(splitWords(name), func(word string) bool { return slices.Contains(wanted, word) })
}

// narrow replaces the full-width letters, digits and punctuation of East Asian text with their ASCII forms.
func narrow(s string) string {
	if strings.IndexByte(s, 0xef) < 0 { // the first byte of every full-width form
		return s
	}
	return width.Fold.String(s)
}

// A vocabulary maps folded column names to their rank. A lower rank is a better match.
type vocabulary map[string]term

type term struct {
	rank  int
	whole bool // the name is too general to match the end of a nested key such as "intent.name"
}

// ranked returns a vocabulary with one rank for each list of names. A name that starts with "=" only matches a whole column name.
func ranked(lists ...string) vocabulary {
	v := vocabulary{}
	for rank, list := range lists {
		for name := range strings.FieldsSeq(list) {
			name, whole := strings.CutPrefix(name, "=")
			v[name] = term{rank, whole}
		}
	}
	return v
}

// words maps every word in the lists to the key of its list.
func words[T comparable](lists map[T]string) map[string]T {
	m := map[string]T{}
	for value, list := range lists {
		for word := range strings.FieldsSeq(list) {
			m[word] = value
		}
	}
	return m
}

const (
	genericSegmentWords = "segment segmentname"
	outcomeWords        = "=outcome =sessionoutcome =resolution =status"
)

var (
	chatNames = ranked(
		"conversationid convid convoid conversationuuid conversationkey chatid chatuuid threadid dialogid dialogueid "+
			"sessionid sessionuuid sessionkey chatsessionid",
		"conversationname =conversation =session =thread =chat =dialog =dialogue transcriptid ticketid roomid callid",
		"=sitzung sitzungsid =unterhaltung =gespräch "+
			"=sesion =sesión idsesion idconversacion =conversacion =conversación "+ //nolint:misspell // Spanish
			"idconversation idsession =sessão =conversa =会話id =セッションid =会话id")
	userNames = ranked(
		"userid useruuid useridentifier enduserid fromenduserid fromuserid customerid visitorid contactid",
		"senderid authorid fromid clientid",
		"=email useremail customeremail emailaddress =phone phonenumber",
		"username customername visitorname",
		"benutzerid nutzerid kundenid kundennummer idusuario usuarioid idutilisateur idclient =ユーザーid =用户id")
	// These names also occur with other contents, so their values must look like IDs.
	vagueUserNames = ranked("=user =customer =visitor =contact =benutzer =nutzer =kunde =usuario =usuário =utilisateur",
		"=name =sender =author")
	senderIDNames = ranked("=senderid")

	timeNames = ranked(
		"requesttimestamp requesttime requestedat questiontime questiontimestamp askedat messagetime messagetimestamp sentat senttime",
		"timestamp timestamputc createdat createdon createddate createdtime createtime creationtime creationdate datecreated created "+
			"createat datetime eventtime unixtime ts",
		"time date starttime startedat startdatetime start insertedat loggedat receivedat =at =when")
	lateTimeNames = ranked("updatedat updateat updatedon updateddate updatetime modifiedat lastmodified endtime endedat end " +
		"responsetimestamp")
	answerTimeNames = ranked("responsetimestamp answertimestamp replytimestamp answeredat respondedat repliedat responseat " +
		"=responsetime =answertime =replytime =endtime")

	roleNames = ranked(
		headings.Role, headings.Author,
		"typename messagetype msgtype eventtype =event type =kind =source =origin usertype =user",
		headings.TrueIsUser+" "+headings.TrueIsBot, headings.Direction)
	trueRoles = words(map[role]string{roleUser: headings.TrueIsUser, roleBot: headings.TrueIsBot})

	automatedNames = ranked("automated isautomated isbot frombot isfrombot isai isbotmessage sentbybot aigenerated")
	operatorNames  = ranked(headings.Compounds("agent operator admin staff humanagent", "name id email") + "=agent =operator")
	senderNames    = ranked("=from =fromnumber =fromid =sender =senderid")
	recipientNames = ranked("=to =tonumber =toid =recipient =recipientid =receiver =receiverid")

	// A column with one of these names marks handovers only if it has a value such as "escalated".
	outcomeNames = ranked(outcomeWords)

	textNames  = ranked(headings.Text + " =output payload")
	mediaNames = ranked("attachment attachments attachmenturl files fileuploads fileurl image images imageurl media mediaurl audiourl " +
		"videourl buttons quickreplies cards datacustom =photo =photos =videos =gifs =audiofiles =sticker")
	mediaObjectNames = ranked("attachment sticker image photo share")
	toolCallNames    = ranked("toolcalls toolcall functioncall toolinvocations toolname")

	kindNames = ranked("=type =kind =subtype =event =visibility =contentcontenttype =metadatatype " +
		headings.Compounds("=message =msg =event =activity =content =entry =item =record =row =log =part =data =payload =interaction",
			"type kind"))
	hiddenNames = ranked("=hidden =ishidden metadatahidden metahidden metadataishidden isvisuallyhiddenfromconversation hiddenfromuser " +
		"=ismeta =isevent")
	visibleNames  = ranked("=visible =isvisible metadatavisible visibletouser isvisibletouser uservisible")
	internalNames = ranked("=internal =isinternal =issystem")

	questionNames = ranked(
		headings.Question,
		"=query =inputtext =inputmessage =utterance utterancetext =requestinput", "=prompt", "=input", "=request",
		"=message =text", "=messagetext")
	answerNames = ranked(
		headings.Answer,
		"=response =reply =completion =outputtext =outputmessage =responsemessage", "=output", "=messages")
	// These names also occur with IDs, so they need more evidence.
	vagueQuestionNames = ranked("=user =human =customer")
	vagueAnswerNames   = ranked("=bot =assistant =ai =chatbot")

	// These names also occur with the parts of a message, so their values must look like the names of groups.
	genericSegmentNames = ranked(genericSegmentWords)

	optionalNames = map[meaning]vocabulary{
		colBot:      ranked("=botname =assistantname =chatbotname =bot =assistant =chatbot", "=botid =assistantid =chatbotid"),
		colChannel:  ranked("=channel =channelname =channeltype"),
		colTopic:    ranked("=topic =topicname", "=category"),
		colSegment:  ranked(genericSegmentWords+" customersegment usersegment", "tenant tenantname tenantslug", "tenantid tenantkey tenantuuid"),
		colFallback: ranked("fallback isfallback wasfallback usedfallback fallbackused fallbacktriggered missedutterance nomatch"),
		colPosition: ranked("=position =turnposition =turn =turnindex =turnnumber =turnid =sequence =sequencenumber =seq =messageindex " +
			"=messagenumber =messageorder =ordinal"),
		colMessageID: ranked("=messageid =msgid =messageuuid", "=id =uuid =logid =eventid =requestid"),
		colKind:      ranked("=parttype =datatype =payloadtype", "=messagetype =type =contenttype"),
		colPrivate:   ranked("=private =isprivate =isnote"),
		colHandover: ranked(headings.Compounds("is was", "escalated handover handoff handedover handedoff")+
			headings.Compounds("escalated transferred handover handoff handedover", "tohuman toagent tooperator")+
			"escalated escalation handover handoff handedover handedoff humanhandover humanhandoff handoverrequested",
			outcomeWords),
		colIntent: ranked("intent intentname intentdisplayname detectedintent matchedintent =actionname matchtype"),
	}

	// The name of a response time is followed by a unit.
	responseTimeNames = strings.Fields("responsetime responselatency latency responseduration processingtime timetaken elapsedtime elapsed " +
		"providerresponselatency antwortzeit tempsderéponse tiempoderespuesta")

	ratingNames = ranked("feedback userfeedback feedbackvalue feedbackrating feedbacktype feedbackscore botanswerfeedback rating " +
		"userrating thumbs thumb thumbsup vote =reaction helpful ishelpful washelpful liked =stars")
	csatNames = ranked("csat csatscore csatrating satisfaction satisfactionscore satisfactionrating usersatisfaction " +
		"customersatisfaction conversationrating conversationratingrating chatrating surveyscore evalscore")
)
