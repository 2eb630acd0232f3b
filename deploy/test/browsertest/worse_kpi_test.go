package browsertest

import (
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// In the demo, a release broke the tool "orders" of the bot "shop" last week.
func TestWorseKPILeadsToItsChartAndItsCause(t *testing.T) {
	chromium := proctest.Tool(t, "CHROMIUM")
	program := proctest.Program(t)
	anyPort := proctest.Loopback() + ":0"
	zone := testutil.ZoneAtNoon(t).String() // At night, the open incident could have begun last week.
	command := exec.Command(program, "demo", "--speed=0.1", "--time.zone="+zone, "--nats.embedded.address=127.0.0.1:0",
		"--web.listen-address="+anyPort, "--receive.listen-address="+anyPort)
	command.Env = append(os.Environ(), "TMPDIR="+t.TempDir())
	p := proctest.Start(t, command)
	demo := &proctest.Server{Process: p, Address: p.Find(regexp.MustCompile(`Open the report: http://(\S+)/report\?token=\w+\n`))}
	demo.Ready()
	host, _, err := net.SplitHostPort(demo.Address)
	require.NoError(t, err)
	b := newTab(startChromium(t, chromium, host), t)
	b.load(chromedp.Navigate(p.Find(regexp.MustCompile(`Open the report: (\S+)\n`))))

	t.Run("the open incident and its cause fit the first screen of a phone", func(t *testing.T) {
		phone := newTab(b.ctx, t)
		phone.do(chromedp.EmulateViewport(390, 700))
		for _, path := range []string{"/", "/report"} {
			phone.load(chromedp.Navigate(demo.URL() + path))
			assert.Less(t, eval[float64](phone, `document.querySelector("#incidents strong").getBoundingClientRect().bottom`), 700.0, path)
			phone.do(phone.run(`document.querySelector("#incidents details").open = true`))
			assert.LessOrEqual(t, eval[int](phone, "document.documentElement.scrollWidth"), 390, path)
		}
	})

	t.Run("the first link skips the controls", func(t *testing.T) {
		b := newTab(b.ctx, t)
		b.load(chromedp.Navigate(demo.URL() + "/report"))
		b.do(chromedp.KeyEvent(kb.Tab))
		assert.Equal(t, "Skip to the report", eval[string](b, "document.elementFromPoint(20, 20).textContent"))
		b.do(chromedp.KeyEvent(kb.Enter), chromedp.KeyEvent(kb.Tab))
		assert.True(t, eval[bool](b, `document.activeElement.matches("main *")`))
	})

	t.Run("a chart shows a value on hover and on the first tap", func(t *testing.T) {
		b := newTab(b.ctx, t)
		b.load(chromedp.Navigate(demo.URL() + "/report"))
		at := eval[[]float64](b, `{
			const area = [...document.querySelectorAll("#chart-chats a .area")].at(-1);
			area.scrollIntoView({ block: "center" });
			const box = area.getBoundingClientRect();
			[box.x + box.width / 2, box.y + box.height / 2];
		}`)
		want := eval[string](b, `[...document.querySelectorAll("#chart-chats a")].at(-1).ariaLabel`)
		waitFor := func(text string) {
			proctest.Until(t, "the heading shows the value '"+text+"'", func() bool {
				return eval[string](b, `document.querySelector("#chart-chats h3").dataset.step ?? ""`) == text
			}, nil)
		}
		b.do(chromedp.MouseEvent(input.DispatchMouseEventTypeMouseMoved, at[0], at[1]))
		waitFor(want)
		b.do(chromedp.MouseEvent(input.DispatchMouseEventTypeMouseMoved, 1, 1))
		waitFor("")

		b.do(b.run(`window.clicks = []; addEventListener("click", (e) => { clicks.push(e.defaultPrevented); e.preventDefault(); })`))
		// The test creates the events, because a busy browser can take an emulated tap for a long press.
		for range 2 {
			eval[bool](b, `{
				const init = { clientX: %v, clientY: %v, pointerType: "touch", detail: 1, bubbles: true, cancelable: true };
				const target = document.elementFromPoint(init.clientX, init.clientY);
				target.dispatchEvent(new PointerEvent("pointerdown", init));
				target.ownerSVGElement.dispatchEvent(new PointerEvent("pointerleave", init));
				target.dispatchEvent(new PointerEvent("click", init));
			}`, at[0], at[1])
			waitFor(want)
		}
		assert.Equal(t, []bool{true, false}, eval[[]bool](b, "clicks"), "only the first tap must keep the link from opening")
	})

	t.Run("each change has one sign", func(t *testing.T) {
		changes := b.texts(".cards .change, .kpis .change, .changes .change")
		require.NotEmpty(t, b.texts(".cards .change.worse"))
		for _, change := range changes {
			assert.Regexp(t, `^([-+±]\d\S*|\d\S* (better|worse))$`, change)
		}
	})

	t.Run("a feedback type downloads its chats", func(t *testing.T) {
		b := newTab(b.ctx, t)
		b.load(chromedp.Navigate(demo.URL() + "/report?bot=shop&channel=web"))
		counted := eval[int](b, `+document.querySelector('th:has([href$="only_negative"]) + td').dataset.value`)
		rows := readExcel(t, b.download("only negative", ".csv"))
		require.Positive(t, counted)
		assert.Len(t, rows[1:], counted)
		assert.NotContains(t, rows[0], "user")
		feedback := slices.Index(rows[0], "feedback")
		for _, row := range rows[1:] {
			assert.Equal(t, []string{"shop", "web", "only_negative"}, []string{row[0], row[1], row[feedback]})
		}
	})

	const link = `.changes.worse a[href*="bot=shop"][href$="#chart-tool-error-rate"]`
	why := eval[string](b, `[...document.querySelectorAll(".commands p")].
		find((p) => p.textContent.startsWith("shop: Tool error rate")).querySelector("code").textContent`)
	incidents := b.texts(".changes.worse .incident")
	require.Len(t, incidents, 2, "the bad release and the outage")
	assert.Regexp(t, `^shop from .* Release on \d+ \w+, 20:00$`, incidents[0])
	b.load(b.click(".incident a", ""))
	assert.Equal(t, "shop", b.field("bot"))
	lastDay, err := time.Parse(time.DateOnly, b.field("to"))
	require.NoError(t, err)
	assert.Equal(t, time.Thursday, lastDay.Weekday(), "the day of the rollback")
	assert.Less(t, b.field("from"), b.field("to"))

	b.load(chromedp.Navigate(demo.URL() + "/report"))
	b.load(b.click(".location a", "tool orders"))
	assert.Equal(t, []string{"orders"}, b.texts(".named:target th"))
	b.load(chromedp.Navigate(demo.URL() + "/report"))
	b.load(b.click(link, ""))
	assert.Equal(t, "shop", b.field("bot"))
	assert.Equal(t, []string{"Tool error rate"}, b.texts(".chart:target h3"))
	proctest.Until(t, "the chart is in view", func() bool {
		return eval[bool](b, `{
			const box = document.querySelector(".chart:target svg").getBoundingClientRect();
			box.top >= 0 && box.bottom <= innerHeight;
		}`)
	}, nil)

	for _, width := range []int64{390, 1300} {
		b.do(chromedp.EmulateViewport(width, 900))
		gap := eval[float64](b, `{
			const chart = document.querySelector(".module .chart[id]");
			chart.scrollIntoView();
			const heading = chart.closest(".module").querySelector("h2");
			heading.getBoundingClientRect().top - document.querySelector(".modules").getBoundingClientRect().bottom;
		}`)
		assert.Positive(t, gap, "pixels between the navigation bar and the heading above a chart at a width of %d", width)
	}

	shell := exec.Command("sh", "-c", why)
	shell.Env = append(os.Environ(), "PATH="+filepath.Dir(program))
	pasted := proctest.Start(t, shell)
	require.Equal(t, 0, pasted.ExitCode(), pasted)
	assert.Regexp(t, `(?i)Likely cause: .*order`, pasted.Out.String())

	t.Run("the keyboard reads a chart and opens a day", func(t *testing.T) {
		b := newTab(b.ctx, t)
		b.load(chromedp.Navigate(demo.URL() + "/report?bot=shop"))
		b.do(b.run(`document.querySelector("#chart-unique-users a").focus()`), chromedp.KeyEvent(kb.Tab), chromedp.KeyEvent(kb.ArrowRight))
		shown := eval[string](b, `getComputedStyle(document.querySelector("#chart-chats h3"), "::after").content`)
		b.load(chromedp.KeyEvent(kb.Enter))
		assert.Regexp(t, `^Tuesday, .*, bot "shop" `+regexp.QuoteMeta(zone)+`$`, b.texts("h1")[0])
		assert.Regexp(t, `^"Tue .*: `+b.texts("#kpi-chats b")[0]+`"$`, shown)
	})
}
