// Package report renders KPIs as a text table, CSV, JSON or an HTML page, for readers who do not use Grafana.
//
// Make builds a report in these steps. The prefix of a file names its step.
//
//  1. period: a Period is split into days, weeks or months, and each span is paired with a span of the previous period.
//  2. source: a Source computes the KPIs for each span, by reading the exporter's history or by replaying events. Package promsource
//     queries Prometheus instead.
//  3. rows and tables: the values are arranged in a Sheet, and in the breakdowns that the modules declare.
//  4. unknown and warnings: values that the input cannot support are left out, and every format gets the same warnings.
//  5. change and summary: the significant changes and a one-page summary by bot are added.
//  6. format and page: the report is written as text, CSV or JSON, or converted to the input of package htmlpage.
//
// To learn how changes are found, begin with change_findings.go.
//
//   - change_timeline.go chooses the time spans, and change_series.go holds each KPI's values in them.
//   - change_usual.go finds the usual value, and change_incidents.go finds the days or hours that were worse.
//   - change_statistics.go has the statistical models, and change_late_escalations.go allows for chats that close late.
//   - change_location.go finds the topic, tool or other part that accounts for a change.
//
// KPI definitions come from the catalog in package collectors. All sources must give the same report for the same events, and a
// period with incomplete data must never be compared with a complete period.
package report
