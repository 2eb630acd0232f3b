package prices

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestBadPriceSkipsOnlyItsModel(t *testing.T) {
	for name, c := range map[string]struct{ fields, warning string }{
		"implausible":  {`"input_cost_per_token": 0.0032, "output_cost_per_token": 0.00971`, "output_cost_per_token is 0.00971, which is 9710 USD per million"},
		"at the limit": {`"input_cost_per_token": 0.005`, "input_cost_per_token is 0.005"},
		"long context": {`"input_cost_per_token": 1e-6, "input_cost_per_token_above_200k_tokens": 2`, "input_cost_per_token is 2"},
		"tier":         {`"tiered_pricing": [{"range": [0, 10], "input_cost_per_token": 2}]`, "input_cost_per_token is 2"},
		"negative":     {`"input_cost_per_token": -1`, "input_cost_per_token is -1"},
		"text":         {`"input_cost_per_token": "n/a"`, `input_cost_per_token is "n/a"`},
	} {
		t.Run(name, func(t *testing.T) {
			list, err := Read(strings.NewReader(`{"azure_ai/jais": {` + c.fields + `}, "good": {"input_cost_per_token": 0.0049}}`))
			require.NoError(t, err)
			require.NotNil(t, list.Find("", "good"))
			require.Nil(t, list.Find("azure.ai.inference", "jais"))
			require.Len(t, list.Warnings(), 1)
			require.Contains(t, list.Warnings()[0], "skipped 1 of 2 models")
			require.Contains(t, list.Warnings()[0], "For azure_ai/jais, "+c.warning)
		})
	}
}

func TestSkippedModelDoesNotGetThePriceOfAnother(t *testing.T) {
	list, err := Read(strings.NewReader(`{
		"m": {"input_cost_per_token": 1e-6},
		"acme/m": {"input_cost_per_token": 1}, "us.m": {"input_cost_per_token": 1}, "m-2026": {"input_cost_per_token": 1}
	}`))
	require.NoError(t, err)
	require.Nil(t, list.Find("acme", "m"), "the entry without the provider")
	require.Nil(t, list.Find("", "acme/m"), "the name without its prefix")
	require.Nil(t, list.Find("", "us.m"), "the name without its region")
	require.Nil(t, list.Find("", "m-2026", "m"), "the requested model")
	require.NotNil(t, list.Find("", "unlisted", "m"))
	require.NotNil(t, list.Find("other", "", "m"))
}

func TestListOfOnlyImplausiblePricesLoadsWithABoundedWarning(t *testing.T) {
	var text strings.Builder
	for i := range 1000 {
		_, _ = fmt.Fprintf(&text, `"%03d%s": {"input_cost_per_token": 2.5%s},`, i, strings.Repeat("m", 1000), strings.Repeat("0", 1000))
	}
	list, err := Read(strings.NewReader("{" + text.String() + "}"))
	require.NoError(t, err)
	require.Contains(t, list.Warnings()[0], "and 980 more")
	require.Less(t, len(list.Warnings()[0]), 2500)
}

func TestSkippedModelsAreLoggedOncePerChange(t *testing.T) {
	path := filepath.Join(t.TempDir(), "prices.json")
	require.NoError(t, os.WriteFile(path, []byte(`{"a": {"input_cost_per_token": 2.5}, "b": {"input_cost_per_token": 1e-6}}`), 0o600))
	var log strings.Builder
	f, err := Open(path, slog.New(slog.NewTextHandler(&log, nil)))
	require.NoError(t, err)
	require.NotNil(t, f.List().Find("", "b"))
	require.Equal(t, 1, strings.Count(log.String(), "level=WARN"), log.String())

	require.NoError(t, os.WriteFile(path, []byte(`{"a": {"input_cost_per_token": 2.5e-6}, "b": {"input_cost_per_token": 1}}`+"\n\n"), 0o600))
	require.NotNil(t, f.List().Find("", "a"))
	require.Nil(t, f.List().Find("", "b"))
	require.Equal(t, 2, strings.Count(log.String(), "level=WARN"), log.String())
}
