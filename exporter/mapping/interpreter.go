package mapping

import "github.com/itchyny/gojq"

// inputLoop runs a program on an endless sequence of inputs, as jq itself does. Restarting gojq for each input would make the exporter
// a sixth slower, because gojq would allocate its stacks each time.
const inputLoop = `_inputs as [$subject, $header, $_input, $_end] | ($_input | _program), $_end`

// endOfResults follows the results for each input.
type endOfResults struct{}

// interpreter runs a program on one input after another.
type interpreter struct {
	code    *gojq.Code
	budget  budget
	guard   entryGuard
	inputs  inputIterator
	results gojq.Iter // nil unless the loop is running
}

// inputIterator implements the function _inputs.
type inputIterator struct {
	values []any // the variables of inputLoop
	budget *budget
	steps  int // the budget for the current input
}

// Next returns the current input. It sets the budget only now, so that the budget does not depend on whether the loop has just started.
func (it *inputIterator) Next() (any, bool) {
	it.budget.steps = it.steps
	return it.values, true
}

// newInterpreter modifies and compiles the syntax tree of a valid program.
func newInterpreter(program *gojq.Query) *interpreter {
	in := &interpreter{}
	in.inputs.budget = &in.budget
	options := in.guard.instrument(program)
	options = append(options, in.budget.instrument(program)...)
	options = append(options, gojq.WithIterFunction("_inputs", 0, 0, func(any, []any) gojq.Iter { return &in.inputs }))
	loop := mustParse(inputLoop)
	visit(loop, func(term *gojq.Term) {
		if term.Func != nil && term.Func.Name == "_program" {
			*term = gojq.Term{Type: gojq.TermTypeQuery, Query: program}
		}
	})
	var err error
	in.code, err = gojq.Compile(loop, options...)
	if err != nil {
		panic("BUG: a valid program does not compile: " + err.Error())
	}
	return in
}

func mustParse(text string) *gojq.Query {
	query, err := gojq.Parse(text)
	if err != nil {
		panic("BUG: a valid program does not parse: " + err.Error())
	}
	return query
}

// start runs the program on an input, with the steps that remain in the budget. The caller must either read all results or call stop.
func (in *interpreter) start(subject, header, input any) {
	in.inputs.values = append(in.inputs.values[:0], subject, header, input, endOfResults{})
	in.inputs.steps = in.budget.steps
	in.budget.steps = baseSteps
	in.guard.raised = nil
	if in.results == nil {
		in.results = in.code.RunWithContext(&in.budget, nil)
	}
}

// next returns the next result for the current input. The result is an error if the program has failed.
func (in *interpreter) next() (result any, ok bool) {
	result, ok = in.results.Next()
	_, isEnd := result.(endOfResults)
	return result, ok && !isEnd
}

// stop discards the remaining results.
func (in *interpreter) stop() { in.results = nil }
