package rules

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// releasedWindows has the window labels that release 0.5.0 gave to the rules of each alert that now has a sensitivity.
var releasedWindows = map[string][]string{
	"BotHandoverRateHigh": {"1h", "1d", "last week"}, "BotFallbackRateHigh": {"1h"}, "BotChatsAbandoned": {"6h"},
	"BotSegmentUnhealthy": {"1h", "12h", "3d"}, "BotNegativeFeedbackHigh": {"1d"}, "BotCSATDropped": {""},
	"BotModelErrorsHigh": {"15m", "6h"}, "BotToolErrorsHigh": {"1h"}, "BotEvaluationScoreDropped": {""},
}

// forEachAdaptiveAlert runs a subtest for each alert that has a sensitivity.
func forEachAdaptiveAlert(t *testing.T, test func(t *testing.T, name string)) {
	t.Helper()
	for _, r := range alertSpecs() {
		if _, ok := r.defaults.(adaptiveSettings); ok {
			t.Run(r.key, func(t *testing.T) { test(t, r.key) })
		}
	}
}

// rulesNamed returns the rules that fire under an alert's name with the given configuration.
func rulesNamed(t *testing.T, name, config string) []*Alert {
	t.Helper()
	cfg, err := decodeConfig(config)
	require.NoError(t, err, config)
	b := newBuilder(cfg)
	for _, r := range alertSpecs() {
		if r.key == name || r.name == name { // building the other alerts would only slow the tests down
			b.add(r)
		}
	}
	require.Empty(t, b.errs, config)
	return b.alerts
}

func forAllBots(key, values string) string { return fmt.Sprintf("alerts: {%s: {%s}}\n", key, values) }

func forShop(key, values string) string {
	return fmt.Sprintf("overrides: [{bot: shop, alerts: {%s: {%s}}}]\n", key, values)
}

// excludesShop is the part of a general rule's query that leaves the bot "shop" to its override.
const excludesShop = `label_replace(vector(1), "bot", "shop"`

// rulesOfShop returns the rules that can fire for the bot "shop".
func rulesOfShop(alerts []*Alert) []*Alert {
	return slices.DeleteFunc(slices.Clone(alerts), func(a *Alert) bool { return strings.Contains(a.expr, excludesShop) })
}

// rulesOfOtherBots returns the rules that do not come from an override.
func rulesOfOtherBots(alerts []*Alert) []*Alert {
	return slices.DeleteFunc(slices.Clone(alerts), func(a *Alert) bool { return a.Labels["override"] != "" })
}

// windowsOf returns the window of each rule, followed by its baseline label if it has one.
func windowsOf(alerts []*Alert) (list []string) {
	for _, a := range alerts {
		list = append(list, strings.TrimSpace(a.Window+" "+a.Labels["baseline"]))
	}
	return list
}

func queriesOf(alerts []*Alert) (list []string) {
	for _, a := range alerts {
		list = append(list, a.expr)
	}
	return list
}

// tunings returns a change in YAML for each threshold, minimum count and window of an alert.
func tunings(key string) (list []string) {
	defaults := reflect.ValueOf(Defaults().Alerts[key])
	for _, f := range reflect.VisibleFields(defaults.Type()) {
		name := f.Tag.Get("yaml")
		switch value := defaults.FieldByIndex(f.Index).Interface().(type) {
		case float64:
			list = append(list, fmt.Sprintf("%s: %v", name, value*1.25))
		case []Duration:
			list = append(list, name+": [2h, 5h]")
		case Duration:
			if name != "for" {
				list = append(list, name+": 5h")
			}
		}
	}
	return list
}

// windowsAfter returns the windows that release 0.5.0 has for an alert after one of its tunings.
func windowsAfter(name, tuning string) []string {
	if !strings.HasPrefix(tuning, "windows:") {
		return releasedWindows[name]
	}
	if name == "BotHandoverRateHigh" {
		return []string{"2h", "5h", "last week"}
	}
	return []string{"2h", "5h"}
}

// A user who changed a threshold, a minimum count or a window chose it for the rules of release 0.5.0.
func TestTunedAlertsKeepTheirRules(t *testing.T) {
	forEachAdaptiveAlert(t, func(t *testing.T, name string) {
		untuned := rulesNamed(t, name, "{}")
		require.NotEmpty(t, tunings(name))
		for _, tuning := range tunings(name) {
			tuned := rulesNamed(t, name, forAllBots(name, tuning))
			require.Equal(t, windowsAfter(name, tuning), windowsOf(tuned), tuning)
			require.Equal(t, queriesOf(rulesNamed(t, name, forAllBots(name, tuning+", sensitivity: off"))), queriesOf(tuned), tuning)

			overridden := rulesNamed(t, name, forShop(name, tuning))
			require.Equal(t, windowsAfter(name, tuning), windowsOf(rulesOfShop(overridden)), "%s for one bot", tuning)
			require.Equal(t, windowsOf(untuned), windowsOf(rulesOfOtherBots(overridden)), "%s for another bot", tuning)

			inherited := rulesNamed(t, name, forAllBots(name, tuning)+forShop(name, "severity: info"))
			require.Equal(t, windowsAfter(name, tuning), windowsOf(rulesOfShop(inherited)), "%s inherited by an override", tuning)
		}
	})
}

// The rules on usual values replace BotHandoverRateAboveLastWeek, so they must respect its settings too.
func TestTunedComparisonWithLastWeekIsKept(t *testing.T) {
	const name, key = "BotHandoverRateHigh", "BotHandoverRateAboveLastWeek"
	untuned := windowsOf(rulesNamed(t, name, "{}"))
	require.NotContains(t, untuned, "last week")
	for _, tuning := range append(tunings(key), "severity: critical", "for: 2h") {
		require.Equal(t, releasedWindows[name], windowsOf(rulesNamed(t, name, forAllBots(key, tuning))), tuning)
		both := rulesNamed(t, name, fmt.Sprintf("alerts: {%s: {sensitivity: normal}, %s: {%s}}", name, key, tuning))
		require.Equal(t, []string{learned, fixed, "last week"}, windowsOf(both), tuning)
		overridden := rulesNamed(t, name, forShop(key, tuning))
		require.Equal(t, releasedWindows[name], windowsOf(rulesOfShop(overridden)), "%s for one bot", tuning)
		require.Equal(t, untuned, windowsOf(rulesOfOtherBots(overridden)), "%s for another bot", tuning)
	}
}

func TestSensitivityOffKeepsTheReleasedRules(t *testing.T) {
	forEachAdaptiveAlert(t, func(t *testing.T, name string) {
		off := rulesNamed(t, name, forAllBots(name, "sensitivity: off"))
		require.Equal(t, releasedWindows[name], windowsOf(off))
		require.NotEqual(t, queriesOf(rulesNamed(t, name, "{}")), queriesOf(off))
		require.Equal(t, releasedWindows[name], windowsOf(rulesOfShop(rulesNamed(t, name, forShop(name, "sensitivity: off")))))
	})
}

func TestSensitivityNormalOptsATunedAlertIn(t *testing.T) {
	forEachAdaptiveAlert(t, func(t *testing.T, name string) {
		const tuning = "min_count: 77"
		untuned := rulesNamed(t, name, "{}")
		require.Equal(t, queriesOf(untuned), queriesOf(rulesNamed(t, name, forAllBots(name, "sensitivity: normal"))))

		optedIn := rulesNamed(t, name, forAllBots(name, tuning+", sensitivity: normal"))
		want := windowsOf(untuned)
		if !slices.Contains(want, fixed) { // the setting configures the older comparison
			want = append(want, releasedWindows[name]...)
		}
		require.Equal(t, want, windowsOf(optedIn))
		require.NotEqual(t, queriesOf(rulesNamed(t, name, forAllBots(name, tuning))), queriesOf(optedIn))

		oneBot := rulesNamed(t, name, forAllBots(name, tuning)+forShop(name, "sensitivity: normal"))
		require.Equal(t, want, windowsOf(rulesOfShop(oneBot)))
		require.Equal(t, releasedWindows[name], windowsOf(rulesOfOtherBots(oneBot)))

		inherited := rulesNamed(t, name, forAllBots(name, "sensitivity: normal")+forShop(name, tuning))
		require.Equal(t, want, windowsOf(rulesOfShop(inherited)))
	})
}

func TestSensitivityLowChangesOnlyTheComparisonWithUsualValues(t *testing.T) {
	forEachAdaptiveAlert(t, func(t *testing.T, name string) {
		normal, low := rulesNamed(t, name, "{}"), rulesNamed(t, name, forAllBots(name, "sensitivity: low"))
		require.Equal(t, windowsOf(normal), windowsOf(low))
		for i, a := range normal {
			require.Equal(t, a.Labels["baseline"] == learned, a.expr != low[i].expr, a.uid())
		}
	})
}

func TestInvalidSensitivityIsAnError(t *testing.T) {
	forEachAdaptiveAlert(t, func(t *testing.T, name string) {
		for _, value := range []string{"high", "false", ""} {
			setting := fmt.Sprintf("sensitivity: %q", value)
			for where, config := range map[string]string{"": forAllBots(name, setting), "overrides[0].": forShop(name, setting)} {
				cfg, err := decodeConfig(config)
				require.NoError(t, err)
				_, _, err = Rules(cfg)
				require.EqualError(t, err, fmt.Sprintf("%salerts.%s.sensitivity: invalid value %q; expected auto, normal, low or off", where, name, value))
			}
		}
	})
}

func TestDisabledSilencesEveryRuleOfAnAlert(t *testing.T) {
	forEachAdaptiveAlert(t, func(t *testing.T, name string) {
		untuned := windowsOf(rulesNamed(t, name, "{}"))
		for _, values := range []string{"disabled: true", "disabled: true, sensitivity: low", "disabled: true, min_count: 77"} {
			require.Empty(t, rulesNamed(t, name, forAllBots(name, values)), values)
			require.Empty(t, rulesNamed(t, name, forAllBots(name, values)+forShop(name, "sensitivity: normal")), values)

			overridden := rulesNamed(t, name, forShop(name, values))
			require.Empty(t, rulesOfShop(overridden), "%s for one bot", values)
			require.Equal(t, untuned, windowsOf(overridden), "%s for another bot", values)
		}
		onlyShop := rulesNamed(t, name, forAllBots(name, "disabled: true")+forShop(name, "disabled: false"))
		require.Empty(t, rulesOfOtherBots(onlyShop))
		require.Equal(t, untuned, windowsOf(onlyShop))
	})
}

func TestDisabledAppliesToBothHandoverRateSettings(t *testing.T) {
	const name, key = "BotHandoverRateHigh", "BotHandoverRateAboveLastWeek"
	require.Empty(t, rulesNamed(t, name, "alerts: {"+name+": {disabled: true}, "+key+": {factor: 2}}"))
	require.Empty(t, rulesNamed(t, name, forAllBots(name, "disabled: true")+forShop(key, "factor: 2")))
	require.Empty(t, rulesOfShop(rulesNamed(t, name, forAllBots(key, "factor: 2")+forShop(name, "disabled: true"))))

	// A user who turned off the comparison with last week does not get it back in another form.
	fixed := []string{"1h", "1d"}
	require.Equal(t, fixed, windowsOf(rulesNamed(t, name, forAllBots(key, "disabled: true"))))
	require.Equal(t, fixed, windowsOf(rulesOfShop(rulesNamed(t, name, forShop(key, "disabled: true")))))
}

func TestSeverityAndPendingPeriodApplyToEveryRule(t *testing.T) {
	forEachAdaptiveAlert(t, func(t *testing.T, name string) {
		const values = "severity: critical, sensitivity: normal, for: 7m"
		untuned := windowsOf(rulesNamed(t, name, "{}"))
		for override, config := range map[string]string{"": forAllBots(name, values), "shop": forShop(name, values)} {
			alerts := rulesOfShop(rulesNamed(t, name, config))
			require.Equal(t, untuned, windowsOf(alerts), config)
			for _, a := range alerts {
				r := a.prometheusRule(Defaults())
				require.Equal(t, critical, r.Labels["severity"], a.uid())
				require.Equal(t, override, r.Labels["override"], a.uid())
				require.Equal(t, "7m", r.For, a.uid())
			}
		}
	})
}

// Tuning either handover setting switches the other's comparison off, but is no override of its thresholds.
func TestTuningOneHandoverSettingDoesNotHideALaterOverrideOfTheOther(t *testing.T) {
	overrides := [2]string{"BotHandoverRateAboveLastWeek: {factor: 7}", "BotHandoverRateHigh: {above: 0.6}"}
	thresholds := [2]string{"7 * ", "> 0.6"}
	for later, threshold := range thresholds {
		config := fmt.Sprintf("overrides: [{bot: shop, alerts: {%s}}, {channel: voice, alerts: {%s}}]", overrides[1-later], overrides[later])
		queries := queriesOf(rulesOfShop(rulesNamed(t, "BotHandoverRateHigh", config)))
		applies := slices.ContainsFunc(queries, func(query string) bool { return strings.Contains(query, threshold) })
		require.True(t, applies, "no rule for shop on voice has %q with %s", threshold, config)
	}
}
