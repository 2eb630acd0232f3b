// Package report renders KPIs as a text table, CSV, JSON or an HTML page, for readers who do not use Grafana.
//
// A report is built in four steps:
//
//  1. A Period is split into days, weeks or months, and each span is paired with a span of the previous period (period.go).
//  2. A Source computes the KPIs for each span, by reading the exporter's history (history_source.go), by querying Prometheus
//     (prometheus_source.go) or by replaying events (event_replay_source.go).
//  3. Make arranges the values in a Sheet (build_rows.go), which is rendered by csv.go, json.go, text_table.go or html.go.
//     A detailed report also has the breakdowns that the modules declare (tables.go). Every format has the same warnings (warnings.go).
//  4. The table and the HTML page start with a one-page summary by bot (summary_page.go, money_saved.go).
//
// The files with the prefix change_ find the significant changes for that summary. Begin with change_findings.go.
//
//   - change_timeline.go chooses the time spans, and change_series.go holds each KPI's values in them.
//   - change_usual.go finds the usual value, and change_incidents.go finds the days or hours that were worse.
//   - change_statistics.go has the statistical models, and change_late_escalations.go allows for chats that close late.
//   - change_location.go finds the topic, tool or other part that accounts for a change.
//
// KPI definitions come from the catalog in package collectors. All sources must give the same report for the same events, and a
// period with incomplete data must never be compared with a complete period.
package report
