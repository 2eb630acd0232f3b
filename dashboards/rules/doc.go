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
// # Alerts
//
// Each alert is declared by an alertSpec, which holds the key of its settings, their defaults, and
// a function that builds its rules. Common forms, such as a high ratio or a slow quantile, need
// only a KPI and some texts. The KPI alerts are in kpi_alerts.go, and the recording rules are in
// recording_rules.go.
//
// An alert has the same expression in Prometheus, in Grafana and in backtests. The exporter detects
// and remembers incidents (see package baseline), so no alert needs a recording rule. The rules
// that read its gauges are in learned_alerts.go, and their fixed thresholds in rate_alerts.go.
//
// The package contains no metric names as strings, does no I/O and knows nothing about the layout
// of dashboards. By convention, the UID of an alert's dashboard is "bot-" followed by the alert's
// module label.
package rules
