// Package browsertest tests the report page of the real program in Chromium.
package browsertest

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	cdpbrowser "github.com/chromedp/cdproto/browser"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func TestMain(m *testing.M) { os.Exit(proctest.Main(m)) }

// startChromium starts a browser that can reach only the given host.
func startChromium(t *testing.T, program, host string) context.Context {
	t.Helper()
	ctx, stopAllocator := chromedp.NewExecAllocator(context.WithoutCancel(t.Context()), append(chromedp.DefaultExecAllocatorOptions[:],
		chromedp.ExecPath(program),
		chromedp.NoSandbox, // The sandbox does not work as root, and the browser opens only the test's own pages.
		chromedp.StartTimeout(proctest.Timeout),
		chromedp.Flag("disable-component-update", true),
		chromedp.Flag("no-proxy-server", true),
		chromedp.Flag("host-resolver-rules", "MAP * ~NOTFOUND, EXCLUDE "+host))...)
	t.Cleanup(stopAllocator)
	ctx, stop := chromedp.NewContext(ctx)
	t.Cleanup(stop)
	require.NoError(t, chromedp.Do(ctx, chromedp.Navigate("about:blank")))
	return ctx
}

// tab is a browser tab that belongs to one test.
type tab struct {
	t   *testing.T
	ctx context.Context
}

func newTab(browser context.Context, t *testing.T) tab {
	t.Helper()
	ctx, stop := chromedp.NewContext(browser)
	t.Cleanup(stop)
	b := tab{t, ctx}
	b.do(chromedp.EmulateViewport(1300, 900))
	return b
}

func (b tab) do(steps ...chromedp.Action[chromedp.Void]) {
	b.t.Helper()
	require.NoError(b.t, chromedp.Do(b.ctx, steps...))
}

// eval returns the value of a JavaScript expression. It works even if the page's own scripts are disabled.
func eval[T any](b tab, format string, args ...any) T {
	b.t.Helper()
	v, err := chromedp.Run(b.ctx, chromedp.Evaluate[T](fmt.Sprintf(format, args...)))
	require.NoError(b.t, err)
	return v
}

// run returns an action that runs JavaScript statements.
func (b tab) run(script string) chromedp.Action[chromedp.Void] {
	return chromedp.Evaluate[chromedp.Void](script + "; undefined")
}

func (b tab) disableScripts() {
	b.t.Helper()
	_, err := chromedp.Call(b.ctx, emulation.SetScriptExecutionDisabled, emulation.SetScriptExecutionDisabledParams{Value: true})
	require.NoError(b.t, err)
}

func (b tab) emulateMedia(media, scheme string) {
	b.t.Helper()
	_, err := chromedp.Call(b.ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
		Media: media, Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: scheme}}})
	require.NoError(b.t, err)
}

// load runs an action that leads to another page, and waits for that page. It skips the progress pages, which reload themselves.
func (b tab) load(action chromedp.Action[chromedp.Void]) {
	b.t.Helper()
	eval[bool](b, "window.isOldPage = true")
	b.do(action)
	proctest.Until(b.t, "the page has loaded", func() bool {
		loaded, err := chromedp.Run(b.ctx, chromedp.Evaluate[bool](
			`!window.isOldPage && document.readyState === "complete" && !document.title.includes("Calculating")`))
		return err == nil && loaded // The evaluation fails while the browser replaces the page.
	}, nil)
}

// click returns an action that clicks the middle of an element with the mouse. If text is not empty, the element must have that text.
func (b tab) click(selector, text string) chromedp.Action[chromedp.Void] {
	b.t.Helper()
	at := eval[[]float64](b, `{
		const element = [...document.querySelectorAll(%q)].find((e) => %[2]q === "" || e.textContent === %[2]q);
		if (!element.closest(".pinned")) element.scrollIntoView({ block: "center" });
		const box = element.getClientRects()[0]; // A link can have several lines.
		[box.x + box.width / 2, box.y + box.height / 2];
	}`, selector, text)
	return chromedp.MouseClickXY(at[0], at[1])
}

// fill sets a form field, and checks that the field accepts the value.
func (b tab) fill(name, value string) {
	b.t.Helper()
	eval[string](b, "document.forms[0][%q].value = %q", name, value)
	require.Equal(b.t, value, b.field(name))
}

func (b tab) field(name string) string {
	b.t.Helper()
	return eval[string](b, "document.forms[0][%q].value", name)
}

// texts returns the text of each visible element that matches the selector.
func (b tab) texts(selector string) []string {
	b.t.Helper()
	return eval[[]string](b, "[...document.querySelectorAll(%q)].filter((e) => e.checkVisibility()).map((e) => e.textContent)", selector)
}

// download clicks a link and returns the content of the file that the browser saves.
func (b tab) download(link, extension string) string {
	b.t.Helper()
	return b.save(b.click("a", link), extension)
}

// save runs an action that starts a download, and returns the content of the file.
func (b tab) save(action chromedp.Action[chromedp.Void], extension string) string {
	b.t.Helper()
	dir := b.t.TempDir()
	_, err := chromedp.CallBrowser(b.ctx, cdpbrowser.SetDownloadBehavior,
		cdpbrowser.SetDownloadBehaviorParams{Behavior: cdpbrowser.SetDownloadBehaviorBehaviorAllow, DownloadPath: dir})
	require.NoError(b.t, err)
	b.do(action)
	var content []byte
	var files []string
	proctest.Until(b.t, "the download has finished", func() bool {
		// A download has a temporary name until it is complete.
		if files, _ = filepath.Glob(filepath.Join(dir, "*")); len(files) == 1 && filepath.Ext(files[0]) == extension {
			content, _ = os.ReadFile(files[0])
		}
		return len(content) > 0
	}, func() string { return strings.Join(files, ", ") })
	return string(content)
}
