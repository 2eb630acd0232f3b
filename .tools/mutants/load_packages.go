package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/scanner"
	"go/token"
	"go/types"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// listedPackage is the output of "go list" for one package.
type listedPackage struct {
	ImportPath, Dir, Export            string
	GoFiles, TestGoFiles, XTestGoFiles []string
	Imports, TestImports, XTestImports []string
	Module                             *struct{ Main bool }
}

func (l *listedPackage) hasTests() bool { return len(l.TestGoFiles)+len(l.XTestGoFiles) > 0 }

func (l *listedPackage) imports(path string) bool {
	return slices.Contains(l.Imports, path) || slices.Contains(l.TestImports, path) || slices.Contains(l.XTestImports, path)
}

// goPackages holds all packages of the main module, and the subset that the change touches.
type goPackages struct {
	root     string
	all      []*listedPackage
	changed  []*goPackage
	importer types.Importer
}

// goPackage is a parsed and type-checked package.
type goPackage struct {
	*listedPackage
	files *token.FileSet
	trees []*ast.File
	texts map[string]string // file contents by path
	info  *types.Info
	types *types.Package
}

// testHelpers is the directory of the shared test helpers, relative to the repository root. They are not part of the product, so they
// are not mutated.
const testHelpers = "exporter/testutil"

// load lists all packages and type-checks those that contain changed lines, except for the test helpers.
func load(lines map[string]map[int]bool) (*goPackages, error) {
	root, err := output("", "git", "rev-parse", "--show-toplevel")
	if err != nil {
		return nil, err
	}
	ps := &goPackages{root: strings.TrimSpace(root)}
	out, err := output(ps.root, "go", "list", "-deps", "-export",
		"-json=ImportPath,Dir,Export,GoFiles,TestGoFiles,XTestGoFiles,Imports,TestImports,XTestImports,Module", "./...")
	if err != nil {
		return nil, err
	}
	exports := map[string]string{}
	for in := json.NewDecoder(strings.NewReader(out)); ; {
		l := &listedPackage{}
		if err := in.Decode(l); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return nil, err
		}
		exports[l.ImportPath] = l.Export
		if l.Module != nil && l.Module.Main {
			ps.all = append(ps.all, l)
		}
	}
	ps.importer = importer.ForCompiler(token.NewFileSet(), "gc", func(path string) (io.ReadCloser, error) { return os.Open(exports[path]) })
	for _, l := range ps.all {
		isSharedHelper := strings.HasPrefix(l.Dir+"/", filepath.Join(ps.root, testHelpers)+"/")
		isLocalHelper := strings.HasSuffix(l.Dir, "test") // named like httptest
		if isSharedHelper || isLocalHelper {
			continue
		}
		if !slices.ContainsFunc(l.GoFiles, func(name string) bool { return lines[filepath.Join(l.Dir, name)] != nil }) {
			continue
		}
		p := &goPackage{listedPackage: l, texts: map[string]string{}}
		for _, name := range l.GoFiles {
			path := filepath.Join(l.Dir, name)
			text, err := os.ReadFile(path)
			if err != nil {
				return nil, err
			}
			p.texts[path] = string(text)
		}
		if errs := p.check(ps.importer, p.texts); len(errs) > 0 {
			return nil, fmt.Errorf("%s: %s", l.ImportPath, errs[0].message)
		}
		ps.changed = append(ps.changed, p)
	}
	return ps, nil
}

// compileError is a syntax or type error.
type compileError struct {
	path    string
	offset  int
	message string
}

// check parses and type-checks the package with the given file contents, and returns the errors.
func (p *goPackage) check(from types.Importer, texts map[string]string) (list []compileError) {
	p.files, p.trees = token.NewFileSet(), nil
	report := func(at token.Position, message string) {
		list = append(list, compileError{at.Filename, at.Offset, at.String() + ": " + message})
	}
	for path, text := range texts {
		tree, err := parser.ParseFile(p.files, path, text, parser.ParseComments|parser.SkipObjectResolution)
		if e, ok := errors.AsType[scanner.ErrorList](err); ok {
			report(e[0].Pos, e[0].Msg)
			return list
		}
		p.trees = append(p.trees, tree)
	}
	p.info = &types.Info{
		Types: map[ast.Expr]types.TypeAndValue{}, Uses: map[*ast.Ident]types.Object{}, Defs: map[*ast.Ident]types.Object{},
		Selections: map[*ast.SelectorExpr]*types.Selection{},
	}
	config := types.Config{Importer: from, Error: func(err error) {
		if e, ok := errors.AsType[types.Error](err); ok {
			report(e.Fset.Position(e.Pos), e.Msg)
		}
	}}
	p.types, _ = config.Check(p.ImportPath, p.files, p.trees, p.info) // errors are collected by config.Error
	return list
}
