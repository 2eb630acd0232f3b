package mapping

import (
	"errors"
	"time"

	"github.com/itchyny/gojq"
)

// The steps that a program may take for one message. A typical message needs about a hundred.
const (
	baseSteps    = 250_000
	stepsPerByte = 10 // of the message, so that a large batch gets more steps
)

// A step that builds a large value counts once more for each bytesPerStep bytes of it.
const (
	bytesPerStep    = 64
	bytesPerElement = 16
)

var errOutOfSteps = errors.New("out of steps")

// budget stops a program after a number of steps. A timeout would make the result depend on the load of the host.
//
// It implements context.Context, because gojq calls the method Done before each instruction and offers no other hook.
type budget struct{ steps int }

var closedChannel = func() chan struct{} {
	c := make(chan struct{})
	close(c)
	return c
}()

// Done counts one step, and returns a closed channel if the budget is used up.
func (b *budget) Done() <-chan struct{} {
	b.steps--
	if b.steps < 0 {
		return closedChannel
	}
	return nil
}

// Err returns errOutOfSteps if the budget is used up.
func (b *budget) Err() error {
	if b.steps < 0 {
		return errOutOfSteps
	}
	return nil
}

// Deadline reports that there is no deadline.
func (*budget) Deadline() (time.Time, bool) { return time.Time{}, false }

// Value returns nil.
func (*budget) Value(any) any { return nil }

// multiplyDefinition replaces the operator *. It charges first, because `.latency * 1000` repeats a string instead of failing.
const multiplyDefinition = `def _checked_multiply(a; b): b as $b | a as $a | _charge_repeat($a; $b) | _multiply($a; $b); .`

// instrument makes the operators + and * charge for the values that they build, and returns the functions that the changed query needs.
// Otherwise, a loop that keeps extending a value could use up the memory in a few steps.
func (b *budget) instrument(query *gojq.Query) []gojq.CompilerOption {
	multiplies := false
	visit(query, func(q *gojq.Query) {
		switch q.Op {
		case gojq.OpAdd:
			sum := &gojq.Query{Left: q.Left, Op: gojq.OpAdd, Right: q.Right}
			*q = gojq.Query{FuncDefs: q.FuncDefs, Left: sum, Op: gojq.OpPipe, Right: call("_charge")}
		case gojq.OpUpdateAdd:
			q.Right = &gojq.Query{Left: q.Right, Op: gojq.OpPipe, Right: call("_charge")}
		case gojq.OpMul:
			multiplies = true
			*q = gojq.Query{FuncDefs: q.FuncDefs, Term: call("_checked_multiply", q.Left, q.Right).Term}
		default:
		}
	})
	if multiplies {
		query.FuncDefs = append(mustParse(multiplyDefinition).FuncDefs, query.FuncDefs...)
	}
	return []gojq.CompilerOption{gojq.WithFunction("_charge", 0, 0, b.charge), gojq.WithFunction("_charge_repeat", 2, 2, b.chargeRepeat)}
}

// charge is a jq function that charges for the size of its input, and returns the input.
func (b *budget) charge(input any, _ []any) any {
	switch v := input.(type) {
	case string:
		b.steps -= len(v) / bytesPerStep
	case []any:
		b.steps -= len(v) * bytesPerElement / bytesPerStep
	case map[string]any:
		b.steps -= len(v)
	}
	return input
}

// chargeRepeat is a jq function that charges for the product of its arguments if it is a repeated string, and returns its input.
func (b *budget) chargeRepeat(input any, args []any) any {
	for i, arg := range args {
		text, isText := arg.(string)
		times, isNumber := gojq.ToFloat64(args[1-i])
		if !isText || !isNumber {
			continue
		}
		if steps := float64(len(text)) * times / bytesPerStep; steps > 0 {
			b.steps -= int(min(steps, float64(b.steps+1)))
		}
	}
	return input
}
