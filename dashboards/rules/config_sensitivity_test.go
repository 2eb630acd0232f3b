package rules

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// forEachAdaptiveAlert runs a subtest for each alert that has a sensitivity.
func forEachAdaptiveAlert(t *testing.T, test func(t *testing.T, name string)) {
	t.Helper()
	for _, r := range alertSpecs() {
		if sensitivityOf(r.defaults) != "" {
			t.Run(r.key, func(t *testing.T) { test(t, r.key) })
		}
	}
}

// forEachRateAlert runs a subtest for each alert that has both a sensitivity and a fixed threshold.
func forEachRateAlert(t *testing.T, test func(t *testing.T, name string, defaults Rate)) {
	t.Helper()
	for _, r := range alertSpecs() {
		if defaults, ok := r.defaults.(Rate); ok {
			t.Run(r.key, func(t *testing.T) { test(t, r.key, defaults) })
		}
	}
}

// withoutUsualValues returns the default settings with the sensitivity "off" wherever it is valid.
func withoutUsualValues() Config {
	cfg := Defaults()
	for key, s := range cfg.Alerts {
		if _, ok := s.(Rate); ok {
			cfg.Alerts.set(key, "Sensitivity", sensitivityOff)
		}
	}
	return cfg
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

func TestThresholdChangesOnlyTheFixedRule(t *testing.T) {
	defaults := rulesByKey(t, "{}")
	forEachRateAlert(t, func(t *testing.T, name string, _ Rate) {
		untuned := rulesNamed(t, name, "{}")
		require.Len(t, tunings(name), 3)
		for _, tuning := range tunings(name) {
			config := forAllBots(name, tuning)
			tuned := rulesNamed(t, name, config)
			require.Equal(t, []string{learned, fixed}, windowsOf(tuned), tuning)
			require.Equal(t, untuned[0].prometheusRule(Defaults()), tuned[0].prometheusRule(Defaults()), tuning)
			require.NotEqual(t, untuned[1].expr, tuned[1].expr, tuning)
			require.Equal(t, []string{name}, changedAlerts(defaults, rulesByKey(t, config)), tuning)

			overridden := rulesNamed(t, name, forShop(name, tuning))
			require.Equal(t, []string{learned, fixed}, windowsOf(rulesOfShop(overridden)), "%s for one bot", tuning)
			require.Equal(t, []string{learned, fixed}, windowsOf(rulesOfOtherBots(overridden)), "%s for another bot", tuning)
		}
	})
}

func TestSensitivityOffLeavesOnlyTheFixedThreshold(t *testing.T) {
	forEachRateAlert(t, func(t *testing.T, name string, defaults Rate) {
		var windows []string
		for _, w := range defaults.Windows {
			windows = append(windows, w.String())
		}
		off := rulesNamed(t, name, forAllBots(name, "sensitivity: off"))
		require.Equal(t, windows, windowsOf(off))
		require.NotRegexp(t, "bot_baseline|bot_incident|bot_threshold_applies|7d", queriesOf(off))
		require.Equal(t, windows, windowsOf(rulesOfShop(rulesNamed(t, name, forShop(name, "sensitivity: off")))))

		oneBot := rulesNamed(t, name, forAllBots(name, "sensitivity: off")+forShop(name, "sensitivity: normal"))
		require.Equal(t, []string{learned, fixed}, windowsOf(rulesOfShop(oneBot)))
		require.Equal(t, windows, windowsOf(rulesOfOtherBots(oneBot)))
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
		values := []string{"auto", "high", "false", ""}
		expected := "normal, low or off"
		if _, ok := Defaults().Alerts[name].(Unusual); ok {
			values = append(values, "off")
			expected = "normal or low, because this alert has no fixed threshold; to turn it off, set disabled: true"
		}
		for _, value := range values {
			setting := fmt.Sprintf("sensitivity: %q", value)
			for where, config := range map[string]string{"": forAllBots(name, setting), "overrides[0].": forShop(name, setting)} {
				cfg, err := decodeConfig(config)
				require.NoError(t, err)
				_, _, err = Rules(cfg)
				require.EqualError(t, err, fmt.Sprintf("%salerts.%s.sensitivity: invalid value %q; expected %s", where, name, value, expected))
			}
		}
	})
}

func TestDisabledSilencesEveryRuleOfAnAlert(t *testing.T) {
	forEachAdaptiveAlert(t, func(t *testing.T, name string) {
		untuned := windowsOf(rulesNamed(t, name, "{}"))
		for _, values := range []string{"disabled: true", "disabled: true, sensitivity: low", "disabled: true, for: 7m"} {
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

func TestDisabledAppliesToTheRulesThatHaveTheirOwnSettings(t *testing.T) {
	const key = "BotHandoverWaitingNow"
	require.Empty(t, rulesNamed(t, waitLong, "alerts: {"+waitLong+": {disabled: true}, "+key+": {above: 20m}}"))
	require.Empty(t, rulesNamed(t, waitLong, forAllBots(waitLong, "disabled: true")+forShop(key, "above: 20m")))
	require.Empty(t, rulesOfShop(rulesNamed(t, waitLong, forAllBots(key, "above: 20m")+forShop(waitLong, "disabled: true"))))
}

func TestSeverityAndPendingPeriodApplyToEveryRule(t *testing.T) {
	forEachAdaptiveAlert(t, func(t *testing.T, name string) {
		const values = "severity: critical, for: 7m"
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

func TestSwitchingOffACauseDoesNotHideALaterOverrideOfItsEffect(t *testing.T) {
	const config = "overrides: [{bot: shop, alerts: {" + llmErrors + ": {disabled: true}}}, " +
		"{channel: voice, alerts: {BotHandoverRateHigh: {above: 0.6}}}]"
	queries := queriesOf(rulesOfShop(rulesNamed(t, "BotHandoverRateHigh", config)))
	applies := slices.ContainsFunc(queries, func(query string) bool { return strings.Contains(query, "> 0.6") })
	require.True(t, applies, "no rule for shop on voice has the threshold of the channel")
}
