package event

import (
	"go/ast"
	"go/parser"
	"go/token"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// The test parses the source code to compare the number of constants of each enum with the length
// of its list of names.
func TestEveryEnumValueHasAName(t *testing.T) {
	// For each enum type, constants holds its number of constants, and listOf holds the name of the
	// slice that its String method uses. The names map holds the length of each slice.
	constants, names, listOf := map[string]int{}, map[string]int{}, map[string]string{}
	for _, file := range []string{"event.go", "kinds.go", "reject.go"} {
		parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.SkipObjectResolution)
		require.NoError(t, err)
		ast.Inspect(parsed, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.GenDecl:
				first, ok := n.Specs[0].(*ast.ValueSpec)
				if ok && n.Tok == token.CONST && first.Type != nil {
					typ := first.Type.(*ast.Ident).Name
					constants[typ] = len(n.Specs)
					if _, fromZero := first.Values[0].(*ast.Ident); fromZero {
						constants[typ]--
					}
				}
			case *ast.ValueSpec:
				if len(n.Values) == 1 {
					if list, ok := n.Values[0].(*ast.CompositeLit); ok {
						names[n.Names[0].Name] = len(list.Elts)
					}
				}
			case *ast.FuncDecl:
				if n.Name.Name == "String" && len(n.Body.List) == 1 {
					if call, ok := n.Body.List[0].(*ast.ReturnStmt).Results[0].(*ast.CallExpr); ok {
						listOf[n.Recv.List[0].Type.(*ast.Ident).Name] = call.Args[0].(*ast.Ident).Name
					}
				}
			}
			return true
		})
	}
	require.Contains(t, listOf, "Input")
	for typ, list := range listOf {
		require.Equal(t, constants[typ], names[list], "%s must have a name for each %s", list, typ)
	}
	require.Empty(t, Input(0).String()+Input(len(inputs)+1).String()+Reason(0).String())
}

func TestKindsHaveUniqueNamesAndConsistentRoles(t *testing.T) {
	seen := map[string]bool{}
	for _, k := range Kinds() {
		assert.NotEmpty(t, k.String(), "name of kind %d", k)
		assert.NotContains(t, seen, k.String(), "duplicate name")
		assert.NotEmpty(t, k.Doc(), "description of %s", k)
		seen[k.String()] = true
		for _, rule := range []struct{ has, also, not Role }{
			{has: UserActs, also: OpensChat},
			{has: UserActs, also: SeesUser},
			{has: OpensChat, also: KeepsChatOpen},
			{has: Standalone, not: UserActs | OpensChat | KeepsChatOpen | SeesUser},
		} {
			if k.Has(rule.has) && (rule.also != 0 && !k.Has(rule.also) || k.Has(rule.not)) {
				t.Errorf("%s has role %b, so it must have role %b and must not have roles %b", k, rule.has, rule.also, rule.not)
			}
		}
	}
	for _, k := range []Kind{None, Kind(numKinds), 255} {
		assert.Empty(t, k.String(), "name of invalid kind %d", k)
		assert.Empty(t, k.Doc(), "description of invalid kind %d", k)
		assert.False(t, k.Has(^Role(0)), "invalid kind %d has a role", k)
	}
}

func kindNamesInOrder() (list []string) {
	for _, k := range Kinds() {
		list = append(list, k.String())
	}
	return list
}

func TestSubjectSanitizesTokens(t *testing.T) {
	e := Event{Bot: "My Shop.de", Channel: ""}
	require.Equal(t, "bot.events.My_Shop_de._.a-Z_0-9____", e.Subject("a-Z_0-9*>ü/"))
}
