package main

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"hash/fnv"
	"slices"
	"strings"
)

// mutation is a deliberate bug that a test should detect.
type mutation struct {
	id          int
	at          token.Position
	description string
	kind        string
	edits       []edit
}

func (m *mutation) String() string {
	return fmt.Sprintf("%s:%d:%s", m.at.Filename, m.at.Line, m.identity())
}

// identity describes a mutation without its position, which changes when the file is edited.
func (m *mutation) identity() string {
	return fmt.Sprintf(" in %s: %s", m.edits[0].site.name, m.description)
}

// edit replaces the bytes in [from, to) of a file with text.
type edit struct {
	site     *site
	from, to int
	text     string
}

// site is a piece of code that can be mutated: a function body or the initializer of a
// package-level variable. The generated source has one copy of the site for each of its mutations.
type site struct {
	id       int
	path     string
	name     string
	from, to int
	// results is the source text of the function's result list, or of the variable's type. It is
	// needed to wrap a copy of the site in a function literal.
	results  string
	function bool
	// needsClosure is true if the function has named results or labels. Each mutated copy of its
	// body must then be wrapped in a function literal.
	needsClosure bool
}

// mutator collects the mutations of a package, one site at a time.
type mutator struct {
	*goPackage
	site *site
	list []*mutation
	uses map[types.Object][]edit // references to each constant
}

// mutations returns all mutations of the package that are on the given lines.
func (p *goPackage) mutations(lines map[string]map[int]bool) []*mutation {
	mut := &mutator{goPackage: p, uses: map[types.Object][]edit{}}
	for _, tree := range p.trees {
		if ast.IsGenerated(tree) {
			continue
		}
		for _, d := range tree.Decls {
			switch d := d.(type) {
			case *ast.FuncDecl:
				if d.Body != nil {
					at := &site{name: d.Name.Name, function: true, needsClosure: hasLabels(d.Body)}
					if r := d.Type.Results; r != nil {
						at.results, at.needsClosure = mut.text(r), at.needsClosure || len(r.List[0].Names) > 0
					}
					mut.visitSite(d.Body, at)
				}
			case *ast.GenDecl:
				if d.Tok == token.VAR {
					mut.visitVars(tree, d)
				}
			}
		}
	}
	mut.mutateConstants()
	return slices.DeleteFunc(mut.list, func(m *mutation) bool { return !lines[m.at.Filename][m.at.Line] })
}

func hasLabels(n ast.Node) (found bool) {
	ast.Inspect(n, func(n ast.Node) bool {
		_, label := n.(*ast.LabeledStmt)
		found = found || label
		return !found
	})
	return found
}

// visitSite collects the mutations in a function body or an initializer.
func (p *mutator) visitSite(n ast.Node, at *site) {
	from := p.files.Position(n.Pos())
	at.path, at.from, at.to = from.Filename, from.Offset, p.files.Position(n.End()).Offset
	p.site = at
	ast.Inspect(n, p.visit)
}

// visitVars collects the mutations in the initializers of package-level variables. It skips a
// variable if the file does not import the packages that are needed to spell its type.
func (p *mutator) visitVars(tree *ast.File, d *ast.GenDecl) {
	names := map[string]string{p.types.Path(): ""}
	for _, i := range tree.Imports {
		if name := p.info.PkgNameOf(i); name != nil {
			names[name.Imported().Path()] = name.Name()
		}
	}
	for _, s := range d.Specs {
		s := s.(*ast.ValueSpec) //nolint:errcheck // a var declaration contains only ValueSpecs
		if len(s.Names) != len(s.Values) {
			continue
		}
		for i, value := range s.Values {
			known := true
			results := types.TypeString(p.info.TypeOf(s.Names[i]), func(pkg *types.Package) string {
				name, ok := names[pkg.Path()]
				known = known && ok
				return name
			})
			if known && s.Names[i].Name != "_" {
				p.visitSite(value, &site{name: s.Names[i].Name, results: results})
			}
		}
	}
}

// mutateConstants adds one mutation for each named numeric constant, except those defined with
// iota. The mutation changes the constant's value in all uses at once.
func (p *mutator) mutateConstants() {
	for _, tree := range p.trees {
		ast.Inspect(tree, func(n ast.Node) bool {
			s, ok := n.(*ast.ValueSpec)
			if !ok {
				return true
			}
			for i, name := range s.Names {
				c, ok := p.info.Defs[name].(*types.Const)
				if !ok || len(s.Values) <= i || len(p.uses[c]) == 0 || strings.Contains(p.text(s.Values[i]), "iota") {
					continue
				}
				if op := perturbation(c.Val()); op != "" {
					m := &mutation{at: p.files.Position(name.Pos()), kind: "constant", description: name.Name + " is off: " + name.Name + op}
					for _, e := range p.uses[c] {
						e.text = "(" + name.Name + op + ")"
						m.edits = append(m.edits, e)
					}
					p.list = append(p.list, m)
				}
			}
			return false
		})
	}
}

// perturbation returns an operation that changes a numeric constant, or "" if v is not a number.
func perturbation(v constant.Value) string {
	if v.Kind() != constant.Int && v.Kind() != constant.Float {
		return ""
	}
	if f, _ := constant.Float64Val(v); f > -10 && f < 10 {
		return " + 1"
	}
	return " * 60"
}

func (p *mutator) text(n ast.Node) string { return p.between(n.Pos(), n.End()) }

func (p *mutator) between(from, to token.Pos) string {
	at := p.files.Position(from)
	return p.texts[at.Filename][at.Offset:p.files.Position(to).Offset]
}

func (p *mutator) edit(from, to token.Pos, text string) edit {
	return edit{p.site, p.files.Position(from).Offset, p.files.Position(to).Offset, text}
}

func (p *mutator) add(kind string, from, to token.Pos, text, description string) {
	description = strings.Join(strings.Fields(description), " ")
	if runes := []rune(description); len(runes) > 160 {
		description = string(runes[:160]) + "…"
	}
	p.list = append(p.list, &mutation{
		at: p.files.Position(from), kind: kind, description: description, edits: []edit{p.edit(from, to, text)},
	})
}

// schedule orders the mutations so that a run that hits the time limit still covers the code
// evenly. It shuffles them and then takes one from each site (function body or initializer) in
// turn, varying the kind of mutation. It also assigns the IDs of mutations and sites.
func schedule(all []*mutation, seed int) {
	random := func(m *mutation) uint32 {
		h := fnv.New32a()
		fmt.Fprint(h, seed, m)
		return h.Sum32()
	}
	slices.SortStableFunc(all, func(a, b *mutation) int { return cmp.Compare(random(a), random(b)) })
	type group struct {
		site *site
		kind string
	}
	perKind, round := map[group]int{}, map[*mutation]int{}
	for _, m := range all {
		g := group{m.edits[0].site, m.kind}
		round[m] = perKind[g]
		perKind[g]++
	}
	slices.SortStableFunc(all, func(a, b *mutation) int { return cmp.Compare(round[a], round[b]) })
	perSite := map[*site]int{}
	for _, m := range all {
		round[m] = perSite[m.edits[0].site]
		perSite[m.edits[0].site]++
	}
	slices.SortStableFunc(all, func(a, b *mutation) int { return cmp.Compare(round[a], round[b]) })
	sites := 0
	for i, m := range all {
		m.id = i + 1
		for _, e := range m.edits {
			if e.site.id == 0 {
				sites++
				e.site.id = sites
			}
		}
	}
}
