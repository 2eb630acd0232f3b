package catalog

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

//go:generate go test -count=1 -run IsCurrent$ -generate .

const referenceDir = "../../../deploy/docs/reference/"

func TestMetricsPageIsCurrent(t *testing.T) {
	golden.GeneratedSection(t, referenceDir+"metrics.md", "metrics", Metrics())
}

func TestKPIKeyTableIsCurrent(t *testing.T) {
	golden.GeneratedSection(t, referenceDir+"kpis.md", "keys", KPIKeys())
}

func TestEveryKPIIsDescribedAndDocumented(t *testing.T) {
	page := testutil.ReadText(t, referenceDir+"kpis.md")
	definitions, _, _ := strings.Cut(page, "<!-- keys:begin -->")
	for _, m := range collectors.Catalog() {
		for _, k := range slices.Concat(m.KPIs, m.Headlines) {
			require.Regexp(t, `^[A-Z].+ .+\.$`, k.Description, "%s needs a description", k.Name)
			require.True(t, strings.Contains(definitions, "**"+k.Name+"**"), "kpis.md must define **%s**", k.Name)
		}
	}
}
