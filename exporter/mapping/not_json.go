package mapping

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/itchyny/gojq"
)

// unknownValue stands for a body that is not JSON, and for every value that depends on it.
const unknownValue = "\x00unknown"

// unknownDefinitions has the functions that withUnknownBody inserts. Reading an unknown value is an error, and the result of a failed step
// is unknown. jq evaluates the right side of + first, which must not hide that the left side is empty.
const unknownDefinitions = `
	def _known: if . == "\u0000unknown" then error end;
	def _or_unknown(f): try f catch "\u0000unknown";
	def _add_known(a; b): _or_unknown(b) as $b | a as $a | $a + ($b | _known); .`

// withUnknownBody returns a variant of a program whose input is unknownValue. It yields nothing only if no body could make the program
// yield an event. Running the program on null would not show that, because select(.event) would then hide every broken message.
func withUnknownBody(p *Program) *gojq.Query {
	program := mustParse(p.text)
	passesInputOn := map[string]bool{
		"empty/0": true, "select/1": true, "first/1": true, "IN/2": true, "any/2": true, "all/2": true,
		"_or_unknown/1": true, "_add_known/2": true,
	}
	visit(program, func(f *gojq.FuncDef) { passesInputOn[signature(f.Name, len(f.Args))] = true })
	visit(program, func(pair *gojq.ObjectKeyVal) {
		if name, isVariable := strings.CutPrefix(pair.Key, "$"); isVariable && pair.Val == nil { // {$name} has no term to change
			*pair = gojq.ObjectKeyVal{Key: name, Val: call(pair.Key)}
		}
	})
	counted := countedQueries(program)
	visit(program, func(q *gojq.Query) {
		switch {
		case counted[q] || len(q.Patterns) > 1: // The operator ?// would catch the error.
		case q.Op == gojq.OpPipe:
			q.Left = call("_or_unknown", q.Left)
		case q.Op == gojq.OpAdd:
			*q = gojq.Query{FuncDefs: q.FuncDefs, Term: call("_add_known", q.Left, q.Right).Term}
		}
	})
	visit(program, func(t *gojq.Term) {
		// The program must not catch the errors of _known.
		t.SuffixList = slices.DeleteFunc(t.SuffixList, func(s *gojq.Suffix) bool { return s.Optional })
		switch t.Type {
		case gojq.TermTypeTry:
			t.Try.Catch = call("error")
		case gojq.TermTypeIdentity, gojq.TermTypeRecurse, gojq.TermTypeIndex, gojq.TermTypeFormat:
			prepend(t, call("_known"))
		case gojq.TermTypeFunc:
			if strings.HasPrefix(t.Func.Name, "$") {
				*t = gojq.Term{Type: gojq.TermTypeQuery, Query: pipe(call(t.Func.Name), call("_known")), SuffixList: t.SuffixList}
			} else if !passesInputOn[signature(t.Func.Name, len(t.Func.Args))] {
				prepend(t, call("_known"))
			}
		default:
		}
	})
	program.FuncDefs = append(mustParse(unknownDefinitions).FuncDefs, program.FuncDefs...)
	return program
}

// countedQueries returns the parts of a program in which the number of results matters, so that one unknown value cannot stand for them.
func countedQueries(program *gojq.Query) map[*gojq.Query]bool {
	counted := map[*gojq.Query]bool{}
	visit(program, func(t *gojq.Term) {
		if t.Array != nil || t.Reduce != nil || t.Foreach != nil {
			visit(&gojq.Query{Term: t}, func(q *gojq.Query) { counted[q] = true })
		}
	})
	return counted
}

func signature(name string, arity int) string { return fmt.Sprintf("%s/%d", name, arity) }

// isJSONLines reports whether a message that is not valid as a whole has an object on at least half of its lines.
func isJSONLines(message []byte) bool {
	objects, others := 0, 0
	for line := range bytes.Lines(message) {
		if line[0] == '{' && json.Valid(line) {
			objects++
		} else if !isBlank(line) {
			others++
		}
	}
	return objects > 0 && objects >= others
}

func isBlank(line []byte) bool { return len(bytes.TrimSpace(line)) == 0 }
