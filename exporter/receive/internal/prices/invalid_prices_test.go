package prices

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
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
			require.NotNil(t, find(list, "", "good"))
			require.Nil(t, find(list, "azure.ai.inference", "jais"))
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
	require.Nil(t, find(list, "acme", "m"), "the entry without the provider")
	require.Nil(t, find(list, "", "acme/m"), "the name without its prefix")
	require.Nil(t, find(list, "", "us.m"), "the name without its region")
	require.Nil(t, find(list, "", "m-2026", "m"), "the requested model")
	require.NotNil(t, find(list, "", "unlisted", "m"))
	require.NotNil(t, find(list, "other", "", "m"))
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
	path := testutil.TempFile(t, "prices.json", `{"a": {"input_cost_per_token": 2.5}, "b": {"input_cost_per_token": 1e-6}}`)
	var log strings.Builder
	f, err := Open(path, slog.New(slog.NewTextHandler(&log, nil)))
	require.NoError(t, err)
	require.NotNil(t, find(f.List(), "", "b"))
	require.Equal(t, 1, strings.Count(log.String(), "level=WARN"), log.String())

	require.NoError(t, os.WriteFile(path, []byte(`{"a": {"input_cost_per_token": 2.5e-6}, "b": {"input_cost_per_token": 1}}`+"\n\n"), 0o600))
	require.NotNil(t, find(f.List(), "", "a"))
	require.Nil(t, find(f.List(), "", "b"))
	require.Equal(t, 2, strings.Count(log.String(), "level=WARN"), log.String())
}

func TestSlipsNeverMakeTokensFree(t *testing.T) {
	const in, out = `"input_cost_per_token": 2.5e-6`, `"output_cost_per_token": 1e-5`
	model := func(fields ...string) string { return `"m": {` + strings.Join(fields, ", ") + `}` }
	for name, c := range map[string]struct {
		list, wantErr string
		want          float64
		warns         bool
	}{
		"plural": {list: model(in, `"output_cost_per_tokens": 1e-5`), warns: true,
			wantErr: "output_cost_per_tokens is not a known field; rename it to output_cost_per_token"},
		"both misspelled":     {list: model(`"inputCostPerToken": 1e-6`, `"output_cost_pre_token": 1e-6`), wantErr: "inputCostPerToken", warns: true},
		"optional price":      {list: model(in, out, `"cache_write_input_token_cost": 1e-5`), wantErr: "to cache_creation_input_token_cost", warns: true},
		"long context":        {list: model(in, out, `"input_costs_per_token_above_1k_tokens": 1e-5`), wantErr: "input_costs_per_token", warns: true},
		"null":                {list: model(`"input_cost_per_token": null`, out), wantErr: "input_cost_per_token is null", warns: true},
		"text":                {list: model(in, `"output_cost_per_token": "$10"`) + `, "n": {` + in + `}`, wantErr: `is "$10"`, warns: true},
		"no output price":     {list: model(in), wantErr: "output_cost_per_token is missing"},
		"no input price":      {list: model(`"output_cost_per_token": 0`), wantErr: "input_cost_per_token is missing"},
		"only free input":     {list: model(`"input_cost_per_token": 0`, `"completion_price": 1e-5`), wantErr: "output_cost_per_token is missing"},
		"currency":            {list: model(in, out, `"currency": "EUR"`), wantErr: "currency is EUR", warns: true},
		"currency of list":    {list: `"currency": "eur", ` + model(in, out), wantErr: "currency is EUR", warns: true},
		"number as entry":     {list: `"m": 1e-6, "n": {` + in + `}`, wantErr: ErrNotListed.Error()},
		"USD":                 {list: `"currency": "EUR", ` + model(in, out, `"currency": "usd"`), want: 3.5},
		"dollar sign":         {list: `"currency": "$", ` + model(in, out), want: 3.5},
		"comments":            {list: `"_comment": "ours", "notes": ["a"], "version": 2, "old": null, ` + model(in, out), want: 3.5},
		"slip and the fix":    {list: model(in, out, `"Output_cost_per_token": 1`, `"output_cost_per_tokens": 1`), want: 3.5},
		"slip is not used":    {list: model(in, out, `"input_cost_per_audio_tokens": 1e-5`), want: 3.5, warns: true},
		"free output":         {list: model(in, `"output_cost_per_token": 0`), want: 2.5},
		"free model":          {list: model(`"input_cost_per_token": 0`)},
		"embedding model":     {list: model(in, `"mode": "embedding"`), want: 2.5},
		"null for embeddings": {list: model(in, `"mode": "embedding"`, `"output_cost_per_token": null`), want: 2.5, warns: true},
		"other known price":   {list: model(in, out, `"input_cost_per_video_token": 1`, `"input_cost_per_token_flex": 1`), want: 3.5},
	} {
		t.Run(name, func(t *testing.T) {
			list, err := Read(strings.NewReader("{" + c.list + "}"))
			require.NoError(t, err)
			require.Equal(t, c.warns, list.Warnings() != nil, list.Warnings())
			var usd float64
			m, err := list.Find("", "m")
			if err == nil {
				usd, err = m.Cost(event.Tokens{Input: 1_000_000, CacheWrite: 10, Output: 100_000}, Audio{})
			}
			if c.wantErr != "" {
				require.ErrorContains(t, err, c.wantErr)
				return
			}
			require.NoError(t, err)
			require.InDelta(t, c.want, usd, 1e-9)
		})
	}
}

func TestWarningsCountAndNameTheAffectedModels(t *testing.T) {
	list, err := Read(strings.NewReader(`{
"a": {"input_cost_per_token": 0.005},
"b": {"input_cost_per_token": 1e-6, "Currency": "eur"},
"c": {"output_cost_per_token": 1e-6, "CURRENCY": "EUR"},
"d": {"tiered_pricing": [{"range": [0, 9], "input_cost_per_token": 1e-6}], "_currency": "EUR"},
"e": {"input_cost_per_token": 1e-6, "output_cost_per_token": null},
"f": {"input_cost_per_token": 1e-6, "output_price_per_tokens_above_9k_tokens": 1e-6},
"g": {"tiered_pricing": [{"range": [0, 9], "cache_write_input_token_costs": 1e-6}]},
"valid": {"input_cost_per_token": 0.0049, "currency": " usd ", "tiered_pricing": [{"range": []}]},
"without prices": {"currency": "EUR"}}`))
	require.NoError(t, err)
	require.Equal(t, []string{
		"skipped 4 of 8 models because a price is invalid or implausibly high: a, b, c, d. Calls to these models are counted without " +
			"a cost. If you use any of them, correct their prices. For a, input_cost_per_token is 0.005, which is 5000 USD per million " +
			"tokens; expected a price per token, so divide a price per million tokens by 1000000",
		"3 of 8 models have a price that is null or has a misspelled name: e, f, g. Calls that need such a price are counted without " +
			"a cost. For e, output_cost_per_token is null; set it to a price, or to 0 if the tokens are free",
	}, list.Warnings())
}

func TestTrailingCommaMayPrecedeAnyWhitespace(t *testing.T) {
	require.Equal(t, "[1  \t\r\n]", string(blankTrailingCommas([]byte("[1, \t\r\n]"))))
}

func TestCorruptArchiveIsReportedWithItsPathAndCause(t *testing.T) {
	path := testutil.TempFile(t, "prices.json.gz", "\x1f\x8b\x08\x00")
	_, err := Open(path, slog.New(slog.DiscardHandler))
	require.ErrorContains(t, err, "read price list "+path+": ")
	require.Error(t, errors.Unwrap(err))
}
