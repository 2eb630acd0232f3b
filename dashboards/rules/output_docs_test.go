package rules

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"testing"
	"text/template"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

//go:generate go test -count=1 -run ^TestAlertReferenceIsCurrent$ -generate .

func TestAlertReferenceIsCurrent(t *testing.T) {
	golden.Generated(t, deploy+"/docs/reference/alerts.md", alertReference(t))
}

// alertSection documents all rules that have the same alert name.
type alertSection struct {
	Name  string
	Rules []*Alert
}

// Anchor returns the fragment of links to the alert.
func (s alertSection) Anchor() string { return strings.ToLower(s.Name) }

// alertReference renders the reference page for the default alerts and recorded series.
func alertReference(t *testing.T) string {
	t.Helper()
	cfg := Defaults().withExampleBudget()
	_, alerts, err := Rules(cfg)
	require.NoError(t, err)
	page, err := template.ParseFiles("testdata/alerts.tmpl")
	require.NoError(t, err)
	var text strings.Builder
	require.NoError(t, page.Execute(&text, map[string]any{
		"KeepFiring": cfg.KeepFiring.amount(), "Confidence": formatPercent(cfg.Confidence),
		"Alerts": alertSections(alerts),
	}))
	return text.String()
}

// alertSections groups rules by alert name, and sorts the sections by name.
func alertSections(alerts []*Alert) (sections []*alertSection) {
	byName := map[string]*alertSection{}
	for _, a := range alerts {
		if byName[a.Name] == nil {
			byName[a.Name] = &alertSection{Name: a.Name}
			sections = append(sections, byName[a.Name])
		}
		byName[a.Name].Rules = append(byName[a.Name].Rules, a)
	}
	slices.SortFunc(sections, func(a, b *alertSection) int { return cmp.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name)) })
	return sections
}

func TestEveryRecordedSeriesIsDescribed(t *testing.T) {
	files, err := allFiles()
	require.NoError(t, err)
	commented := map[string]bool{}
	ruleWithComment := regexp.MustCompile(`# .+\n +- record: \w+:(\w+):`)
	for _, match := range ruleWithComment.FindAllSubmatch(files[OptionalFile], -1) {
		commented[string(match[1])] = true
	}
	manual := alertReference(t) + testutil.ReadText(t, deploy+"/docs/how-to/llm-costs.md")
	for _, r := range buildRecords(Defaults().withExampleBudget()) {
		if strings.HasSuffix(r.Name, ":new") || strings.Contains(manual, "| `"+r.Name+"` |") {
			continue
		}
		require.True(t, commented[strings.Split(r.Name, ":")[1]], "describe %s in record_descriptions.yml", r.Name)
	}
}
