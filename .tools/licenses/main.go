// Command licenses collects the license texts of every module that is linked into the binaries. It fails if a license is not allowed
// or not recognized, or if a direct dependency in go.mod has no comment that explains its purpose.
//
//	go run -C .tools/licenses .
package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/google/licensecheck"
	"golang.org/x/mod/modfile"
)

const (
	outputFile = "deploy/THIRD_PARTY_LICENSES.txt"
	stdlibName = "Go standard library"
	// minCoverage is the percentage of a license file that must match known license texts.
	minCoverage = 75
)

// allowed lists the SPDX identifiers of the accepted licenses. They require no more than including
// their text.
var allowed = []string{"0BSD", "Apache-2.0", "BSD-2-Clause", "BSD-3-Clause", "CC0-1.0", "ISC", "MIT", "Unlicense"}

var (
	licenseFile = regexp.MustCompile(`(?i)^(licen[cs]e|copying|unlicense)([.-].*)?$`)
	noticeFile  = regexp.MustCompile(`(?i)^(notice|patents)([.-].*)?$`)
)

type module struct {
	path, version string
	files         []string          // paths of the license and notice files
	licenses      map[string]string // SPDX expression for each license file
}

func main() {
	if err := run("../.."); err != nil {
		fmt.Fprintln(os.Stderr, "licenses:", err)
		os.Exit(1)
	}
}

func run(root string) error {
	linked := map[string]*module{}
	for _, program := range []string{"bot-exporter", "bot-dashboards"} {
		for _, goos := range []string{"linux", "darwin"} {
			for _, goarch := range []string{"amd64", "arm64"} {
				if err := addLinkedModules(linked, root, program, goos, goarch); err != nil {
					return err
				}
			}
		}
	}
	all := make([]*module, 0, len(linked))
	var problems []error
	for _, m := range linked {
		problems = append(problems, m.classify())
		all = append(all, m)
	}
	slices.SortFunc(all, func(a, b *module) int { return strings.Compare(a.path, b.path) })
	problems = append(problems, checkDependencyComments(filepath.Join(root, "go.mod")))
	if err := errors.Join(problems...); err != nil {
		return err
	}
	return writeTexts(filepath.Join(root, outputFile), all)
}

// addLinkedModules adds the modules that a program links on one platform. For each package, it
// collects the license and notice files from the package's directory up to the module root.
func addLinkedModules(linked map[string]*module, root, program, goos, goarch string) error {
	cmd := exec.Command("go", "list", "-deps", "-json=Dir,Standard,Module", "./cmd/"+program)
	cmd.Dir, cmd.Stderr = root, os.Stderr
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS="+goos, "GOARCH="+goarch)
	out, err := cmd.Output()
	if err != nil {
		return fmt.Errorf("go list: %w", err)
	}
	goroot, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		return err
	}
	for d := json.NewDecoder(bytes.NewReader(out)); ; {
		var p struct {
			Dir      string
			Standard bool
			Module   *struct {
				Path, Version, Dir string
				Main               bool
				Replace            *struct{}
			}
		}
		if err := d.Decode(&p); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		path, version, dir := stdlibName, "of the compiler", strings.TrimSpace(string(goroot))
		switch {
		case p.Standard:
			p.Dir = dir
		case p.Module == nil || p.Module.Replace != nil:
			return fmt.Errorf("%s is of no module, or of a replaced one", p.Dir)
		case p.Module.Main:
			continue
		default:
			path, version, dir = p.Module.Path, p.Module.Version, p.Module.Dir
		}
		m := linked[path]
		if m == nil {
			m = &module{path: path, version: version, licenses: map[string]string{}}
			linked[path] = m
		}
		for {
			entries, err := os.ReadDir(p.Dir)
			if err != nil {
				return err
			}
			for _, e := range entries {
				file := filepath.Join(p.Dir, e.Name())
				if (licenseFile.MatchString(e.Name()) || noticeFile.MatchString(e.Name())) && !e.IsDir() && !slices.Contains(m.files, file) {
					m.files = append(m.files, file)
				}
			}
			if p.Dir == dir {
				break
			}
			p.Dir = filepath.Dir(p.Dir)
		}
	}
}

func (m *module) classify() error {
	slices.Sort(m.files)
	for _, file := range m.files {
		if !licenseFile.MatchString(filepath.Base(file)) {
			continue
		}
		b, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		c := licensecheck.Scan(b)
		if c.Percent < minCoverage {
			return fmt.Errorf("%s: only %.0f%% of %s is the text of known licences", m.path, c.Percent, filepath.Base(file))
		}
		var ids []string
		for _, match := range c.Match {
			if !slices.Contains(allowed, match.ID) {
				return fmt.Errorf("%s: licence %s is not allowed", m.path, match.ID)
			}
			ids = append(ids, match.ID)
		}
		slices.Sort(ids)
		m.licenses[file] = strings.Join(slices.Compact(ids), " AND ")
	}
	if len(m.licenses) == 0 {
		return fmt.Errorf("%s: no licence found", m.path)
	}
	return nil
}

// checkDependencyComments checks that each direct dependency in a go.mod file has a trailing
// comment.
func checkDependencyComments(file string) error {
	b, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	f, err := modfile.Parse(file, b, nil)
	if err != nil {
		return err
	}
	for _, r := range f.Require {
		if !r.Indirect && len(r.Syntax.Suffix) == 0 {
			return fmt.Errorf("go.mod requires %s without a comment behind it that says what for", r.Mod.Path)
		}
	}
	return nil
}

// writeTexts writes each distinct text once, under a heading that lists the modules that use it.
func writeTexts(file string, all []*module) error {
	type text struct {
		sources []string
		body    string
	}
	var found []*text
	byBody := map[string]*text{}
	for _, m := range all {
		for _, f := range m.files {
			b, err := os.ReadFile(f)
			if err != nil {
				return err
			}
			lines := strings.Split(strings.ReplaceAll(string(b), "\r", ""), "\n")
			for i := range lines {
				lines[i] = strings.TrimRight(lines[i], " \t\f")
			}
			body := strings.Trim(strings.Join(lines, "\n"), "\n")
			t := byBody[body]
			if t == nil {
				t = &text{body: body}
				byBody[body] = t
				found = append(found, t)
			}
			name := m.path + " " + m.version + ", " + filepath.Base(f)
			if m.path == stdlibName {
				name = m.path + ", " + filepath.Base(f)
			}
			if id := m.licenses[f]; id != "" {
				name += ": " + id
			}
			if !slices.Contains(t.sources, name) {
				t.sources = append(t.sources, name)
			}
		}
	}
	var b bytes.Buffer
	b.WriteString("Licences and notices of what is linked into bot-exporter and bot-dashboards.\nGenerated by make licenses; do not edit.\n")
	for _, t := range found {
		fmt.Fprintf(&b, "\n%s\n", strings.Repeat("=", 80))
		for _, name := range t.sources {
			fmt.Fprintln(&b, name)
		}
		fmt.Fprintf(&b, "%s\n\n%s\n", strings.Repeat("=", 80), t.body)
	}
	return os.WriteFile(file, b.Bytes(), 0o644)
}
