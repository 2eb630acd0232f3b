package span

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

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
// from an LLM judge.
var voteName = regexp.MustCompile(
	`^(?:enduser|user|customer)?(?:explicit)?(?:feedback|thumbs?(?:up|updown)?|vote|csat|rating|stars|starrating)(?:score|rating)?$`)

// langfuseScore holds the fields of a score that can affect an event. It omits the comment, and only
// the score's range is read from the metadata, so neither is ever stored.
type langfuseScore struct {
	ID            string         `json:"id"`
	TraceID       string         `json:"traceId"`
	ObservationID string         `json:"observationId"`
	SessionID     string         `json:"sessionId"`
	DatasetRunID  string         `json:"datasetRunId"`
	Name          string         `json:"name"`
	Value         any            `json:"value"`
	DataType      string         `json:"dataType"`
	Source        string         `json:"source"`
	QueueID       string         `json:"queueId"`
	Environment   string         `json:"environment"`
	Timestamp     string         `json:"timestamp"`
	Metadata      jsontext.Value `json:"metadata"`
}

// Score is a Langfuse score that has been converted to a span.
type Score struct {
	*Span
	ID     string // the ID that the sender chose, or else an ID that is derived from the score's contents
	IsVote bool   // the score is a user's rating, as opposed to an evaluation
}

// DecodeScore converts a score in the JSON format of Langfuse's API. The time "at" applies if the score
// has no timestamp. The error is a [ScoreError]. With an error for a valid score, the result has only an ID.
func DecodeScore(text []byte, at time.Time) (Score, error) {
	var in langfuseScore
	if err := json.Unmarshal(text, &in, jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true)); err != nil {
		if wrong, ok := errors.AsType[*json.SemanticError](err); ok && wrong.JSONPointer != "" {
			text := "the score's field " + wrong.JSONPointer.LastToken() + " has the wrong JSON type"
			return Score{}, ScoreError{Reason: event.InvalidValue, Text: text}
		}
		return Score{}, ScoreError{Reason: event.Malformed, Text: "the score is not a JSON object"}
	}
	in.Name = TruncateName(in.Name)
	hasTarget := in.TraceID != "" || event.Normalize(in.SessionID) != ""
	uncounted := Score{ID: cmp.Or(in.ID, hexHash(in.TraceID+in.Name+in.Timestamp, 16))}
	switch {
	case in.Name == "":
		return Score{}, ScoreError{Reason: event.MissingField, Text: "the score has no name"}
	case !hasTarget && in.DatasetRunID != "":
		return uncounted, in.unusable(event.MissingField, "belongs to a dataset run instead of a trace or a session")
	case !hasTarget:
		return Score{}, in.invalid(event.MissingField, "has neither a traceId nor a sessionId")
	case len(in.SessionID) > maxScoreSessionBytes:
		return uncounted, in.unusable(event.InvalidValue, fmt.Sprintf("has a sessionId of more than %d bytes", maxScoreSessionBytes))
	}
	e, err := in.evaluation()
	if err != nil {
		return uncounted, err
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
	return Score{Span: s, ID: id, IsVote: e.byUser}, nil
}

// ScoreDeletion returns a span that withdraws the vote with the given score ID.
func ScoreDeletion(id string, at time.Time) *Span {
	return newScoreSpan(scoreDeletionScope, id, "", at)
}

func newScoreSpan(scope, id, contents string, at time.Time) *Span {
	s := newResource(nil).newSpan(scope)
	s.id = hexHash(id, 16) + "/" + hexHash(contents, 8)
	s.name = evaluationEvent
	s.end = uint64(max(0, at.UnixNano()))
	return s
}

// ScoreError explains why a score cannot be counted.
type ScoreError struct {
	Reason event.Reason
	Text   string
	// Valid is set if Langfuse itself accepts the score. The sender must then get no error, because it would send
	// the score again, and possibly the other scores of its batch too.
	Valid bool
}

func (e ScoreError) Error() string { return e.Text }

// invalid returns the error for a score that Langfuse rejects too.
func (in *langfuseScore) invalid(reason event.Reason, problem string) ScoreError {
	return ScoreError{Reason: reason, Text: fmt.Sprintf("the score %q %s", in.Name, problem)}
}

// unusable returns the error for a score that Langfuse accepts, but that cannot be counted.
func (in *langfuseScore) unusable(reason event.Reason, problem string) ScoreError {
	err := in.invalid(reason, problem)
	err.Valid = true
	return err
}

// evaluation interprets the score's name, value and range.
func (in *langfuseScore) evaluation() (Evaluation, error) {
	isRating := voteName.MatchString(separators.Replace(strings.ToLower(in.Name)))
	// Annotations are made by reviewers, whatever their name is.
	e := Evaluation{name: in.Name, byUser: isRating && cmp.Or(in.Source, "API") == "API" && in.QueueID == ""}
	e.readRange(in.rangeAttributes(), evaluationPrefix)
	switch v := in.Value.(type) {
	case nil:
		return e, in.invalid(event.MissingField, "has no value")
	case float64:
		e.value = v
		e.hasValue = true
		if in.DataType == "BOOLEAN" {
			e.minimum = 0
			e.maximum = 1
			e.hasRange = true
		}
	case bool:
		e.setBoolean(v)
	case string:
		e.label = event.Normalize(v)
	default:
		return e, in.invalid(event.InvalidValue, "has a value that is not a number, a Boolean or a string")
	}
	switch {
	case e.hasValue:
	case !isCategory(e.label) || cmp.Or(in.DataType, "CATEGORICAL") != "CATEGORICAL":
		return e, in.unusable(event.InvalidValue, fmt.Sprintf("has a value that is not counted, such as free text; send a number, a "+
			"Boolean or a category of up to %d words", maxCategoryWords))
	case isRating && !e.convertCategory():
		return e, in.unusable(event.InvalidValue, "is not a known rating; send a number, or a category such as thumbs_up")
	}
	return e, nil
}

// rangeAttributes returns the members of the metadata that declare the score's range.
func (in *langfuseScore) rangeAttributes() (attrs attributes) {
	for _, name := range []string{scoreMin, scoreMax} {
		attrs.add(name, strings.Trim(string(member(string(in.Metadata), name)), `"`))
	}
	return attrs
}

func isCategory(label string) bool {
	return label != "" && len(label) <= maxCategoryBytes && strings.Count(label, " ") < maxCategoryWords
}

// convertCategory replaces the label of a rating with a number, and reports whether that is possible. The
// label is not kept, because a user may have typed it.
func (e *Evaluation) convertCategory() bool {
	label := e.label
	e.label = ""
	if number, err := strconv.ParseInt(label, 10, 8); err == nil {
		e.value = float64(number)
		e.hasValue = true
	} else if thumbs := ratingOfLabel(label); thumbs != event.Unrated {
		e.setBoolean(thumbs == event.Positive)
	}
	return e.hasValue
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
