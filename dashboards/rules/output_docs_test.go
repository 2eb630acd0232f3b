package rules

import (
	"cmp"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"text/template"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

//go:generate go test -count=1 -run ^TestAlertReferenceIsCurrent$ -generate .

func TestAlertReferenceIsCurrent(t *testing.T) {
	golden.Generated(t, deploy+"/docs/reference/alerts.md", alertReference(t))
}

// alertSection documents all rules that have the same alert name.
type alertSection struct {
	Name   string
	Groups []*ruleGroup
}

// ruleGroup documents the rules that share a settings key.
type ruleGroup struct {
	Meaning string
	Rules   []*Alert
}

// seriesRow documents the recorded series whose names differ only in their window.
type seriesRow struct{ Name, Windows, Subject string }

// alertReference renders the reference page for the default alerts and recorded series.
func alertReference(t *testing.T) string {
	t.Helper()
	cfg := Defaults().withExampleBudget()
	records, alerts, err := Rules(cfg)
	require.NoError(t, err)
	series, initial := seriesRows(t, records)
	page, err := template.ParseFiles("testdata/alerts.tmpl")
	require.NoError(t, err)
	var text strings.Builder
	require.NoError(t, page.Execute(&text, map[string]any{
		"KeepFiring": cfg.KeepFiring.amount(), "Confidence": formatPercent(cfg.Confidence),
		"Alerts": alertSections(alerts), "Series": series, "Initial": initial,
	}))
	return text.String()
}

// alertSections groups rules by alert name and settings key, and sorts the sections by name.
func alertSections(alerts []*Alert) (sections []*alertSection) {
	byName, byKey := map[string]*alertSection{}, map[string]*ruleGroup{}
	for _, a := range alerts {
		if byName[a.Name] == nil {
			byName[a.Name] = &alertSection{Name: a.Name}
			sections = append(sections, byName[a.Name])
		}
		if byKey[a.Key] == nil {
			byKey[a.Key] = &ruleGroup{Meaning: a.Meaning}
			byName[a.Name].Groups = append(byName[a.Name].Groups, byKey[a.Key])
		}
		byKey[a.Key].Rules = append(byKey[a.Key].Rules, a)
	}
	slices.SortFunc(sections, func(a, b *alertSection) int { return cmp.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name)) })
	return sections
}

// seriesRows returns the table of recorded series, and separately the names of the ":new" series.
func seriesRows(t *testing.T, records []Record) (rows []*seriesRow, initial []string) {
	t.Helper()
	const file = "testdata/recorded_descriptions.yml"
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	var subjects map[string]string
	require.NoError(t, yaml.Unmarshal(text, &subjects))
	windowSuffix, byName := regexp.MustCompile(`\d+[mhd]$`), map[string]*seriesRow{}
	for _, r := range records {
		if strings.HasSuffix(r.Name, ":new") {
			initial = append(initial, r.Name)
			continue
		}
		window := windowSuffix.FindString(r.Name)
		name := strings.TrimSuffix(r.Name, window)
		if row := byName[name]; row != nil {
			row.Windows += ", " + window
			continue
		}
		subject := subjects[strings.Split(name, ":")[1]]
		require.NotEmpty(t, subject, "describe %s in %s", r.Name, file)
		byName[name] = &seriesRow{name, cmp.Or(window, "none"), subject}
		rows = append(rows, byName[name])
	}
	return rows, initial
}
