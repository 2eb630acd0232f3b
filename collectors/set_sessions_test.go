package collectors

import (
	"reflect"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// reachableTypes returns the types that the compiler loads together with root. Reflection omits unexported methods.
func reachableTypes(root reflect.Type) map[reflect.Type]bool {
	seen := map[reflect.Type]bool{}
	var visit func(reflect.Type)
	visit = func(t reflect.Type) {
		if seen[t] {
			return
		}
		seen[t] = true
		for method := range t.Methods() {
			visit(method.Type)
		}
		switch t.Kind() {
		case reflect.Struct:
			for field := range t.Fields() {
				visit(field.Type)
			}
		case reflect.Func:
			for parameter := range t.Ins() {
				visit(parameter)
			}
			for result := range t.Outs() {
				visit(result)
			}
		case reflect.Map:
			visit(t.Key())
			visit(t.Elem())
		case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Chan:
			visit(t.Elem())
		}
	}
	visit(root)
	return seen
}

func TestSetHidesTheSessionStateFromItsImporters(t *testing.T) {
	reachable := reachableTypes(reflect.TypeFor[*Set]())

	assert.True(t, reachable[reflect.TypeFor[session.Fact]()], "the search must follow fields and methods")
	assert.False(t, reachable[reflect.TypeFor[session.State]()], "use sessionState, or every importer compiles the session tables again")
}
