// Command package builds OS packages and an archive for the current platform from existing
// binaries. It reads their contents from .goreleaser.yaml, as a release does. It exists because
// GoReleaser takes longer to build than all other programs together.
package main

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"text/template"
	"time"

	"github.com/goreleaser/fileglob"
	"github.com/goreleaser/goreleaser/v2/pkg/archive"
	"github.com/goreleaser/goreleaser/v2/pkg/config"
	"github.com/goreleaser/nfpm/v2"
	_ "github.com/goreleaser/nfpm/v2/deb" // registers itself, as the next does
	_ "github.com/goreleaser/nfpm/v2/rpm"
	"go.yaml.in/yaml/v3"
)

func main() {
	if len(os.Args) != 5 {
		fmt.Fprintln(os.Stderr, "usage: package VERSION BUILDDATE PROGRAMS FOLDER, in the folder of .goreleaser.yaml")
		os.Exit(2)
	}
	if err := run(os.Args[1], os.Args[2], os.Args[3], os.Args[4]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// packager builds the packages. Its exported fields are the variables that the templates in
// .goreleaser.yaml use.
type packager struct {
	ProjectName, Version, CommitDate, Os, Arch string

	committed time.Time
	programs  map[string]string // binary paths by build ID
	out       string
}

func run(version, date, programs, out string) error {
	const file = ".goreleaser.yaml"
	committed, err := time.Parse("20060102-15:04:05", date)
	if err != nil {
		return fmt.Errorf("BUILDDATE: %w", err)
	}
	project, err := config.Load(file)
	if err != nil {
		return err
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	var raw struct {
		NFPMs []map[string]any `yaml:"nfpms"`
	}
	if err := yaml.Unmarshal(text, &raw); err != nil {
		return err
	}
	p := packager{project.ProjectName, packageVersion(version, committed), committed.Format(time.RFC3339), runtime.GOOS, runtime.GOARCH,
		committed, map[string]string{}, out}
	for _, b := range project.Builds {
		p.programs[b.ID] = filepath.Join(programs, b.Binary)
	}
	for i, settings := range raw.NFPMs {
		err = errors.Join(err, p.buildPackages(project.NFPMs[i], settings))
	}
	for _, a := range project.Archives {
		err = errors.Join(err, p.buildArchive(a))
	}
	return err
}

// packageVersion converts the output of "git describe" to a version that package managers sort
// correctly. They would treat the suffix for commits after a tag as a prerelease of that tag.
// Without a tag, git prints only the commit hash.
func packageVersion(described string, committed time.Time) string {
	if !strings.Contains(described, ".") {
		described = committed.Format("0.0.0+20060102150405.") + described
	}
	described = regexp.MustCompile(`-(\d+)-g`).ReplaceAllString(described, "+$1.g")
	return strings.Replace(described, "-dirty", ".dirty", 1) // rpm does not allow hyphens
}

func (p *packager) expand(text string) (string, error) {
	t, err := template.New("").Parse(text)
	if err != nil {
		return "", err
	}
	var b strings.Builder
	err = t.Execute(&b, p)
	return b.String(), err
}

// buildPackages passes the settings to nFPM, the library that GoReleaser uses. nFPM rejects unknown
// keys, so the few keys that only GoReleaser knows are translated first.
func (p *packager) buildPackages(cfg config.NFPM, settings map[string]any) error {
	settings["name"], settings["version"], settings["arch"] = cfg.PackageName, p.Version, p.Arch
	for _, name := range []string{"package_name", "ids", "formats"} {
		delete(settings, name)
	}
	contents, _ := settings["contents"].([]any)
	for _, id := range cfg.IDs {
		contents = append(contents, map[string]any{"src": p.programs[id], "dst": "/usr/bin/" + filepath.Base(p.programs[id])})
	}
	settings["contents"] = contents
	text, err := yaml.Marshal(settings)
	if err != nil {
		return err
	}
	filled, err := p.expand(string(text))
	if err != nil {
		return err
	}
	packages, err := nfpm.Parse(strings.NewReader(filled))
	if err != nil {
		return fmt.Errorf("nfpms: %w", err)
	}
	for _, format := range cfg.Formats {
		info, err := packages.Get(format)
		if err != nil {
			return err
		}
		packager, err := nfpm.Get(format)
		if err != nil {
			return err
		}
		if err := p.write(packager.ConventionalFileName(info), func(f *os.File) error { return packager.Package(info, f) }); err != nil {
			return err
		}
	}
	return nil
}

func (p *packager) buildArchive(cfg config.Archive) error {
	name, err := p.expand(cfg.NameTemplate)
	if err != nil {
		return err
	}
	return p.write(name+"."+cfg.Formats[0], func(f *os.File) error {
		a, err := archive.New(f, cfg.Formats[0], cfg)
		if err != nil {
			return err
		}
		dir := ""
		if cfg.WrapInDirectory == "true" {
			dir = name
		}
		add := func(from, to string) {
			err = errors.Join(err, a.Add(config.File{Source: from, Destination: filepath.Join(dir, to),
				Info: config.FileInfo{ParsedMTime: p.committed}}))
		}
		for _, id := range slices.Sorted(maps.Keys(p.programs)) {
			add(p.programs[id], filepath.Base(p.programs[id]))
		}
		for _, files := range cfg.Files {
			paths, globErr := fileglob.Glob(files.Source)
			err = errors.Join(err, globErr)
			for _, path := range paths {
				add(path, path)
			}
		}
		return errors.Join(err, a.Close())
	})
}

func (p *packager) write(name string, content func(*os.File) error) error {
	path := filepath.Join(p.out, name)
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	if err := errors.Join(content(f), f.Close()); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	fmt.Println(path)
	return nil
}
