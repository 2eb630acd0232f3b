package mapping

import (
	"reflect"

	"github.com/itchyny/gojq"
)

// visit calls f for each node of type *T in a syntax tree, after it has visited that node's children. It uses reflection because gojq
// has some twenty node types and no visitor.
func visit[T any](query *gojq.Query, f func(*T)) {
	var walk func(reflect.Value)
	walk = func(v reflect.Value) {
		switch v.Kind() {
		case reflect.Pointer:
			if v.IsNil() {
				return
			}
			walk(v.Elem())
			if node, ok := reflect.TypeAssert[*T](v); ok {
				f(node)
			}
		case reflect.Struct:
			for i := range v.NumField() {
				walk(v.Field(i))
			}
		case reflect.Slice:
			for i := range v.Len() {
				walk(v.Index(i))
			}
		default:
		}
	}
	walk(reflect.ValueOf(query))
}

func call(name string, args ...*gojq.Query) *gojq.Query {
	return &gojq.Query{Term: &gojq.Term{Type: gojq.TermTypeFunc, Func: &gojq.Func{Name: name, Args: args}}}
}

func pipe(left, right *gojq.Query) *gojq.Query {
	return &gojq.Query{Left: left, Op: gojq.OpPipe, Right: right}
}

// prepend replaces a term with (first | term).
func prepend(t *gojq.Term, first *gojq.Query) {
	original := *t
	*t = gojq.Term{Type: gojq.TermTypeQuery, Query: pipe(first, &gojq.Query{Term: &original})}
}
