package report

import "math"

// addSimilarDays adds the same hours of other ordinary days to the usual value of a single day, because one earlier day often has
// too few cases. It leaves out the days that can differ for harmless reasons, and traffic, which always depends on the weekday.
func (t *timeline) addSimilarDays(s *kpiSeries) {
	var others observation
	spans := s.usualSpans
	for _, i := range t.sameHours {
		isSameKind := s.weekend.Contains(t.spans[i].From) == s.weekend.Contains(t.previous.From)
		differsFromWeekday := math.Abs(s.withMinSwing().rise(s.spans[i], s.before)) >= clearlyWorse
		if isSameKind && !differsFromWeekday && !s.hasOutlierIn(t.spans[i]) {
			others = others.plus(s.spans[i])
			spans = append(spans, t.spans[i])
		}
	}
	_, varianceOfTwoDays := levelShift(s.scale, s.before, s.now.scaledTo(s.before.cases))
	isWeekdayMorePrecise := varianceOfTwoDays/2+s.swing*s.swing < rhythmSwing*rhythmSwing
	if s.isTraffic() || others.cases == 0 || isWeekdayMorePrecise {
		return
	}
	s.usual = s.usual.plus(others)
	s.usualSpans = spans
	s.hasOtherDays = true
}
