package rules

import "github.com/bot-exporter/bot-exporter/collectors"

// hasCause reports whether the exporter searches for the causes of the alert's incidents.
func (i incidentAlert) hasCause() bool {
	return i.canWorsen() && i.baseline.FindsCause
}

// likelyCause returns a template for a sentence on the cause that the exporter has found. It must follow [declareSubject].
// If replicas or partitions disagree, the last cause in alphabetical order wins, so any named cause wins over an empty label.
func (i incidentAlert) likelyCause(b *builder) string {
	if !i.hasCause() {
		return ""
	}
	return withQuery(printfScope(b.scope).Of(collectors.IncidentCause).Each()) +
		`{{ $cause := "" }}{{ range sortByLabel "cause" . }}{{ $cause = label "cause" . }}{{ end }}` +
		"{{ with $cause }} Likely cause: {{ . }}.{{ else }} No single cause stands out so far.{{ end }}{{ end }}"
}
