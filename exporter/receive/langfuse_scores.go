package receive

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"net/http"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// maxScoresPerRequest limits the memory of a request and the size of its response. Langfuse's SDKs send
// up to 100 scores at a time.
const maxScoresPerRequest = 10_000

// scoreHandler returns a handler for requests with Langfuse scores. Their events are counted as
// received by OTLP, because the span stream does not tell them apart from the events of spans.
func (s *server) scoreHandler(ingest func(*request) error) http.HandlerFunc {
	handle := s.ingestHandler("otlp", maxBody, ingest)
	return func(w http.ResponseWriter, r *http.Request) {
		r.Header.Set("Content-Type", "application/json") // selects the response's content type, even if the request has no body
		handle(w, r)
	}
}

// ingestScores handles POST /api/public/scores, whose body is a score or an array of scores.
func (s *server) ingestScores(r *request) error {
	text, err := r.readText()
	if err != nil {
		return err
	}
	list := []json.RawMessage{text}
	isArray := bytes.HasPrefix(bytes.TrimSpace(text), []byte("["))
	if isArray {
		if list, err = splitScores(text); err != nil {
			return err
		}
	}
	batch := s.newScoreBatch(r)
	var id string
	var problems []langfuseResult
	for _, score := range list {
		if id, err = batch.add(score, time.Now()); err != nil {
			problems = append(problems, langfuseResult{Message: err.Error()})
		}
	}
	if err := batch.store(); err != nil {
		return err
	}
	switch {
	case isArray && problems == nil:
		r.status = http.StatusAccepted
		r.response = langfuseMessage("Accepted")
	case isArray:
		r.status = http.StatusMultiStatus
		r.response, _ = json.Marshal(map[string]any{"accepted": len(list) - len(problems), "rejected": len(problems), "errors": problems})
	case problems == nil:
		r.status = http.StatusOK
		r.response, _ = json.Marshal(langfuseResult{ID: id})
	default:
		r.status = http.StatusBadRequest
		r.response = langfuseMessage(problems[0].Message)
	}
	return nil
}

// splitScores returns the elements of a JSON array.
func splitScores(array []byte) (list []json.RawMessage, err error) {
	d := json.NewDecoder(bytes.NewReader(array))
	if start, _ := d.Token(); start != json.Delim('[') || !json.Valid(array) {
		return nil, malformed("invalid Langfuse request: expected a JSON array of scores or events")
	}
	for ; d.More() && err == nil; err = d.Decode(&list[len(list)-1]) {
		list = append(list, nil)
		if len(list) > maxScoresPerRequest {
			return nil, rejection{status: http.StatusRequestEntityTooLarge, reason: event.TooLarge.String(),
				text: "too many scores in one request; send smaller batches"}
		}
	}
	return list, err
}

// langfuseResult is the outcome of one item of a request.
type langfuseResult struct {
	ID      string `json:"id,omitempty"`
	Status  int    `json:"status,omitempty"`
	Message string `json:"message,omitempty"`
}

const useOTLP = "bot-exporter accepts only scores at /api/public/ingestion. To send traces, use OTLP, as Langfuse's Python SDK does " +
	"since version 3 and its JavaScript SDK since version 4"

// ingestLangfuseBatch handles POST /api/public/ingestion, whose body is a batch of events. It accepts
// scores, and rejects the traces that old SDKs send in this format.
func (s *server) ingestLangfuseBatch(r *request) error {
	text, err := r.readText()
	if err != nil {
		return err
	}
	var body struct{ Batch json.RawMessage }
	if json.Unmarshal(text, &body) != nil {
		return malformed(`invalid Langfuse request: expected a JSON object with the array "batch"`)
	}
	list, err := splitScores(body.Batch)
	if err != nil {
		return err
	}
	batch := s.newScoreBatch(r)
	successes := []langfuseResult{}
	problems := []langfuseResult{}
	for _, item := range list {
		id, err := batch.addEvent(item)
		if err == nil {
			successes = append(successes, langfuseResult{ID: id, Status: http.StatusCreated})
		} else {
			problems = append(problems, langfuseResult{ID: id, Status: http.StatusBadRequest, Message: err.Error()})
		}
	}
	if err := batch.store(); err != nil {
		return err
	}
	r.status = http.StatusMultiStatus
	r.response, _ = json.Marshal(map[string]any{"successes": successes, "errors": problems})
	return nil
}

// deleteScore handles DELETE /api/public/scores/ID, which applications send if a user withdraws a vote.
func (s *server) deleteScore(r *request) error {
	r.status = http.StatusAccepted
	r.response = langfuseMessage("Accepted")
	if s.Chats.Conn == nil {
		return nil
	}
	return newTranslation(s, r).storeSpans([]*span.Span{span.ScoreDeletion(r.PathValue("id"), time.Now())})
}

// scoreBatch collects the scores of one request.
type scoreBatch struct {
	*translation
	needTurn, complete []*span.Span
	skipped            map[event.Reason]skippedScores
}

// skippedScores describes the items of a request that cannot be counted for one reason.
type skippedScores struct {
	count   uint64
	example string // the explanation for the first item
}

func (s *server) newScoreBatch(r *request) *scoreBatch {
	return &scoreBatch{translation: newTranslation(s, r), skipped: map[event.Reason]skippedScores{}}
}

// addEvent adds an event of the ingestion API, and returns the event's ID.
func (b *scoreBatch) addEvent(text []byte) (id string, err error) {
	var e struct {
		ID, Type, Timestamp string
		Body                json.RawMessage
	}
	switch err := json.Unmarshal(text, &e); {
	case err != nil:
		return e.ID, b.skip(span.ScoreError{Reason: event.Malformed, Text: "the event is not an object with an id, a type and a body"})
	case e.Type == "sdk-log": // the SDK's own debug output
		return e.ID, nil
	case e.Type != "score-create":
		return e.ID, b.skip(span.ScoreError{Reason: event.UnknownType, Text: useOTLP})
	}
	at, err := time.Parse(time.RFC3339Nano, e.Timestamp)
	if err != nil {
		at = time.Now()
	}
	_, err = b.add(e.Body, at)
	return e.ID, err
}

// add adds a score and returns its ID. It returns an error only if Langfuse would reject the score too.
//
// A vote always needs its turn. An evaluation needs its turn only to find its bot, so it is counted
// immediately if the path names the bot.
func (b *scoreBatch) add(text []byte, at time.Time) (id string, err error) {
	score, err := span.DecodeScore(text, at)
	if invalid, ok := errors.AsType[span.ScoreError](err); ok {
		return score.ID, b.skip(invalid)
	}
	hasBot := b.Path.Bot != ""
	needsTurn := score.IsVote || !hasBot
	switch {
	case b.Chats.Conn != nil && needsTurn:
		b.needTurn = append(b.needTurn, score.Span)
	case hasBot:
		b.complete = append(b.complete, score.Span)
	default:
		const noBot = "the score has no bot; append /BOT/CHANNEL to the base URL"
		return score.ID, b.skip(span.ScoreError{Reason: event.MissingField, Text: noBot, Valid: true})
	}
	return score.ID, nil
}

// skip records an item that cannot be counted. It returns the error for the sender, which is nil for a valid score.
func (b *scoreBatch) skip(why span.ScoreError) error {
	skipped := b.skipped[why.Reason]
	b.skipped[why.Reason] = skippedScores{count: skipped.count + 1, example: cmp.Or(skipped.example, why.Text)}
	if why.Valid {
		return nil
	}
	return why
}

// store stores the usable scores. It then counts and logs the other items, because most SDKs do not
// show the response.
func (b *scoreBatch) store() error {
	if len(b.needTurn) > 0 {
		if err := b.storeSpans(b.needTurn); err != nil {
			return err
		}
	}
	if len(b.complete) > 0 {
		if err := b.translate(b.complete); err != nil {
			return err
		}
	}
	for reason, skipped := range b.skipped {
		b.rejected.WithLabelValues(reason.String()).Add(float64(skipped.count))
		b.publisher.Reject(event.Reject{Reason: reason}, skipped.count)
		if reason == event.UnknownType {
			b.rejectionLog.warn(b.Log, "rejected traces in Langfuse's legacy format", "remedy", useOTLP)
		} else {
			b.rejectionLog.warn(b.Log, "rejected invalid Langfuse scores", "reason", reason.String(), "err", skipped.example)
		}
	}
	return nil
}
