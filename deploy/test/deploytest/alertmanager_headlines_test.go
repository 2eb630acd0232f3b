package deploytest

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"
)

// A postedAlert is an alert as Prometheus sends it.
type postedAlert struct {
	name, channel, baseline, worsened string
	cause                             string
	age                               time.Duration
	critical, ended                   bool
}

func (a postedAlert) resolved() postedAlert {
	a.ended = true
	return a
}

func (a postedAlert) json(now time.Time) string {
	summary, severity, end := a.name+"/"+a.channel+".", "warning", now.Add(24*time.Hour)
	if a.worsened != "" {
		summary = "much worse now: " + summary
	}
	if a.cause != "" {
		summary += " Likely cause: " + a.cause + "."
	}
	if a.critical {
		severity = "critical"
	}
	if a.ended {
		end = now
	}
	return fmt.Sprintf(`{"labels": {"alertname": %q, "channel": %q, "baseline": %q, "worsened": %q, "severity": %q, "module": "m"},
		"startsAt": %q, "endsAt": %q, "annotations": {"summary": %q, "description": "why %[1]s/%[2]s"}}`,
		a.name, a.channel, a.baseline, a.worsened, severity,
		now.Add(-a.age).Format(time.RFC3339), end.Format(time.RFC3339), summary)
}

// A headlineStep posts an alert, and describes the notification that follows.
type headlineStep struct {
	alert          postedAlert
	headline, body string // a step without a headline sends nothing to the bot's team
}

func headlineStories() map[string][]headlineStep {
	csat := postedAlert{name: "BotCSATDropped", channel: "app", baseline: "learned", age: 9 * time.Hour}
	feedback := postedAlert{name: "BotNegativeFeedbackHigh", channel: "web", baseline: "learned", age: 5 * time.Hour}
	threshold := postedAlert{name: "BotNegativeFeedbackHigh", channel: "web", baseline: "fixed", age: 10 * time.Hour}
	llm := postedAlert{name: "BotModelErrorsHigh", channel: "web", age: 11 * time.Hour}
	app := postedAlert{name: "BotHandoverRateHigh", channel: "app", baseline: "learned", age: 9 * time.Hour}
	web := postedAlert{name: "BotHandoverRateHigh", channel: "web", baseline: "learned", age: 8 * time.Hour}
	worse := postedAlert{name: "BotHandoverRateHigh", channel: "app", baseline: "learned", worsened: "once", age: time.Hour}
	worseCSAT := csat
	worseCSAT.worsened = "once"
	return map[string][]headlineStep{
		"related alerts": {
			{csat, "BotCSATDropped/app.", "why BotCSATDropped/app"},
			{feedback, "2 firing: BotNegativeFeedbackHigh/web. + BotCSATDropped app", "why BotNegativeFeedbackHigh/web"},
			{csat.resolved(), "Partly resolved: BotCSATDropped app | 1 firing: BotNegativeFeedbackHigh/web.", "Resolved: BotCSATDropped/app."},
			{feedback.resolved(), "Resolved: BotNegativeFeedbackHigh web | Was: BotNegativeFeedbackHigh/web.", "Resolved: BotNegativeFeedbackHigh/web."},
		},
		"worsening": {
			{app, "BotHandoverRateHigh/app.", ""},
			{web, "2 firing: BotHandoverRateHigh/web.", ""},
			{worse, "N firing: much worse now: BotHandoverRateHigh/app.", "why BotHandoverRateHigh/app"},
			{worse.resolved(), "No longer much worse: BotHandoverRateHigh app | N firing: BotHandoverRateHigh/web.", "Firing: BotHandoverRateHigh/web."},
		},
		"end of a worsening in its own group": {
			{worseCSAT, "much worse now: BotCSATDropped/app.", "why BotCSATDropped/app"},
			{worseCSAT.resolved(), "No longer much worse: BotCSATDropped app | Was: ", "No longer much worse. Was: "},
		},
		"end of an inhibition": {
			{alert: llm},
			{csat, "BotCSATDropped/app.", ""},
			{alert: threshold},
			{llm.resolved(), "2 firing: BotCSATDropped/app. + BotNegativeFeedbackHigh web", "why BotNegativeFeedbackHigh/web"},
		},
		"another rule takes over": {
			{threshold, "BotNegativeFeedbackHigh/web.", ""},
			{feedback, "2 firing: BotNegativeFeedbackHigh/web.", ""},
			{threshold.resolved(), "1 firing: BotNegativeFeedbackHigh/web.", ""},
		},
	}
}

// quickExamples returns the examples with a short group_interval. The operations team has no integrations.
func quickExamples(t *testing.T) string {
	config := regexp.MustCompile(`group_interval: \w+`).ReplaceAllString(uncommentedExamples(t), "group_interval: 200ms")
	return regexp.MustCompile(`\w+_configs: \*\w+`).ReplaceAllString(config, "")
}

// awaitHeadline waits until email, Slack and Teams have each received a notification whose headline starts with the given text.
// It skips other notifications, and "N firing" matches any number, because Alertmanager updates groups and inhibitions independently.
func (in *inbox) awaitHeadline(t *testing.T, headline, body string) {
	t.Helper()
	t.Logf("waiting for %q", headline)
	pattern := strings.ReplaceAll(regexp.QuoteMeta(headline), "N firing", `\d+ firing`)
	pending := map[string]string{"mail": "Subject: ", "slack": `"title": "`, "teams": `"text": "(🟡 |🔴 )?`}
	for len(pending) > 0 {
		where, text := in.next(t)
		t.Logf("%s got\n%s", where, text)
		start, ok := pending[where]
		if ok && regexp.MustCompile(start+pattern).MatchString(text) {
			require.Contains(t, text, body, where)
			require.Equal(t, where == "slack" && strings.HasPrefix(headline, "Resolved"), strings.Contains(text, `"color": "good"`), "green in Slack")
			if strings.HasPrefix(headline, "1 firing") {
				require.NotContains(t, text, "Resolved", "another rule has taken over")
			}
			delete(pending, where)
		}
	}
}

func TestHeadlinesSayWhatHasChanged(t *testing.T) {
	for name, steps := range headlineStories() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server, in := alertmanagerWithInbox(t, quickExamples(t))
			now := time.Now().UTC()
			for _, step := range steps {
				postAlerts(t, server, step.alert.json(now))
				if step.headline != "" {
					in.awaitHeadline(t, step.headline, step.body)
				}
			}
		})
	}
}

func TestPagerKeepsOneIncidentUntilAllChannelsRecover(t *testing.T) {
	server, in := alertmanagerWithInbox(t, quickExamples(t))
	app := postedAlert{name: "BotModelErrorsHigh", channel: "app", critical: true, age: time.Hour}
	web := postedAlert{name: "BotModelErrorsHigh", channel: "web", critical: true, age: time.Minute, worsened: "once"}
	now := time.Now().UTC()
	keys := map[string]bool{}
	for _, step := range []struct {
		alert           postedAlert
		action, summary string
	}{
		{app, "trigger", "BotModelErrorsHigh/app."},
		{web, "trigger", "BotModelErrorsHigh/app. much worse now: BotModelErrorsHigh/web."},
		{web.resolved(), "trigger", "BotModelErrorsHigh/app. why"},
		{app.resolved(), "resolve", "BotModelErrorsHigh/app."},
	} {
		postAlerts(t, server, step.alert.json(now))
		_, text := in.next(t)
		require.Contains(t, text, `"event_action": "`+step.action)
		require.Contains(t, text, `"summary": "`+step.summary)
		keys[regexp.MustCompile(`"dedup_key": "(\w+)"`).FindStringSubmatch(text)[1]] = true
	}
	require.Len(t, keys, 1, "PagerDuty incidents")
}

func TestChangedCauseWaitsForTheNextNotification(t *testing.T) {
	server, in := alertmanagerWithInbox(t, quickExamples(t))
	now := time.Now().UTC()
	expect := func(inTitle, inText string) {
		t.Helper()
		titles := map[string]string{"mail": "Subject: ", "slack": `"title": "`, "teams": `"text": "🔴`, "pagerduty": `"summary": "`}
		for range 5 { // the webhook has no title
			where, text := in.next(t)
			require.Regexp(t, titles[where]+".*"+inTitle, text, where)
			require.Contains(t, text, inText, where)
		}
	}
	app := postedAlert{name: "BotHandoverRateHigh", channel: "app", critical: true, age: time.Hour, cause: "model a"}
	postAlerts(t, server, app.json(now))
	expect("Likely cause: model a", "Likely cause: model a")

	// The group is flushed while another group notifies three times, which takes two group intervals.
	app.cause = "model b"
	postAlerts(t, server, app.json(now))
	for _, channel := range []string{"a", "b", "c"} {
		postAlerts(t, server, postedAlert{name: "BotSilent", channel: channel, critical: true, age: time.Hour}.json(now))
		expect("BotSilent", "BotSilent/"+channel)
	}

	web := postedAlert{name: "BotHandoverRateHigh", channel: "web", critical: true, age: time.Minute, cause: "topic c"}
	postAlerts(t, server, web.json(now))
	expect("Likely cause: topic c", "Likely cause: model b")
}

// Alertmanager can share a template only through another file, so the configurations have copies.
func TestCopiesOfTheNotificationTemplatesAgree(t *testing.T) {
	var example, email struct {
		Receivers []struct {
			Mail []struct {
				Headers map[string]string
				HTML    string
			} `yaml:"email_configs"`
			Slack []struct{ Title string } `yaml:"slack_configs"`
			Teams []struct{ Title string } `yaml:"msteamsv2_configs"`
		}
	}
	require.NoError(t, yaml.Unmarshal([]byte(uncommentedExamples(t)), &example))
	require.NoError(t, yaml.Unmarshal([]byte(read(t, filepath.Join(deploy, "alertmanager/email.yml"))), &email))
	team := example.Receivers[1]
	require.Equal(t, team.Mail, email.Receivers[0].Mail, "copy the templates from alertmanager.yml to email.yml")
	lines := strings.Split(team.Mail[0].Headers["Subject"], "\n")
	for _, line := range lines[:len(lines)-1] { // the last line escapes the text
		require.Contains(t, team.Slack[0].Title, line)
		require.Contains(t, team.Teams[0].Title, line)
	}
}
