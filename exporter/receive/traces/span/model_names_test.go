package span

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

func TestModelNamesLoseTheirPrefixAndVersion(t *testing.T) {
	date := regexp.MustCompile(`[-@](\d{8}|\d{4}-\d{2}-\d{2})$`)
	decoration := regexp.MustCompile(`^.*/|[-@:](\d{8}|\d{4}-\d{2}-\d{2}|latest|\d{3})$`)
	names := rapid.StringMatching(`(GPT|/|-|@|:|#|01|2026){0,4}[-@:/]?(2026-01-01|20260101|2026-0x-01|Latest|001|###)?`)
	rapid.Check(t, func(t *rapid.T) {
		for _, name := range rapid.SliceOfN(names, 20, 20).Draw(t, "names") {
			require.Equal(t, date.ReplaceAllString(name, ""), withoutDate(name))
			require.Equal(t, decoration.ReplaceAllString(strings.ToLower(name), ""), ModelOnly(name))
		}
	})
}
