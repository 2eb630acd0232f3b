package mapping

import (
	"errors"
	"slices"

	"github.com/itchyny/gojq"
)

// errorKey is the key under which an output holds the error of an entry. Such an output is an object, so that it survives the addition of
// the fields that all events share.
const errorKey = "\x00error"

// entryGuard changes a program so that an error in one entry of a batch does not end the loop over the entries.
//
// Continuing with gojq's iterator after an error would be simpler, but would also yield partial results, such as incomplete arrays.
type entryGuard struct {
	generators map[string]bool // the functions that may loop
	raised     any             // the last argument of the function error
}

// raisedError is an error that the program has raised itself. It implements gojq.ValueError.
type raisedError struct{ value any }

func (raisedError) Error() string { return "called error" }

func (e raisedError) Value() any { return e.value }

// instrument changes a program, and returns the functions that it then needs.
func (g *entryGuard) instrument(program *gojq.Query) []gojq.CompilerOption {
	g.generators = map[string]bool{"range": true, "splits": true, "recurse": true}
	visit(program, func(f *gojq.FuncDef) { g.generators[f.Name] = g.loops(f.Body) })
	g.guard(program)
	visit(program, func(t *gojq.Term) {
		switch {
		case t.Func == nil || t.Func.Name != "error":
		case len(t.Func.Args) == 0:
			prepend(t, call("_note_raised"))
		default:
			t.Func.Args[0] = pipe(t.Func.Args[0], call("_note_raised"))
		}
	})
	return []gojq.CompilerOption{gojq.WithFunction("_note_raised", 0, 0, g.noteRaised), gojq.WithFunction("_caught", 0, 0, g.caught)}
}

// guard catches the errors in the body of each loop whose results are outputs of q.
func (g *entryGuard) guard(q *gojq.Query) {
	switch {
	case q == nil || len(q.Patterns) > 1: // The operator ?// needs the errors.
	case q.Op == gojq.OpPipe:
		unnest(q)
		g.guard(q.Right)
		if g.loops(q.Left) {
			q.Right = &gojq.Query{Term: &gojq.Term{Type: gojq.TermTypeTry, Try: &gojq.Try{Body: q.Right, Catch: call("_caught")}}}
		}
	case q.Op == gojq.OpComma || q.Op == gojq.OpAdd:
		g.guard(q.Left)
		g.guard(q.Right)
	case q.Term == nil || len(q.Term.SuffixList) > 0:
	case q.Term.If != nil:
		g.guard(q.Term.If.Then)
		g.guard(q.Term.If.Else)
		for _, branch := range q.Term.If.Elif {
			g.guard(branch.Then)
		}
	default:
		g.guard(q.Term.Query)
	}
}

// unnest turns .a[].b[] | f into .a[] as $_entry | $_entry.b[] | f, so that an entry without b does not end the outer loop.
func unnest(q *gojq.Query) {
	left := q.Left.Term
	if left == nil {
		return
	}
	end := 1 + slices.IndexFunc(left.SuffixList, func(s *gojq.Suffix) bool { return s.Iter })
	if end > 0 && end < len(left.SuffixList) && left.SuffixList[end].Optional {
		end++
	}
	if end == 0 || end == len(left.SuffixList) || left.SuffixList[end].Optional {
		return
	}
	rest := call("$_entry")
	rest.Term.SuffixList = left.SuffixList[end:]
	left.SuffixList = left.SuffixList[:end]
	q.Right = &gojq.Query{Left: rest, Op: gojq.OpPipe, Patterns: q.Patterns, Right: q.Right}
	q.Patterns = []*gojq.Pattern{{Name: "$_entry"}}
}

// loops reports whether a query contains a loop, such as .events[].
func (g *entryGuard) loops(q *gojq.Query) (found bool) {
	visit(q, func(s *gojq.Suffix) { found = found || s.Iter })
	visit(q, func(f *gojq.Func) { found = found || g.generators[f.Name] })
	return found
}

// noteRaised is a jq function that returns its input. It is needed because catch receives a string both from error("text") and from a
// failed operation.
func (g *entryGuard) noteRaised(input any, _ []any) any {
	g.raised = input
	return input
}

// caught is a jq function that turns the input of catch into an output.
func (g *entryGuard) caught(input any, _ []any) any {
	if text, isText := input.(string); isText && g.raised != text {
		return map[string]any{errorKey: errors.New(text)}
	}
	return map[string]any{errorKey: raisedError{input}}
}
