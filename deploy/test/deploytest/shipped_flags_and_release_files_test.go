package deploytest

import (
	"bytes"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	texttemplate "text/template"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"
)

// walk calls f for each file under deploy that has one of the suffixes. It skips the chart's
// templates, which are not plain YAML.
func walk(t *testing.T, f func(path string), suffixes ...string) {
	t.Helper()
	require.NoError(t, filepath.WalkDir(deploy, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || strings.Contains(path, "/templates/") {
			return err
		}
		for _, s := range suffixes {
			if strings.HasSuffix(path, s) {
				f(path)
			}
		}
		return nil
	}))
}

// Every flag in a bot-exporter command in the docs and comments must exist, including flags on
// continuation lines.
func TestDocumentedFlagsExist(t *testing.T) {
	u := help(t)
	invocation := regexp.MustCompile("(?:^|[\\s`/#])bot-exporter(?: [a-z]+)*(?: .*)? --")
	others := regexp.MustCompile(`\b(helm|kubectl|docker|cosign|nats|nats-server) [a-z-]`)
	builtIn := []string{"help", "help-long", "help-man", "version", "completion-script-bash", "completion-script-zsh"}
	seen := 0
	walk(t, func(path string) {
		if strings.Contains(path, "/deploytest/") || strings.Contains(path, "/dashboards/") || strings.Contains(path, "/files/") {
			return
		}
		continued := false
		for i, line := range strings.Split(read(t, path), "\n") {
			if continued || invocation.MatchString(line) && !others.MatchString(line) {
				text := line
				if at := strings.Index(line, "bot-exporter"); at >= 0 && !continued {
					text = line[at:]
				}
				text, _, _ = strings.Cut(text, " | ")
				for _, m := range flagName.FindAllStringSubmatch(text, -1) {
					seen++
					assert.True(t, u.flags[""][m[2]] || slices.Contains(builtIn, m[2]), "%s:%d: no flag --%s", path, i+1, m[2])
				}
				continued = strings.HasSuffix(strings.TrimSpace(line), `\`)
			} else {
				continued = false
			}
		}
	}, ".md", ".conf", ".yaml", ".yml", ".env", ".service", "Dockerfile")
	assert.Greater(t, seen, 5)
}

// Every BOT_EXPORTER_ variable in the units, images and manifests must correspond to a flag.
func TestShippedEnvironmentVariablesExist(t *testing.T) {
	u := help(t)
	name := regexp.MustCompile(`BOT_EXPORTER_[A-Z0-9_]+`)
	const imageVariable = "BOT_EXPORTER_IN_IMAGE" // changes a default; see TestContainersReachTheExporterAndNATSWithoutASetting
	seen := 0
	walk(t, func(path string) {
		for _, v := range name.FindAllString(read(t, path), -1) {
			seen++
			assert.True(t, u.env[v] || v == imageVariable, "%s: no setting %s", path, v)
		}
	}, ".env", ".service", "Dockerfile", "compose.yaml", "compose.mapping.yaml", "statefulset.yaml", "receiver.yaml", "chart.txt")
	assert.Greater(t, seen, 5)
}

func TestReleaseIncludesAllShippedFiles(t *testing.T) {
	var release struct {
		NFPMs []struct {
			IDs      []string
			Contents []struct {
				Src string
			}
		} `yaml:"nfpms"`
		Builds []struct {
			ID, Main string
		}
		Archives []struct {
			Files []struct{ Src string }
		}
		Images []struct {
			Dockerfile string
			Extra      []string `yaml:"extra_files"`
			Tags       []string
		} `yaml:"dockers_v2"`
	}
	decode(t, filepath.Join(root, ".goreleaser.yaml"), &release)
	var paths []string
	for _, p := range release.NFPMs {
		for _, c := range p.Contents {
			paths = append(paths, c.Src)
		}
	}
	for _, a := range release.Archives {
		for _, f := range a.Files {
			paths = append(paths, strings.TrimSuffix(f.Src, "/**/*"))
		}
	}
	for _, b := range release.Builds {
		assert.Contains(t, release.NFPMs[0].IDs, b.ID, "packages have every program")
		paths = append(paths, b.Main)
	}
	for _, i := range release.Images {
		tags := func(prerelease string) string {
			var b strings.Builder
			at := map[string]string{"Version": "1.2.3" + prerelease, "Major": "1", "Minor": "2", "Prerelease": prerelease}
			require.NoError(t, texttemplate.Must(texttemplate.New("").Parse(strings.Join(i.Tags, " "))).Execute(&b, at))
			return b.String()
		}
		assert.Equal(t, []string{"1.2.3", "1.2", "latest"}, strings.Fields(tags("")))
		assert.Equal(t, []string{"1.2.3-rc.1"}, strings.Fields(tags("-rc.1")), "a candidate reaches who follows a tag")
		paths = append(append(paths, i.Dockerfile), i.Extra...)
		for _, m := range regexp.MustCompile(`(?m)^COPY ([^$-].*) \S+$`).FindAllStringSubmatch(read(t, filepath.Join(root, i.Dockerfile)), -1) {
			assert.Subset(t, i.Extra, strings.Fields(m[1]), "the context lacks it")
		}
	}
	require.Subset(t, paths, []string{"LICENSE", "deploy/THIRD_PARTY_LICENSES.txt"})
	var released []string
	for _, path := range paths {
		for _, one := range expandBraces(path) {
			found, err := filepath.Glob(filepath.Join(root, one))
			assert.NoError(t, err)
			assert.NotEmpty(t, found, one)
			released = append(released, found...)
		}
	}
	for _, path := range strings.Fields(succeeds(t, root, "git", "ls-files", "deploy")) {
		path = filepath.Join(root, path)
		in := slices.ContainsFunc(released, func(r string) bool { return path == r || strings.HasPrefix(path, r+"/") })
		assert.True(t, in || forDevelopers.MatchString(strings.TrimPrefix(path, filepath.Clean(root)+"/")), "%s is in no release", path)
	}
}

// expandBraces expands a glob pattern that contains {a,b} alternatives.
func expandBraces(pattern string) (list []string) {
	before, rest, braces := strings.Cut(pattern, "{")
	if !braces {
		return []string{pattern}
	}
	inner, after, _ := strings.Cut(rest, "}")
	for one := range strings.SplitSeq(inner, ",") {
		list = append(list, before+one+after)
	}
	return list
}

// decode reads the first document of a YAML file.
func decode(t *testing.T, path string, to any) {
	t.Helper()
	require.NoError(t, yaml.NewDecoder(bytes.NewReader([]byte(read(t, path)))).Decode(to), path)
}

// GitHub Actions must be pinned by commit and images by version, and Dependabot must cover them.
func TestActionsAndImagesArePinned(t *testing.T) {
	workflows, err := filepath.Glob(filepath.Join(root, ".github/workflows/*"))
	require.NoError(t, err)
	uses := 0
	for _, path := range workflows {
		for _, m := range regexp.MustCompile(`uses: +(.*)`).FindAllStringSubmatch(read(t, path), -1) {
			uses++
			assert.Regexp(t, `^[\w./-]+@[0-9a-f]{40} # v\d+\.\d+\.\d+$`, m[1], path)
		}
	}
	assert.Greater(t, uses, 4)
	for _, path := range []string{"docker/Dockerfile", "docker/release.Dockerfile"} {
		for _, m := range regexp.MustCompile(`(?m)^(?:FROM (?:--platform=\S+ )?|ARG BASE=)(\S+)`).FindAllStringSubmatch(read(t, filepath.Join(deploy, path)), -1) {
			if m[1] == "${BASE}" {
				continue // the default value is checked on its ARG line
			}
			assert.Regexp(t, `^[\w./-]+:(\d+\.\d+[\w.-]*|nonroot)(@sha256:[0-9a-f]{64})?$`, m[1], path)
		}
	}
	// Releases must use the same GoReleaser version that validates the configuration.
	m := regexp.MustCompile(`goreleaser/v2 (v\S+)`).FindStringSubmatch(read(t, filepath.Join(root, ".tools/goreleaser/go.mod")))
	require.NotNil(t, m)
	assert.Contains(t, read(t, filepath.Join(root, ".github/workflows/ci.yml")), "version: "+m[1]+"\n")

	var bot struct {
		Updates []struct {
			Ecosystem   string `yaml:"package-ecosystem"`
			Directory   string
			Directories []string
		}
	}
	decode(t, filepath.Join(root, ".github/dependabot.yml"), &bot)
	known := map[string][]string{}
	for _, u := range bot.Updates {
		known[u.Ecosystem] = append(u.Directories, u.Directory)
	}
	assert.Contains(t, known["github-actions"], "/")
	assert.Subset(t, known["gomod"], []string{"/", "/.tools/*"})
	assert.Contains(t, known["docker"], "/deploy/docker")
	assert.Contains(t, known["docker-compose"], "/deploy")
}
