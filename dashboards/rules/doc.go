// Package rules generates recording rules and alerts from the metric definitions. It produces
// Prometheus rule files, a PrometheusRule for the Prometheus Operator, and Grafana-managed alerts.
//
// Start from [Defaults], and write the files that [Generate] returns:
//
//	files, err := rules.Generate(cfg) // slash-separated path below deploy -> content
//
// [Config] is part of the dashboards' configuration. Decoding YAML into the defaults keeps every
// setting that the document omits. All thresholds are defined in Config and nowhere else, so that
// dashboards can draw them; see [Settings] and [Limits]. Generated files are never edited by hand.
//
// # Layout
//
// The prefix of a file's name says which part it belongs to:
//
//   - config: the settings, with their decoding, validation and warnings.
//   - alert: the alerts. Start with alert_kpis.go. The alert_form files build the common forms, such
//     as a high ratio or a slow quantile, from a KPI and some texts.
//   - annotation: the templates for the texts and links of notifications.
//   - record: the recording rules.
//   - output: the formats for Prometheus, the Prometheus Operator and Grafana, and the generated documentation.
//   - deploy: tests of the handwritten files that depend on the rules, such as the runbooks.
//
// The directory scenarios tests every rule with a problem that makes it fire, and benchmark measures
// delays and false alarms.
//
// # Alerts
//
// Each alert is declared by an alertSpec, which holds the key of its settings, their defaults, and
// a function that builds its rules.
//
// An alert has the same expression in Prometheus, in Grafana and in backtests. The exporter detects
// and remembers incidents (see package baseline), so no alert needs a recording rule. The rules
// that read its gauges are in alert_form_learned.go, and their fixed thresholds in alert_form_rate.go.
//
// The package contains no metric names as strings, does no I/O and knows nothing about the layout
// of dashboards. By convention, the UID of an alert's dashboard is "bot-" followed by the alert's
// module label.
package rules
