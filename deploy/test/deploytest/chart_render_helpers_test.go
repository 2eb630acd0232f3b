package deploytest

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"text/template"

	"github.com/Masterminds/sprig/v3"
	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"
)

// rendered renders the chart with the given values. It uses Helm if HELM is set. Otherwise, it uses
// the template libraries that Helm is built on, so that the fast tests cover the chart too.
func rendered(t *testing.T, values string) (string, error) {
	t.Helper()
	if os.Getenv("HELM") != "" {
		text, err := helm(t, chart, values).CombinedOutput()
		return string(text), err
	}
	var all, given manifest
	require.NoError(t, yaml.Unmarshal([]byte(read(t, chart+"/values.yaml")), &all))
	require.NoError(t, yaml.Unmarshal([]byte(values), &given))
	overlay(all, given)
	schema, err := jsonschema.NewCompiler().Compile(chart + "/values.schema.json")
	require.NoError(t, err)
	if err := schema.Validate(all); err != nil {
		return "", err
	}
	var about manifest
	require.NoError(t, yaml.Unmarshal([]byte(read(t, chart+"/Chart.yaml")), &about))
	context := manifest{
		"Values": all, "Files": chartFiles{os.DirFS(chart)}, "Release": manifest{"Name": "release", "Namespace": "bots", "Service": "Helm"},
		"Chart": manifest{"Name": about["name"], "Version": about["version"], "AppVersion": about["appVersion"]},
	}
	templates := template.New("")
	run := func(name string, data any) (string, error) {
		var b strings.Builder
		err := templates.ExecuteTemplate(&b, name, data)
		return strings.ReplaceAll(b.String(), "<no value>", ""), err
	}
	functions := sprig.TxtFuncMap()
	maps.Copy(functions, template.FuncMap{
		"include": run,
		"toYaml": func(v any) (string, error) {
			b, err := yaml.Marshal(v)
			return strings.TrimSuffix(string(b), "\n"), err
		},
		"fromYaml":      func(text string) (v manifest, err error) { return v, yaml.Unmarshal([]byte(text), &v) },
		"fromYamlArray": func(text string) (v []any, err error) { return v, yaml.Unmarshal([]byte(text), &v) },
		"required": func(why string, v any) (any, error) {
			if v == nil || v == "" {
				return nil, fmt.Errorf("%s", why)
			}
			return v, nil
		},
	})
	templates.Funcs(functions)
	var names []string
	for _, pattern := range []string{"/templates/_*.tpl", "/templates/*.yaml", "/templates/*/*.yaml"} {
		found, err := filepath.Glob(chart + pattern)
		require.NoError(t, err)
		for _, path := range found {
			template.Must(templates.New(path).Parse(read(t, path)))
		}
		names = append(names, found...)
	}
	var out strings.Builder
	for _, name := range slices.DeleteFunc(names, func(n string) bool { return strings.HasSuffix(n, ".tpl") }) {
		text, err := run(name, context)
		if err != nil {
			return "", err
		}
		out.WriteString("---\n" + text + "\n")
	}
	return out.String(), nil
}

// overlay merges the second set of chart values into the first, as Helm does. A null value deletes
// the key.
func overlay(values, over manifest) {
	for key, v := range over {
		old, below := values[key].(manifest)
		if new, ok := v.(manifest); ok && below {
			overlay(old, new)
		} else if values[key] = v; v == nil {
			delete(values, key)
		}
	}
}

// chartFiles implements the .Files object of Helm templates.
type chartFiles struct{ fs.FS }

func (f chartFiles) Get(path string) string {
	b, _ := fs.ReadFile(f, path)
	return string(b)
}

func (f chartFiles) Glob(pattern string) map[string][]byte {
	found := map[string][]byte{}
	paths, _ := fs.Glob(f, pattern)
	for _, path := range paths {
		found[path] = []byte(f.Get(path))
	}
	return found
}
