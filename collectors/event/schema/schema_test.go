package schema

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

const dir = "../../../deploy/events"

func TestGeneratedFilesAreCurrent(t *testing.T) {
	files := Files()
	if golden.Generating() {
		for _, pattern := range []string{"*.schema.json", "examples/*.json"} { // remove the files of deleted kinds
			old, err := filepath.Glob(filepath.Join(dir, pattern))
			require.NoError(t, err)
			for _, path := range old {
				require.NoError(t, os.Remove(path))
			}
		}
	}
	for path, content := range files {
		golden.Generated(t, filepath.Join(dir, path), string(content))
	}
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || filepath.Ext(path) == ".md" { // Markdown files may be hand-written
			return err
		}
		if name, err := filepath.Rel(dir, path); err != nil || files[filepath.ToSlash(name)] == nil {
			t.Errorf("%s is not generated any more", path)
		}
		return nil
	})
	require.NoError(t, err)
}

func compile(t *testing.T) map[event.Kind]*jsonschema.Schema {
	t.Helper()
	schemas := map[event.Kind]*jsonschema.Schema{}
	for _, k := range event.Kinds() {
		c := jsonschema.NewCompiler()
		c.DefaultDraft(jsonschema.Draft2020)
		c.AssertContent()
		doc, err := jsonschema.UnmarshalJSON(bytes.NewReader(Files()[k.String()+".schema.json"]))
		require.NoError(t, err)
		require.NoError(t, c.AddResource("schema.json", doc))
		schemas[k], err = c.Compile("schema.json")
		require.NoError(t, err) // also fails if the schema violates its metaschema
	}
	return schemas
}

func validate(t *testing.T, s *jsonschema.Schema, payload []byte) error {
	t.Helper()
	doc, err := jsonschema.UnmarshalJSON(bytes.NewReader(payload))
	require.NoError(t, err)
	return s.Validate(doc)
}

func TestExamplesMatchOnlyTheirOwnSchema(t *testing.T) {
	schemas := compile(t)
	for _, k := range testutil.Sample(4, event.Kinds()) {
		t.Run(k.String(), func(t *testing.T) {
			payload := Files()["examples/"+k.String()+".json"]
			assert.NoError(t, validate(t, schemas[k], payload))
			var e event.Event
			assert.NoError(t, event.NewDecoder(event.Config{}).Decode(nil, payload, &e))
			assert.Equal(t, k, e.Kind)
			for _, other := range event.Kinds() {
				if other != k {
					assert.Error(t, validate(t, schemas[other], payload), "the schema of %s accepts the example", other)
				}
			}
		})
	}
}

func TestAsyncAPIDescribesEachKind(t *testing.T) {
	type ref struct {
		Ref string `yaml:"$ref"`
	}
	var doc struct {
		AsyncAPI string `yaml:"asyncapi"`
		Channels map[string]struct {
			Address  string         `yaml:"address"`
			Messages map[string]ref `yaml:"messages"`
		} `yaml:"channels"`
		Components struct {
			Messages map[string]struct {
				Name     string `yaml:"name"`
				Payload  ref    `yaml:"payload"`
				Examples []struct {
					Payload map[string]any `yaml:"payload"`
				} `yaml:"examples"`
			} `yaml:"messages"`
		} `yaml:"components"`
	}
	require.NoError(t, yaml.Unmarshal(Files()["asyncapi.yaml"], &doc))
	channel := doc.Channels["events"]
	assert.Equal(t, "3.0.0", doc.AsyncAPI)
	assert.Equal(t, "bot.events.>", channel.Address)
	for _, k := range event.Kinds() {
		name := k.String()
		t.Run(name, func(t *testing.T) {
			m := doc.Components.Messages[name]
			assert.Equal(t, "#/components/messages/"+name, channel.Messages[name].Ref)
			assert.Equal(t, "bot."+name, m.Name)
			assert.Equal(t, "./"+name+".schema.json", m.Payload.Ref)
			require.Len(t, m.Examples, 1)
			assert.Equal(t, "bot."+name, m.Examples[0].Payload["type"])
		})
	}
}
