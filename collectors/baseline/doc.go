// Package baseline learns the usual value of a KPI for each hour of the week, and detects the incidents
// in which the KPI departs from it.
//
// A [Profile] forecasts the usual value from up to four weeks of hourly totals. It leaves out outlying
// days by their distance from the median, and estimates the overdispersion within a day and the
// variance between days. It also leaves out a pilot before a launch, and doubts its first week. See pilot.go,
// first_week.go and bad_start.go. The quiet hours after a weekly closing time are pooled in closing_time.go, and
// trickle.go excuses those that are too quiet to learn.
//
// A [Monitor] compares the observations of each minute with that forecast:
//
//   - CUSUM tests with three reference values propose when a change began, and a generalized likelihood
//     ratio test decides whether it is an incident. See shift.go.
//   - A second CUSUM test, in the opposite direction, ends the incident. See recovery.go, and shared_recovery.go and
//     quiet_hours.go for the evidence of other channels and earlier days.
//   - While an incident is open, the same two tests compare the KPI with the incident's own level. See worsening.go.
//   - A Poisson CUSUM test finds a rate or a volume that has fallen to almost zero. See collapse.go and volume.go.
//
// [Subject.Recent] estimates the current level of a KPI by Lepski's method.
//
// Like the rest of package collectors, this package reads no clock, so the same observations always give
// the same result.
package baseline
