package traces

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// A Langfuse score is converted to a span that looks like an evaluation from a log record, so that it
// can be stored in the span stream. The first half of the span's ID identifies the score, and the
// second half identifies its current value. A link names the scored trace.
const (
	scoreScope         = "langfuse.score"
	scoreDeletionScope = "langfuse.score.deletion"

	scoreSession     = "session.id"
	scoreEnvironment = "langfuse.environment"
	// wholeTrace is the span ID in the link of a score that names no observation.
	wholeTrace = "0000000000000000"
)

const (
	// maxScoreSessionBytes limits the memory of a score that waits for its turn.
	maxScoreSessionBytes = 1024
	// maxCategoryWords and maxCategoryBytes distinguish a category from a comment, because Langfuse
	// accepts any string as the value of a categorical score.
	maxCategoryWords, maxCategoryBytes = 3, 64
)

// voteName matches the names of the scores that users give, in lower case and without separators. It
// leaves out names such as "helpfulness" and "user_satisfaction", which are also common for scores
// from an LLM judge. The group captures the names that imply a scale instead of thumbs.
var voteName = regexp.MustCompile(
	`^(?:enduser|user|customer)?(?:explicit)?(?:feedback|thumbs?(?:up|updown)?|vote|(csat|rating|stars|starrating))(?:score|rating)?$`)

// langfuseScore holds the fields of a score that can affect an event. It omits the comment and the
// metadata, so that they are never stored.
type langfuseScore struct {
	ID            string `json:"id"`
	TraceID       string `json:"traceId"`
	ObservationID string `json:"observationId"`
	SessionID     string `json:"sessionId"`
	Name          string `json:"name"`
	Value         any    `json:"value"`
	DataType      string `json:"dataType"`
	Source        string `json:"source"`
	QueueID       string `json:"queueId"`
	Environment   string `json:"environment"`
	Timestamp     string `json:"timestamp"`
}

// Score is a Langfuse score that has been converted to a span.
type Score struct {
	*Span
	ID     string // the ID that the sender chose, or else an ID that is derived from the score's contents
	IsVote bool   // the score is a user's rating, as opposed to an evaluation
}

// DecodeScore converts a score in the JSON format of Langfuse's API. The time "at" applies if the score
// has no timestamp. The error is a [ScoreError].
func DecodeScore(text []byte, at time.Time) (Score, error) {
	var in langfuseScore
	if err := json.Unmarshal(text, &in, jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true)); err != nil {
		if wrong, ok := errors.AsType[*json.SemanticError](err); ok && wrong.JSONPointer != "" {
			return Score{}, ScoreError{event.InvalidValue, "the score's field " + wrong.JSONPointer.LastToken() + " has the wrong JSON type"}
		}
		return Score{}, ScoreError{event.Malformed, "the score is not a JSON object"}
	}
	in.Name = TruncateName(in.Name)
	switch {
	case in.Name == "":
		return Score{}, ScoreError{event.MissingField, "the score has no name"}
	case in.TraceID == "" && event.Normalize(in.SessionID) == "":
		return Score{}, in.invalid(event.MissingField, "has neither a traceId nor a sessionId")
	case len(in.SessionID) > maxScoreSessionBytes:
		return Score{}, in.invalid(event.InvalidValue, fmt.Sprintf("has a sessionId of more than %d bytes", maxScoreSessionBytes))
	}
	e, err := in.evaluation()
	if err != nil {
		return Score{}, err
	}
	if sent, err := time.Parse(time.RFC3339Nano, in.Timestamp); err == nil {
		at = sent
	}
	// The hashed text must not change, because a retry may reach a receiver of another version.
	contents := fmt.Sprintf("%q %q %q %q %v %q", in.TraceID, in.ObservationID, in.SessionID, e.name, e.value, e.label)
	id := cmp.Or(in.ID, hexHash(contents+in.Timestamp, 16))
	s := newScoreSpan(scoreScope, id, contents, at)
	e.addTo(&s.attrs)
	s.attrs.add(scoreEnvironment, TruncateName(in.Environment))
	if in.TraceID == "" {
		s.attrs.add(scoreSession, in.SessionID)
	} else {
		s.addLink(otlpID(in.TraceID, 16) + "/" + otlpID(cmp.Or(in.ObservationID, wholeTrace), 8))
	}
	return Score{s, id, e.byUser}, nil
}

// ScoreDeletion returns a span that withdraws the vote with the given score ID.
func ScoreDeletion(id string, at time.Time) *Span {
	return newScoreSpan(scoreDeletionScope, id, "", at)
}

func newScoreSpan(scope, id, contents string, at time.Time) *Span {
	s := newResource(nil).newSpan(scope)
	s.id, s.name = hexHash(id, 16)+"/"+hexHash(contents, 8), evaluationEvent
	s.end = uint64(max(0, at.UnixNano()))
	return s
}

// ScoreError explains why a score cannot be counted.
type ScoreError struct {
	Reason event.Reason
	Text   string
}

func (e ScoreError) Error() string { return e.Text }

func (in *langfuseScore) invalid(reason event.Reason, problem string) error {
	return ScoreError{reason, fmt.Sprintf("the score %q %s", in.Name, problem)}
}

// evaluation interprets the score's name and value.
func (in *langfuseScore) evaluation() (evaluation, error) {
	name := voteName.FindStringSubmatch(separators.Replace(strings.ToLower(in.Name)))
	// Annotations are made by reviewers, whatever their name is.
	e := evaluation{name: in.Name, byUser: name != nil && cmp.Or(in.Source, "API") == "API" && in.QueueID == ""}
	isBoolean := in.DataType == "BOOLEAN"
	switch v := in.Value.(type) {
	case nil:
		return e, in.invalid(event.MissingField, "has no value")
	case float64:
		e.value, e.hasValue = v, true
	case bool:
		if e.hasValue, isBoolean = true, true; v {
			e.value = 1
		}
	case string:
		e.label = event.Normalize(v)
	}
	switch {
	case !e.hasValue && (!isCategory(e.label) || cmp.Or(in.DataType, "CATEGORICAL") != "CATEGORICAL"):
		return e, in.invalid(event.InvalidValue, fmt.Sprintf("has a value that is not counted, such as free text; send a number, a "+
			"Boolean or a category of up to %d words", maxCategoryWords))
	case name != nil:
		if !e.convertVote(name[1] != "" && !isBoolean) {
			return e, in.invalid(event.InvalidValue, "is not a known rating; send 1 for thumbs up, 0 for thumbs down, or a rating from 1 to 5")
		}
	case e.value < 0 || e.value > 1:
		return e, in.invalid(event.InvalidValue, "is out of range; scale the scores of evaluations to the range 0 to 1")
	}
	return e, nil
}

func isCategory(label string) bool {
	return label != "" && len(label) <= maxCategoryBytes && strings.Count(label, " ") < maxCategoryWords
}

// convertVote reduces a vote to a number and its range, and reports whether that is possible. It drops
// the label, which a user may have typed. If onScale is true, a 1 is the worst rating instead of thumbs up.
func (e *evaluation) convertVote(onScale bool) bool {
	label := e.label
	if e.label = ""; !e.hasValue {
		number, err := strconv.ParseUint(label, 10, 8)
		switch e.hasValue = true; {
		case err == nil:
			e.value = float64(number)
		case negativeLabel.MatchString(label):
			e.value, onScale = 0, false
		case positiveLabel.MatchString(label):
			e.value, onScale = 1, false
		default:
			return false
		}
	}
	switch {
	case e.value < -1 || e.value > 10:
		return false
	case e.value > 5:
		e.minimum, e.maximum, e.hasRange = 1, 10, true
	case e.value > 1, e.value == 1 && onScale:
		e.minimum, e.maximum, e.hasRange = 1, 5, true
	case e.value < 0:
		e.value = 0
	}
	return true
}

// otlpID returns a trace ID or span ID of the given size as the OTLP decoders write it. An ID in another
// format is replaced with a hash, which matches no span.
func otlpID(id string, size int) string {
	if raw, err := hex.DecodeString(strings.ReplaceAll(id, "-", "")); err == nil && len(raw) == size {
		return hex.EncodeToString(raw)
	}
	return hexHash(id, size)
}

// hexHash returns the first bytes of the text's SHA-256 hash in hexadecimal.
func hexHash(text string, size int) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:size])
}
