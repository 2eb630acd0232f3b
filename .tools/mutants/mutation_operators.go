package main

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"reflect"
	"slices"
)

var operatorMutations = map[token.Token]string{
	token.LSS: "<=", token.LEQ: "<", token.GTR: ">=", token.GEQ: ">", token.EQL: "!=", token.NEQ: "==",
	token.ADD: "-", token.SUB: "+", token.MUL: "/", token.QUO: "*",
}

// undeletableCalls lists the methods whose calls are never deleted, because only a data race or a
// machine under load would reveal their absence.
var undeletableCalls = []string{"Lock", "Unlock", "RLock", "RUnlock", "Close", "Helper", "Grow"}

// visit adds the mutations that apply to a node. Mutations that do not compile are removed later.
func (p *mutator) visit(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.BinaryExpr:
		p.mutateOperator(n)
	case *ast.IfStmt:
		if _, ok := n.Cond.(*ast.BinaryExpr); !ok {
			p.add("condition", n.Cond.Pos(), n.Cond.End(), "("+p.text(n.Cond)+") && false", "it is never true that "+p.text(n.Cond))
		}
	case *ast.CallExpr:
		if p.isLogCall(n) {
			return false
		}
		p.mutateCall(n)
	case *ast.CompositeLit:
		p.mutateElements(n)
	case *ast.CaseClause:
		p.omitEach(n.List)
	case *ast.SelectorExpr:
		if s := p.info.Selections[n]; s != nil {
			p.replaceIdent(n.Sel, similarMember(s, p.types))
			ast.Inspect(n.X, p.visit)
			return false
		}
	case *ast.Ident:
		p.mutateIdent(n)
	case *ast.BasicLit:
		if v := p.info.Types[n].Value; v != nil {
			if op := perturbation(v); op != "" {
				p.add("constant", n.Pos(), n.End(), "("+n.Value+op+")", n.Value+" is off: "+n.Value+op)
			}
		}
	case *ast.ReturnStmt:
		if len(n.Results) == 0 {
			p.deleteStmt(n)
		} else if last := n.Results[len(n.Results)-1]; p.text(last) != "nil" &&
			types.Identical(p.info.TypeOf(last), types.Universe.Lookup("error").Type()) {
			p.add("error", last.Pos(), last.End(), "nil", "the error "+p.text(last)+" is lost")
		}
	case *ast.ExprStmt, *ast.IncDecStmt, *ast.BranchStmt:
		p.deleteStmt(n)
	case *ast.AssignStmt:
		if n.Tok != token.DEFINE {
			p.deleteStmt(n)
		}
	}
	return true
}

func (p *mutator) mutateOperator(n *ast.BinaryExpr) {
	if n.Op == token.LAND || n.Op == token.LOR {
		p.add("condition", n.Pos(), n.End(), p.text(n.X), "the condition "+p.text(n.Y)+" is left out")
		p.add("condition", n.Pos(), n.End(), p.text(n.Y), "the condition "+p.text(n.X)+" is left out")
		return
	}
	t, basic := p.info.TypeOf(n.X).Underlying().(*types.Basic)
	if op := operatorMutations[n.Op]; op != "" && (n.Op != token.ADD || basic && t.Info()&types.IsNumeric != 0) {
		p.add("operator", n.OpPos, n.OpPos+token.Pos(len(n.Op.String())), op, op+" for "+n.Op.String()+" in "+p.text(n))
	}
}

func (p *mutator) mutateCall(n *ast.CallExpr) {
	p.swapAdjacent(n.Args)
	if s, ok := p.info.TypeOf(n.Fun).(*types.Signature); ok && s.Variadic() && !n.Ellipsis.IsValid() && s.Params().Len() <= len(n.Args) {
		p.omitEach(n.Args[s.Params().Len()-1:])
	}
}

func (p *mutator) swapAdjacent(list []ast.Expr) {
	for i := 1; i < len(list); i++ {
		x, y := list[i-1], list[i]
		if p.text(x) != p.text(y) && types.Identical(p.info.TypeOf(x), p.info.TypeOf(y)) {
			p.add("swapped", x.Pos(), y.End(), p.text(y)+", "+p.text(x), p.text(x)+" and "+p.text(y)+" are swapped")
		}
	}
}

func (p *mutator) mutateElements(n *ast.CompositeLit) {
	if _, ok := p.info.TypeOf(n).Underlying().(*types.Struct); ok && len(n.Elts) > 0 {
		if _, named := n.Elts[0].(*ast.KeyValueExpr); !named { // an unkeyed struct literal needs all of its fields
			p.swapAdjacent(n.Elts)
			return
		}
	}
	p.omitEach(n.Elts)
}

// omitEach adds, for each element of list, a mutation that removes the element. It adds none if the
// list has fewer than two elements.
func (p *mutator) omitEach(list []ast.Expr) {
	for i, e := range list {
		switch {
		case len(list) < 2:
		case i == 0:
			p.add("left out", e.Pos(), list[1].Pos(), "", p.text(e)+" is left out")
		default:
			p.add("left out", list[i-1].End(), e.End(), "", p.text(e)+" is left out")
		}
	}
}

func (p *mutator) deleteStmt(n ast.Node) {
	if s, ok := n.(*ast.ExprStmt); ok {
		if call, ok := s.X.(*ast.CallExpr); ok {
			if f, ok := call.Fun.(*ast.SelectorExpr); p.isLogCall(call) || ok && slices.Contains(undeletableCalls, f.Sel.Name) {
				return
			}
		}
	}
	p.add("forgotten", n.Pos(), n.End(), "", p.text(n)+" is forgotten")
}

// isLogCall reports whether n calls package log/slog. Log output is not expected to be tested.
func (p *mutator) isLogCall(n *ast.CallExpr) bool {
	f, ok := n.Fun.(*ast.SelectorExpr)
	if !ok {
		return false
	}
	used := p.info.Uses[f.Sel]
	return used != nil && used.Pkg() != nil && used.Pkg().Path() == "log/slog"
}

// mutateIdent replaces a variable, constant or function with another of the same type from the same
// scope.
func (p *mutator) mutateIdent(n *ast.Ident) {
	used := p.info.Uses[n]
	if c, ok := used.(*types.Const); ok {
		if c.Pkg() == nil { // a predeclared constant, such as true or false
			p.add("neighbour", n.Pos(), n.End(), "!"+n.Name, "not "+n.Name)
			return
		}
		if c.Pkg() == p.types && c.Val().Kind() != constant.String {
			p.uses[c] = append(p.uses[c], p.edit(n.Pos(), n.End(), ""))
		}
	}
	switch used.(type) {
	case *types.Var, *types.Const, *types.Func:
	default:
		return
	}
	if used.Parent() == nil { // n is a field name in a composite literal, so it has no scope
		return
	}
	var others []types.Object
	for _, name := range used.Parent().Names() {
		other := used.Parent().Lookup(name)
		local := used.Parent() != used.Pkg().Scope()
		if (other.Exported() || other.Pkg() == p.types) && (!local || other.Pos() < n.Pos()) && reflect.TypeOf(other) == reflect.TypeOf(used) {
			others = append(others, other)
		}
	}
	p.replaceIdent(n, nextOfSameType(used, others))
}

// similarMember returns another field or method of the same type as the selected member, or nil if
// there is none.
func similarMember(s *types.Selection, from *types.Package) types.Object {
	var others []types.Object
	if s.Kind() == types.FieldVal {
		t := s.Recv()
		for _, i := range s.Index()[:len(s.Index())-1] {
			t = structOf(t).Field(i).Type()
		}
		for f := range structOf(t).Fields() {
			others = append(others, f)
		}
	} else {
		for m := range types.NewMethodSet(s.Recv()).Methods() {
			others = append(others, m.Obj())
		}
	}
	others = slices.DeleteFunc(others, func(o types.Object) bool { return !o.Exported() && o.Pkg() != from })
	return nextOfSameType(s.Obj(), others)
}

func structOf(t types.Type) *types.Struct {
	if pointer, ok := t.Underlying().(*types.Pointer); ok {
		t = pointer.Elem()
	}
	return t.Underlying().(*types.Struct) //nolint:errcheck // only structs have fields
}

// nextOfSameType returns the next object in declaration order that has the same type as obj,
// wrapping around at the end. It returns nil if there is none.
func nextOfSameType(obj types.Object, others []types.Object) types.Object {
	var first, next types.Object
	for _, o := range others {
		if o == obj || o.Name() == "_" || !types.Identical(o.Type(), obj.Type()) {
			continue
		}
		if first == nil || o.Pos() < first.Pos() {
			first = o
		}
		if o.Pos() > obj.Pos() && (next == nil || o.Pos() < next.Pos()) {
			next = o
		}
	}
	if next != nil {
		return next
	}
	return first
}

func (p *mutator) replaceIdent(n *ast.Ident, other types.Object) {
	if other != nil {
		p.add("neighbour", n.Pos(), n.End(), other.Name(), other.Name()+" for "+n.Name)
	}
}
