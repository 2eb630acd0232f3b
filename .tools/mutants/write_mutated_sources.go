package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// runtimeSource is the template of a file that is added to each mutated package. Mutated code calls
// the file's function mutant, which records that the code was reached and returns the ID of the
// active mutation.
const runtimeSource = `package %s

import (
	mutantFormat "fmt"
	mutantOS "os"
	mutantAtomic "sync/atomic"
)

var (
	mutantReached = mutantOS.Getenv("MUTANTS_REACHED")
	mutantSeen    [%d]mutantAtomic.Bool
	mutantChosen  = func() (id int) {
		mutantFormat.Sscan(mutantOS.Getenv("MUTANT"), &id)
		return id
	}()
	mutantsOn = mutantReached != "" || mutantChosen != 0
)

func mutant(place int) int {
	if mutantReached != "" && !mutantSeen[place].Load() {
		mutantReach(place)
	}
	return mutantChosen
}

func mutantReach(place int) {
	mutantSeen[place].Store(true)
	if f, err := mutantOS.OpenFile(mutantReached, mutantOS.O_APPEND|mutantOS.O_CREATE|mutantOS.O_WRONLY, 0o600); err == nil {
		mutantFormat.Fprintln(f, place)
		f.Close()
	}
}
`

var cycleMessage = regexp.MustCompile(`(\w+) refers to`)

// write writes the mutated packages and a compiler overlay for them to dir. It drops the mutations
// that do not compile, and returns the rest.
func (ps *goPackages) write(dir string, all []*mutation) ([]*mutation, error) {
	overlay := map[string]string{}
	for _, p := range ps.changed {
		broken := map[int]bool{}
		for {
			texts, spans := p.mutatedSources(all, false)
			errors := (&goPackage{listedPackage: p.listedPackage}).check(ps.importer, texts)
			if len(errors) == 0 {
				texts, _ = p.mutatedSources(all, true)
				for path, text := range texts {
					overlay[path] = filepath.Join(dir, fmt.Sprintf("%d.go", len(overlay)))
					if err := os.WriteFile(overlay[path], []byte(text), 0o600); err != nil {
						return nil, err
					}
				}
				break
			}
			clear(broken)
			for _, e := range errors {
				for _, s := range spans[e.path] {
					if s.from <= e.offset && e.offset < s.to {
						broken[s.id] = true
					}
				}
				// The type checker reports an initialization cycle outside the mutated code, so its
				// position does not identify the mutation. Drop every mutation that inserts a name
				// from the error message.
				for _, name := range cycleMessage.FindAllStringSubmatch(e.message, -1) {
					for _, m := range all {
						broken[m.id] = broken[m.id] || m.edits[0].text == name[1]
					}
				}
			}
			if !slices.Contains(slices.Collect(maps.Values(broken)), true) {
				return nil, fmt.Errorf("%s does not compile with mistakes: %s", p.ImportPath, errors[0].message)
			}
			all = slices.DeleteFunc(all, func(m *mutation) bool { return broken[m.id] })
		}
	}
	list, err := json.Marshal(map[string]any{"Replace": overlay})
	if err != nil {
		return nil, err
	}
	return all, os.WriteFile(filepath.Join(dir, "overlay.json"), list, 0o600)
}

// span is the byte range in a generated file that holds the mutated code of one mutation.
type span struct{ id, from, to int }

// mutatedSources returns the package's source files with all mutations built in. Each mutated
// function body or initializer starts with a switch that has one altered copy per mutation. If the
// argument checked is false, the result is meant only for type checking, which finds the mutations
// that do not compile.
func (p *goPackage) mutatedSources(all []*mutation, checked bool) (texts map[string]string, spans map[string][]span) {
	type copied struct {
		id    int
		edits []edit
	}
	copies, sites := map[*site][]copied{}, map[string][]*site{}
	for _, m := range all {
		for _, e := range m.edits {
			if _, ok := p.texts[e.site.path]; !ok {
				continue
			}
			list := copies[e.site]
			if len(list) == 0 {
				sites[e.site.path] = append(sites[e.site.path], e.site)
			}
			if len(list) == 0 || list[len(list)-1].id != m.id {
				list = append(list, copied{id: m.id})
			}
			list[len(list)-1].edits = append(list[len(list)-1].edits, e)
			copies[e.site] = list
		}
	}
	texts, spans = map[string]string{}, map[string][]span{}
	for path, text := range p.texts {
		var b strings.Builder
		done := 0
		slices.SortFunc(sites[path], func(a, b *site) int { return a.from - b.from })
		for _, at := range sites[path] {
			b.WriteString(text[done:at.from])
			if !at.function {
				b.WriteString("func() " + at.results)
			}
			fmt.Fprintf(&b, "{ if mutantsOn { switch mutant(%d) {", at.id)
			for _, c := range copies[at] {
				from := b.Len()
				body := applyEdits(text, at, c.edits)
				switch {
				case !at.function:
					fmt.Fprintf(&b, "case %d: return %s\n", c.id, body)
				case at.results == "" && at.needsClosure:
					fmt.Fprintf(&b, "case %d: func() %s(); return\n", c.id, body)
				case at.results == "":
					fmt.Fprintf(&b, "case %d: %s; return\n", c.id, body)
				case checked && !at.needsClosure:
					fmt.Fprintf(&b, "case %d: %s\n", c.id, body)
				default:
					// Wrap the mutated body in a function literal. The literal can declare named
					// results, and a "missing return" error is then reported inside this mutation's
					// code.
					fmt.Fprintf(&b, "case %d: return func() %s %s()\n", c.id, at.results, body)
				}
				spans[path] = append(spans[path], span{c.id, from, b.Len()})
			}
			if at.function {
				b.WriteString("}}; " + text[at.from+1:at.to])
			} else {
				b.WriteString("}}; return " + text[at.from:at.to] + "}()")
			}
			done = at.to
		}
		b.WriteString(text[done:])
		texts[path] = b.String()
	}
	if len(sites) > 0 {
		maxID := 0
		for at := range copies {
			maxID = max(maxID, at.id)
		}
		path := filepath.Join(p.Dir, "mutants_planted.go")
		if texts[path] = fmt.Sprintf(runtimeSource, p.types.Name(), maxID+1); !checked {
			// For type checking, use a stub without imports, because the packages that
			// runtimeSource imports may not be loaded.
			texts[path] = fmt.Sprintf("package %s\n\nvar mutantsOn bool\n\nfunc mutant(int) int { return 0 }\n", p.types.Name())
		}
	}
	return texts, spans
}

// applyEdits returns the text of a site with the edits applied.
func applyEdits(text string, at *site, edits []edit) string {
	slices.SortFunc(edits, func(a, b edit) int { return a.from - b.from })
	var b strings.Builder
	done := at.from
	for _, e := range edits {
		b.WriteString(text[done:e.from] + e.text)
		done = e.to
	}
	return b.String() + text[done:at.to]
}
