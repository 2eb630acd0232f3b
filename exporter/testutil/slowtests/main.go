// Command slowtests prints a pattern for "go test -run" that selects the tests which "make test" may have skipped or shortened. With
// this pattern, the full test run does not repeat the fast tests.
//
// A test is selected if it refers to one of the markers, directly or through other test code. References are resolved by name only, so
// the pattern can select too many tests.
package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
)

// markers are the names through which a test can do less under "make test". Package rapid runs fewer checks under -short.
var markers = []string{"Short", "Skip", "Skipf", "SkipNow", "Getenv", "LookupEnv", "LookPath", "rapid"}

var (
	testName  = regexp.MustCompile(`^(Test|Fuzz|Example)`)
	helperDir = regexp.MustCompile(`test(util|$)`)
)

func main() {
	names, err := slowTests(os.DirFS("."))
	if err != nil {
		fmt.Fprintln(os.Stderr, "failed to list the slow tests:", err)
		os.Exit(1)
	}
	fmt.Printf("^(%s)$\n", strings.Join(names, "|"))
}

// references maps each declared name to the names in its declaration.
type references map[string][]string

func slowTests(module fs.FS) ([]string, error) {
	packages, helpers, err := readTestCode(module)
	if err != nil {
		return nil, err
	}
	slow := map[string]bool{}
	for _, own := range packages {
		// TestMain reads the environment to act as a subprocess, which does not affect the tests.
		shortensAll := reaches("TestMain", []string{"Short"}, own, helpers) || reaches("init", markers, own, helpers)
		for name := range own {
			if testName.MatchString(name) && (shortensAll || reaches(name, markers, own, helpers)) {
				slow[name] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(slow)), nil
}

// readTestCode returns the references in the test files of each directory, and those in all packages of test helpers.
func readTestCode(module fs.FS) (packages map[string]references, helpers references, err error) {
	packages = map[string]references{}
	helpers = references{}
	err = fs.WalkDir(module, ".", func(name string, entry fs.DirEntry, err error) error {
		dir := path.Dir(name)
		switch {
		case err != nil:
			return err
		case entry.IsDir() && name != "." && isIgnored(entry.Name()):
			return fs.SkipDir
		case strings.HasSuffix(name, "_test.go"):
			if packages[dir] == nil {
				packages[dir] = references{}
			}
			return packages[dir].addFile(module, name)
		case strings.HasSuffix(name, ".go") && helperDir.MatchString(dir):
			return helpers.addFile(module, name)
		}
		return nil
	})
	return packages, helpers, err
}

func isIgnored(dir string) bool { return dir == "testdata" || strings.HasPrefix(dir, ".") }

func (r references) addFile(module fs.FS, name string) error {
	source, err := fs.ReadFile(module, name)
	if err != nil {
		return err
	}
	file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.SkipObjectResolution)
	if err != nil {
		return err
	}
	ast.Inspect(file, func(node ast.Node) bool {
		switch declaration := node.(type) {
		case *ast.FuncDecl:
			r.add(declaration.Name.Name, declaration)
		case *ast.ValueSpec:
			for _, variable := range declaration.Names {
				r.add(variable.Name, declaration)
			}
		default:
			return true
		}
		return false
	})
	return nil
}

func (r references) add(name string, declaration ast.Node) {
	for node := range ast.Preorder(declaration) {
		if identifier, ok := node.(*ast.Ident); ok && identifier.Name != "_" {
			r[name] = append(r[name], identifier.Name)
		}
	}
}

// reaches reports whether the declaration of a name in a package's own tests leads to one of the targets.
func reaches(start string, targets []string, own, helpers references) bool {
	inTests := own.closure([]string{start})
	exported := slices.DeleteFunc(slices.Collect(maps.Keys(inTests)), func(name string) bool { return !token.IsExported(name) })
	inHelpers := helpers.closure(exported)
	return slices.ContainsFunc(targets, func(target string) bool { return inTests[target] || inHelpers[target] })
}

// closure returns the given names, and all names that their declarations lead to.
func (r references) closure(pending []string) map[string]bool {
	seen := map[string]bool{}
	for len(pending) > 0 {
		name := pending[0]
		pending = pending[1:]
		if !seen[name] {
			seen[name] = true
			pending = append(pending, r[name]...)
		}
	}
	return seen
}
