package main

import (
	"context"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// natsGuide is the page that contains the code samples for publishing events.
const natsGuide = "deploy/docs/how-to/publish-events-nats.md"

// snippet returns a named code sample from a documentation page.
func snippet(t *testing.T, page, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("../..", page))
	require.NoError(t, err)
	found := regexp.MustCompile("(?s)<!-- snippet:" + name + " -->\n```[a-z]+\n(.*?)```\n<!-- snippet:end -->").FindSubmatch(text)
	require.NotNil(t, found, "%s has no snippet %s", page, name)
	return string(found[1])
}

// requirePublishes checks that a code sample publishes valid events. It calls the run callback
// three times with a NATS URL, and expects an exporter to count three distinct events of the given
// type.
func requirePublishes(t *testing.T, kind string, run func(url string)) {
	t.Helper()
	url, _ := startBroker(t)
	d := startServe(t, "--nats.url="+url, "--storage.path="+t.TempDir())
	for range 3 {
		run(url)
	}
	d.waitForSequence(3)
	require.EqualValues(t, 3, d.value("bot_events_total", `kind="`+kind+`"`))
	require.Zero(t, d.value("bot_events_duplicate_total"))
	require.Zero(t, d.value("bot_events_clamped_total"))
}

// skipUnlessInstalled skips the test if any of the programs is missing.
func skipUnlessInstalled(t *testing.T, programs ...string) {
	t.Helper()
	for _, program := range programs {
		if _, err := exec.LookPath(program); err != nil {
			t.Skipf("%s is not installed", program)
		}
	}
}

func TestGoSnippetPublishesEvents(t *testing.T) {
	testutil.Slow(t)
	program := filepath.Join(t.TempDir(), "main.go")
	require.NoError(t, os.WriteFile(program, []byte(`package main

import (
	"context"
	"os"
	"time"
	"uuid"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

func main() {
	ctx := context.Background()
	nc, err := nats.Connect(os.Getenv("NATS_URL"))
	fail(err)
	js, err := jetstream.New(nc)
	fail(err)
	`+snippet(t, natsGuide, "go")+`
	fail(err)
}

func fail(err error) {
	if err != nil {
		panic(err)
	}
}
`), 0o600))
	requirePublishes(t, "csat.submitted", func(url string) {
		cmd := exec.Command("go", "run", program)
		cmd.Env = append(os.Environ(), "NATS_URL="+url)
		proctest.Run(t, cmd)
	})
}

// npmTimeout limits the download of packages, so that an unreachable registry cannot hang the test.
const npmTimeout = 2 * time.Minute

// The TypeScript helper deploy/events/events.ts must compile in strict mode and work with the
// CloudEvents SDK. The documented snippet that uses the helper must publish valid events.
func TestTypeScriptSnippetPublishesEvents(t *testing.T) {
	testutil.Slow(t)
	skipUnlessInstalled(t, "node", "npm")
	dir := t.TempDir()
	run := func(env []string, name string, args ...string) string {
		cmd := exec.Command(name, args...)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), env...)
		return proctest.Run(t, cmd)
	}
	require.NoError(t, os.WriteFile(dir+"/package.json", []byte(`{"type": "module"}`), 0o600))
	ctx, cancel := context.WithTimeout(t.Context(), npmTimeout)
	defer cancel()
	install := exec.CommandContext(ctx, "npm", "install", "--no-audit", "--no-fund", "@nats-io/transport-node@3", "@nats-io/jetstream@3", "cloudevents@10", "typescript@7", "@types/node@26")
	install.Dir = dir
	install.WaitDelay = time.Second // Children of a killed npm may keep its output open.
	if out, err := install.CombinedOutput(); err != nil {
		t.Skipf("npm failed to install the test's dependencies (%v, deadline %s): %s", err, npmTimeout, out)
	}
	helper := testutil.ReadText(t, "../../deploy/events/events.ts")
	for name, text := range map[string]string{"events.ts": helper, "publish.ts": snippet(t, natsGuide, "ts"), "more.ts": moreTypeScript} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	run(nil, "node", "node_modules/typescript/bin/tsc", "--strict", "--target", "es2022", "--module", "nodenext", "--exactOptionalPropertyTypes", "--skipLibCheck", "--types", "node", "publish.ts", "more.ts")
	require.Equal(t, "bot.events.my_shop.web._ true true\n", run(nil, "node", "more.js"))
	requirePublishes(t, "message.user", func(url string) { run([]string{"NATS_URL=" + url}, "node", "publish.js") })
}

// moreTypeScript contains deliberate mistakes that the compiler must detect.
const moreTypeScript = `
import { CloudEvent } from "cloudevents";
import { botEvent, messageIdOf, subjectOf } from "./events.js";

const common = { bot: "my shop", channel: "web", chat: "c" };
// @ts-expect-error: the user is required
botEvent("message.user", "/b", common);
// @ts-expect-error: there is no such rating
botEvent("feedback.given", "/b", { ...common, message: "m", rating: "good" });
// @ts-expect-error: there is no such event type
botEvent("message.bott", "/b", common);
// @ts-expect-error: an evaluation requires a label or a score
botEvent("evaluation.given", "/b", { ...common, evaluator: "e" });
botEvent("evaluation.given", "/b", { ...common, evaluator: "e", score: 0.5, topic: undefined });
const event = botEvent("csat.submitted", "/b", { ...common, score: 5 });
console.log(subjectOf(event, ""), new CloudEvent(event).validate(), messageIdOf(event) === event.source + " " + event.id);
`

// The NATS client for Python may not be installed, so a stub captures the snippet's message and the
// nats CLI publishes it.
func TestPythonSnippetPublishesEvents(t *testing.T) {
	testutil.Slow(t)
	skipUnlessInstalled(t, "python3")
	helper, err := os.ReadFile("../../deploy/events/events.py")
	require.NoError(t, err)
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(dir+"/events.py", helper, 0o600))
	program := `import asyncio, json, sys
if sys.version_info < (3, 11): sys.exit("too old")
from events import *
class js:
    async def publish(subject, payload, headers): print(json.dumps([subject, payload.decode(), headers["Nats-Msg-Id"]]))
async def main():
    ` + strings.ReplaceAll(snippet(t, natsGuide, "python"), "\n", "\n    ") + `
asyncio.run(main())
`
	publish := func() (published [3]string) {
		cmd := exec.Command("python3", "-c", program)
		cmd.Dir = dir
		out, err := cmd.CombinedOutput()
		if strings.Contains(string(out), "too old") {
			t.Skip("python3 is older than 3.11")
		}
		require.NoError(t, err, "%s", out)
		require.NoError(t, json.Unmarshal(out, &published))
		require.Regexp(t, `^bot\.events\.shop\.web\.u-1$`, published[0])
		var envelope struct{ ID, Source string }
		require.NoError(t, json.Unmarshal([]byte(published[1]), &envelope))
		require.Equal(t, (&event.Event{ID: envelope.ID, Source: envelope.Source}).MessageID(), published[2])
		code, findings, _ := runProgram(t, published[1], "check", "--strict", "-")
		require.Zero(t, code, findings)
		require.Empty(t, findings)
		return published
	}
	publish()
	cli := proctest.Tool(t, "NATS_CLI")
	requirePublishes(t, "feedback.given", func(url string) {
		published := publish()
		pub := exec.Command(cli, "pub", "-J", "-H", "Nats-Msg-Id:"+published[2], published[0], published[1])
		pub.Env = append(os.Environ(), "NATS_URL="+url, "XDG_CONFIG_HOME="+dir, "HOME="+dir)
		proctest.Run(t, pub)
	})
}
