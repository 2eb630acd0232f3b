package rules

import (
	"fmt"
	"slices"
	"strings"

	"github.com/prometheus/common/model"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// InstallationLabels returns the target labels that alerts keep. The last one is always job.
func (c Config) InstallationLabels() []metric.Label { return append(c.labelsBesideJob(), promql.Job) }

func (c Config) labelsBesideJob() (list []metric.Label) {
	for i, name := range c.Installation {
		isRepeated := slices.Contains(c.Installation[:i], name)
		if name != promql.Job.Name && !isRepeated && !slices.Contains(c.ReplicaLabels(), name) {
			list = append(list, metric.Label{Name: name})
		}
	}
	return list
}

// validateInstallation rejects the labels that cannot identify an installation.
func (c Config) validateInstallation() error {
	ofRules := append(alertSeries.LabelNames(), collectors.BaselineKPI.Name, BudgetName.Name, "module", "override", "state", "value")
	for i, name := range c.Installation {
		isTaken := name != promql.Job.Name && separatesKPIs(name) || slices.Contains(ofRules, name)
		isValid := model.LegacyValidation.IsValidLabelName(name) && name != model.MetricNameLabel
		if isTaken || !isValid {
			return fmt.Errorf("installation_labels[%d] is %q; expected a target label that the metrics and alerts do not use, such as env", i, name)
		}
	}
	return nil
}

// perInstallation returns the labels that identify an installation, followed by the given labels.
func (b *builder) perInstallation(more ...metric.Label) []metric.Label {
	return slices.Concat(b.scope.Installation, more)
}

// perBot returns the labels that identify one channel of a bot, followed by the given labels.
func (b *builder) perBot(more ...metric.Label) []metric.Label {
	return append(b.perInstallation(metric.Bot, metric.Channel), more...)
}

// installationText returns a template that names an alert's installation. Otherwise, the notifications from staging
// and production would have the same text.
func (c Config) installationText() (text string) {
	for _, l := range c.labelsBesideJob() {
		title := strings.ToUpper(l.Name[:1]) + l.Name[1:]
		text += fmt.Sprintf(`{{ with index $labels %q }} %s: {{ . }}.{{ end }}`, l.Name, title)
	}
	return text
}
