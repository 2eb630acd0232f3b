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
	if a.critical {
		severity = "critical"
	}
	if a.ended {
		end = now
	}
	return fmt.Sprintf(`{"labels": {"alertname": %q, "channel": %q, "baseline": %q, "worsened": %q, "severity": %q},
		"startsAt": %q, "endsAt": %q, "annotations": {"summary": %q, "description": "why %[1]s/%[2]s --to=%[9]s"}}`,
		a.name, a.channel, a.baseline, a.worsened, severity,
		now.Add(-a.age).Format(time.RFC3339), end.Format(time.RFC3339), summary, now.Format(time.RFC3339))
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
	return map[string][]headlineStep{
		"related alerts": {
			{csat, "BotCSATDropped/app.", "why BotCSATDropped/app"},
			{feedback, "2 firing: BotNegativeFeedbackHigh/web. Also firing: BotCSATDropped on app", "why BotNegativeFeedbackHigh/web"},
			{csat.resolved(), "Partly resolved: BotCSATDropped/app. Still firing: BotNegativeFeedbackHigh on web", "Resolved: BotCSATDropped/app."},
			{feedback.resolved(), "Resolved: BotNegativeFeedbackHigh/web.", "why BotNegativeFeedbackHigh/web"},
		},
		"worsening": {
			{app, "BotHandoverRateHigh/app.", ""},
			{web, "2 firing: BotHandoverRateHigh/web.", ""},
			{worse, "[23] firing: much worse now: BotHandoverRateHigh/app.", "why BotHandoverRateHigh/app"},
			{worse.resolved(), "No longer much worse: BotHandoverRateHigh/app. Still firing: ", "Firing: BotHandoverRateHigh/web."},
		},
		"end of an inhibition": {
			{alert: llm},
			{csat, "BotCSATDropped/app.", ""},
			{alert: threshold},
			{llm.resolved(), "2 firing: BotCSATDropped/app. Also firing: BotNegativeFeedbackHigh on web", "why BotNegativeFeedbackHigh/web"},
		},
		"another rule takes over": {
			{threshold, "BotNegativeFeedbackHigh/web.", ""},
			{feedback, "2 firing: BotNegativeFeedbackHigh/web.", ""},
			{threshold.resolved(), "Still firing: BotNegativeFeedbackHigh/web.", ""},
		},
	}
}

// quickExamples returns the examples with a short group_interval. The operations team has no integrations.
func quickExamples(t *testing.T) string {
	config := regexp.MustCompile(`group_interval: \w+`).ReplaceAllString(uncommentedExamples(t), "group_interval: 200ms")
	return regexp.MustCompile(`\w+_configs: \*\w+`).ReplaceAllString(config, "")
}

// withoutReason makes the templates behave as they do before Alertmanager 0.32.
func withoutReason(config string) string {
	return strings.ReplaceAll(config, "NotificationReason", "MissingField")
}

// awaitHeadline waits until email, Slack and Teams have each received a notification whose headline starts with a pattern. It skips
// other notifications, because Alertmanager updates its groups and its inhibitions independently.
func (in *inbox) awaitHeadline(t *testing.T, headline, body string) {
	t.Helper()
	t.Logf("waiting for %q", headline)
	pending := map[string]string{"mail": "Subject: ", "slack": `"title": "`, "teams": `"text": "(🟡 |🔴 )?`}
	for len(pending) > 0 {
		where, text := in.next(t)
		t.Logf("%s got\n%s", where, text)
		start, ok := pending[where]
		if ok && regexp.MustCompile(start+headline).MatchString(text) {
			require.Contains(t, text, body, where)
			delete(pending, where)
		}
	}
}

func TestHeadlinesSayWhatHasChanged(t *testing.T) {
	stories := headlineStories()
	check := func(name, config string, steps []headlineStep) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server, in := alertmanagerWithInbox(t, config)
			now := time.Now().UTC()
			for _, step := range steps {
				postAlerts(t, server, step.alert.json(now))
				if step.headline != "" {
					in.awaitHeadline(t, step.headline, step.body)
				}
			}
		})
	}
	for name, steps := range stories {
		check(name, quickExamples(t), steps)
	}
	check("related alerts in old versions", withoutReason(quickExamples(t)), stories["related alerts"])
}

func TestRemindersDoNotReadAsNews(t *testing.T) {
	config := strings.ReplaceAll(quickExamples(t), "repeat_interval: 24h", "repeat_interval: 200ms")
	for prefix, config := range map[string]string{"Still firing: ": config, "Firing for over a day: ": withoutReason(config)} {
		server, in := alertmanagerWithInbox(t, config)
		postAlerts(t, server, postedAlert{name: "BotCSATDropped", channel: "web", age: 25 * time.Hour}.json(time.Now().UTC()))
		for mails := 0; mails < 2; {
			where, text := in.next(t)
			if where == "mail" {
				mails++
			}
			if mails == 2 {
				require.Contains(t, text, "Subject: "+prefix+"BotCSATDropped/web.")
			}
		}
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
