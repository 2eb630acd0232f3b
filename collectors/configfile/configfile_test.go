package configfile

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"
)

func TestParseExplainsCommonMistakes(t *testing.T) {
	for text, wantErr := range map[string]string{
		"a: 1\nb: M\xfcnchen\n":    "line 2 is not valid UTF-8; save the file with UTF-8 encoding",
		"a: 1\n---\nb: 2\n":        "line 3 begins another YAML document; remove the --- separator or the extra document",
		"a: 1\n---\n- b\n":         "line 3 begins another YAML document",
		"a:\n  b: 1\n\tc: 2\n":     "line 3 begins with a tab; indent with spaces",
		"a: 1\nb:\u00a02\nc: 3\n":  "line 2 contains a non-breaking space (U+00A0); replace it with a regular space",
		"```yaml\na: 1\n```\n":     "line 1 is a Markdown code fence; remove it",
		"a: [1\n":                  "yaml: ",
		"a: 1\nb: {below: 0,6}\n":  "line 2: invalid number 0,6: YAML treats the comma as a separator; use a decimal point and no thousands separators",
		"b: {c: {limit: 10,000}}":  "line 1: invalid number 10,000",
		"b: [{c: 1}, {min: -1,5}]": "line 1: invalid number -1,5",
	} {
		t.Run(text, func(t *testing.T) {
			_, err := Parse([]byte(text))
			require.ErrorContains(t, err, wantErr)
		})
	}
	for text, items := range map[string]int{
		"":                                    0,
		"# only a comment\n":                  0,
		"a: 1\n---\n# nothing more\n":         2,
		"---\na: 1\n":                         2,
		"a: {b: 1, c: 2}\n":                   2,
		"a: {b: c, 6}\n":                      2,
		"a: {b: 1, c}\n":                      2,
		"a: {b: 1, 6: 2}\n":                   2,
		"a: {b: 1, 6: ~}\n":                   2,
		"a: 1\n6:\n":                          4,
		"\xff\xfea\x00:\x00 \x001\x00\n\x00":  2,
		"\xfe\xff\x00a\x00:\x00 \x001\x00\n":  2,
		"a: \"tab\\t\" # and a real one:\t\n": 2,
	} {
		t.Run(text, func(t *testing.T) {
			n, err := Parse([]byte(text))
			require.NoError(t, err)
			got := 0
			if len(n.Content) > 0 {
				got = len(n.Content[0].Content)
			}
			require.Equal(t, items, got)
		})
	}
}

func TestNameRejectsAmbiguousUnquotedValues(t *testing.T) {
	for text, want := range map[string]string{
		`shop`: "shop", `" shop "`: "shop", `"a, b"`: "a, b", `'“shop”'`: "“shop”", `12`: "12", `“shop`: "“shop", `the “shop”`: "the “shop”",
		`a, b`: "", `“shop”`: "", `«shop»`: "", `‘shop’`: "", `""`: "", `[shop]`: "", `{shop: 1}`: "",
	} {
		t.Run(text, func(t *testing.T) {
			var file yaml.Node
			require.NoError(t, yaml.Unmarshal([]byte(text), &file))
			name, ok := Name(file.Content[0])
			require.Equal(t, want != "", ok)
			if ok {
				require.Equal(t, want, name)
			}
		})
	}
}

func TestZoneIgnoresLetterCase(t *testing.T) {
	unknown := errors.New("unknown")
	load := func(name string) (*time.Location, error) {
		switch name {
		case "UTC", "Europe/Rome", "Europe/Zurich", "America/New_York", "Etc/GMT+1":
			return time.FixedZone(name, 0), nil
		}
		return nil, unknown
	}
	for name, want := range map[string]string{
		"Europe/Rome": "Europe/Rome", " europe/ROME ": "Europe/Rome", "america/new_york": "America/New_York", "utc": "UTC", "Etc/GMT+1": "Etc/GMT+1",
		"europe/zurich": "Europe/Zurich",
	} {
		t.Run(name, func(t *testing.T) {
			zone, err := Zone(name, load)
			require.NoError(t, err)
			require.Equal(t, want, zone.String())
		})
	}
	_, err := Zone("Mars/Phobos", load)
	require.Equal(t, unknown, err)
}
