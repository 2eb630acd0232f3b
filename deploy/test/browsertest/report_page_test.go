package browsertest

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

const (
	markupBot    = `"><img src=x>&a=#`
	markupButton = `</th><script>document.title="x"</script><img src=x>`

	clicks       = "#kpi-clicks b"
	buttonTitles = "#clicks .scroll tbody th"
	applyButton  = ".controls button"
)

// buttons are the clicked buttons, with the most clicked first. The counts have an order as text that differs from their order as numbers.
var buttons = []struct {
	bot, channel, title string
	clicks              int
}{
	{"shop", "web", "Track", 11}, {"shop", "web", "Return", 9}, {"shop", "web", "Pay", 8}, {"shop", "voice", "Call", 7},
	{"shop", "web", "Help", 6}, {"shop", "web", "Buy", 5}, {"shop", "voice", "Stop", 4}, {markupBot, "web", markupButton, 3},
	{"shop", "web", "Agree", 1},
}

// startExporter starts the program and sends it the clicks on the buttons, each in a chat of its own.
func startExporter(t *testing.T) *proctest.Server {
	t.Helper()
	anyPort := proctest.Loopback() + ":0"
	p := proctest.Start(t, exec.Command(proctest.Program(t), "serve", "--nats.embedded", "--nats.embedded.address=127.0.0.1:0",
		"--storage.path="+t.TempDir(), "--web.listen-address="+anyPort, "--receive", "--receive.listen-address="+anyPort))
	s := proctest.Listening(p)
	s.Ready()
	receiver, sent := p.Find(regexp.MustCompile(`msg="Listening on" component=receive address=(\S+)`)), 0
	for _, button := range buttons {
		for range button.clicks {
			sent++
			id := strconv.Itoa(sent)
			element := "link"
			if button.channel == "voice" {
				element = "quick_reply"
			}
			body, err := json.Marshal(map[string]any{"specversion": "1.0", "type": "bot.element.clicked", "source": "/test", "id": id,
				"data": map[string]string{"bot": button.bot, "channel": button.channel, "chat": id, "user": "u" + id, "element": element,
					"title": button.title, "target": "url", "destination": "https://shop.example/" + strings.Repeat("long", 20)}})
			require.NoError(t, err)
			request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://"+receiver, strings.NewReader(string(body)))
			require.NoError(t, err)
			request.Header.Set("Content-Type", "application/cloudevents+json")
			status, response := proctest.Do(http.DefaultClient, request)
			require.Equal(t, http.StatusAccepted, status, response)
		}
	}
	s.Reportable(sent)
	return s
}

func TestReportPage(t *testing.T) {
	chromium := proctest.Tool(t, "CHROMIUM")
	server := startExporter(t)
	host, _, err := net.SplitHostPort(server.Address)
	require.NoError(t, err)
	browser := startChromium(t, chromium, host)
	// The period includes yesterday, in case the test runs at midnight.
	recent := server.URL() + "/report?from=yesterday&to=today"
	open := func(t *testing.T, scripts bool) tab {
		t.Helper()
		b := newTab(browser, t)
		if !scripts {
			b.disableScripts()
		}
		b.load(chromedp.Navigate(recent))
		return b
	}

	t.Run("the picker and the filters work without scripts", func(t *testing.T) {
		b := open(t, false)
		require.Empty(t, b.texts("th button"), "the script has not run")
		require.Equal(t, []string{"54"}, b.texts(clicks))

		b.fill("bot", "shop")
		b.load(b.click(applyButton, ""))
		require.Equal(t, []string{"51"}, b.texts(clicks))

		b.fill("channel", "voice")
		b.load(b.click(applyButton, ""))
		require.Equal(t, []string{"Call", "Stop"}, b.texts(buttonTitles))

		b.load(b.click(".presets a", "Last 7 days"))
		require.Equal(t, []string{"Last 7 days"}, b.texts("[aria-current]"))
		require.Equal(t, []string{"11"}, b.texts(clicks), "a preset keeps the filters")

		b.fill("from", "2020-01-06")
		b.fill("to", "2020-01-12")
		b.load(b.click(applyButton, ""))
		require.Len(t, b.texts(".message"), 1, "a period without data has a message instead of a report")
		require.Equal(t, []string{"2020-01-06", "2020-01-12", "shop", "voice"},
			[]string{b.field("from"), b.field("to"), b.field("bot"), b.field("channel")})
	})

	t.Run("a menu applies at once and a preset keeps it", func(t *testing.T) {
		b := open(t, true)
		b.fill("bot", "shop")
		// A list that the mouse opens is not part of the page, so the test sends the event with which such a list closes.
		b.load(b.run(`document.forms[0].bot.dispatchEvent(new Event("change"))`))
		require.Equal(t, []string{"51"}, b.texts(clicks))
		b.load(b.click(".presets a", "Last 7 days"))
		require.Equal(t, "shop", b.field("bot"))
	})

	t.Run("the keyboard can pass over choices and applies with Enter", func(t *testing.T) {
		b := open(t, true)
		b.do(b.run(`document.forms[0].addEventListener("submit", () => (window.isSubmitted = true)); document.forms[0].bot.focus()`))
		b.do(chromedp.KeyEvent(kb.ArrowDown), chromedp.KeyEvent(kb.ArrowDown))
		require.Equal(t, "shop", b.field("bot"))
		require.False(t, eval[bool](b, "window.isSubmitted === true"))
		require.Contains(t, eval[string](b, `document.querySelector(".presets a").href`), "bot=shop", "a preset keeps the pending choice")
		b.load(chromedp.KeyEvent(kb.Enter))
		require.Equal(t, []string{"51"}, b.texts(clicks))
	})

	t.Run("a first report has no empty columns or sections", func(t *testing.T) {
		b := open(t, true)
		assert.NotContains(t, b.texts("th"), "Previous")
		assert.Contains(t, b.texts(".module > h2"), "Clicks")
		assert.NotContains(t, b.texts(".module > h2"), "Tools")
	})

	t.Run("the clicks do not cover the destinations on a phone", func(t *testing.T) {
		b := open(t, true)
		b.do(chromedp.EmulateViewport(390, 900))
		edges := eval[[]float64](b, `{
			const [destination, clicks] = [...document.querySelector("#clicks .scroll tbody tr").cells].slice(-2);
			[destination.getBoundingClientRect().right, clicks.getBoundingClientRect().left, clicks.getBoundingClientRect().right];
		}`)
		assert.LessOrEqual(t, edges[0], edges[1])
		assert.LessOrEqual(t, edges[2], 390.0, "the clicks must be in view without scrolling")
	})

	t.Run("the downloads keep the selection", func(t *testing.T) {
		b := newTab(browser, t)
		b.load(chromedp.Navigate(recent + "&bot=shop&channel=voice"))
		require.Contains(t, b.download("Download CSV", ".csv"), "\nClicks,Clicks,count,11,")
		type row struct {
			KPI   string
			Value float64
		}
		var rows []row
		require.NoError(t, json.Unmarshal([]byte(b.download("Download JSON", ".json")), &rows))
		require.Contains(t, rows, row{"Clicks", 11})
	})

	t.Run("a long table expands without scripts", func(t *testing.T) {
		b := open(t, false)
		require.Len(t, b.texts(buttonTitles), 6)
		b.do(b.click("#clicks label", ""))
		require.Len(t, b.texts(buttonTitles), len(buttons))
	})

	t.Run("a table sorts all of its rows", func(t *testing.T) {
		b := open(t, true)
		sorted := func() string { return eval[string](b, `document.querySelector("#clicks [aria-sort]").ariaSort`) }
		b.do(b.click("#clicks th button", "Clicks"))
		require.Equal(t, "descending", sorted())
		require.Equal(t, []string{"Track", "Return", "Pay", "Call", "Help", "Buy"}, b.texts(buttonTitles))
		b.do(chromedp.KeyEvent("\r"))
		require.Equal(t, "ascending", sorted())
		require.Equal(t, []string{"Agree", markupButton, "Stop", "Buy", "Help", "Call"}, b.texts(buttonTitles))
		b.do(b.click("#clicks th button", "Title"))
		require.Equal(t, []string{markupButton, "Agree", "Buy", "Call", "Help", "Pay"}, b.texts(buttonTitles))
	})

	t.Run("choosing a bot keeps a relative period without scripts", func(t *testing.T) {
		b := open(t, false)
		b.load(b.click(".presets a", "Last 7 days"))
		b.fill("bot", "shop")
		b.load(b.click(applyButton, ""))
		require.Equal(t, "?bot=shop&from=now-6d%2Fd&to=today", eval[string](b, "location.search"))
	})

	t.Run("a bot leads to its channels, and the selection stays in view", func(t *testing.T) {
		b := open(t, false)
		b.do(chromedp.EmulateViewport(390, 400))
		b.load(b.click("tbody a", "shop"))
		b.load(b.click("tbody a", "voice"))
		require.Equal(t, []string{"11"}, b.texts(clicks))
		b.do(b.run(`document.querySelector("#clicks").scrollIntoView()`))
		assert.Contains(t, eval[string](b, `document.elementFromPoint(50, 15).closest("h1").textContent`), `bot "shop" on channel "voice"`)
		assert.Positive(t, eval[float64](b, `document.querySelector("#clicks h2").getBoundingClientRect().top -
			document.querySelector(".pinned").getBoundingClientRect().bottom`), "the bar must not cover the heading")
	})

	t.Run("the controls of a phone open without scripts", func(t *testing.T) {
		b := open(t, false)
		b.do(chromedp.EmulateViewport(390, 900))
		require.Empty(t, b.texts(applyButton))
		b.do(b.click("label", "Period and filters"))
		require.Equal(t, []string{"Apply"}, b.texts(applyButton))
	})

	for _, width := range []int64{390, 1300} {
		t.Run(fmt.Sprint("another period or bot keeps the section at a width of ", width), func(t *testing.T) {
			b := open(t, true)
			b.do(chromedp.EmulateViewport(width, 700), b.run(`document.querySelector("#clicks").scrollIntoView()`))
			openControls := func() {
				if width < 600 {
					b.do(b.click("label", "Period and filters"))
				}
			}
			isInView := func() bool {
				return eval[bool](b, `{
					const heading = document.querySelector("#clicks h2").getBoundingClientRect();
					heading.top >= document.querySelector(".pinned").getBoundingClientRect().bottom && heading.bottom <= innerHeight;
				}`)
			}
			openControls()
			b.load(b.click(".presets a", "Last 7 days"))
			require.Equal(t, "#clicks", eval[string](b, "location.hash"))
			proctest.Until(t, "the section is in view", isInView, nil)

			openControls()
			before := eval[float64](b, "scrollY")
			b.do(b.run("document.forms[0].bot.focus()"))
			require.Equal(t, before, eval[float64](b, "scrollY"), "the focus must not scroll the page")
			b.fill("bot", "shop")
			b.load(b.click(applyButton, ""))
			require.Equal(t, []string{"51"}, b.texts(clicks))
			proctest.Until(t, "the section is in view", isInView, nil)

			b.do(b.run("scrollTo(0, 0)"))
			openControls()
			b.load(b.click(".presets a", "Last 30 days"))
			require.Empty(t, eval[string](b, "location.hash"), "the reader has gone back to the overview")
		})
	}

	t.Run("a text filter searches all rows of a long table", func(t *testing.T) {
		b := open(t, true)
		b.do(b.click("#clicks .filter input", ""), chromedp.KeyEvent("link RE"))
		require.Equal(t, []string{"Return", "Agree"}, b.texts(buttonTitles))
		require.Equal(t, []string{`2 of 9 rows match "link RE"`}, b.texts("#clicks [role=status]"))
		b.do(b.click("#clicks th button", "Title"))
		require.Equal(t, []string{"Agree", "Return"}, b.texts(buttonTitles))
		b.do(b.click("#clicks .filter input", ""), chromedp.KeyEvent(kb.Escape))
		require.Len(t, b.texts(buttonTitles), 6)
	})

	t.Run("a menu filters the clicks by type", func(t *testing.T) {
		b := open(t, true)
		b.do(b.run(`document.querySelector("#clicks select").focus()`), chromedp.KeyEvent(kb.End))
		require.Equal(t, []string{"Call", "Stop"}, b.texts(buttonTitles))
		b.do(b.click("#clicks .filter input", ""), chromedp.KeyEvent("call"))
		require.Equal(t, []string{`1 of 9 rows match "quick reply" and "call"`}, b.texts("#clicks [role=status]"))
	})

	t.Run("only downloads have an icon", func(t *testing.T) {
		b := open(t, false)
		assert.Equal(t, []string{"Download CSV", "Download JSON"}, eval[[]string](b,
			`[...document.links].filter((a) => getComputedStyle(a, "::after").content !== "none").map((a) => a.textContent)`))
	})

	t.Run("markup in names stays text", func(t *testing.T) {
		b := open(t, true)
		b.load(b.click("tbody a", markupBot))
		assert.Equal(t, markupBot, b.field("bot"))
		assert.Contains(t, b.texts("h1")[0], markupBot)
		assert.Equal(t, []string{markupButton}, b.texts(buttonTitles))
		assert.Contains(t, b.texts(".highlights a"), markupButton)
		assert.Equal(t, []int{0, 1}, eval[[]int](b, "[document.images.length, document.scripts.length]"))
		assert.Contains(t, b.download("Download CSV", ".csv"), "\nClicks,Clicks,count,3,")
	})

	t.Run("the page fits phones and large screens", func(t *testing.T) {
		b := open(t, true)
		for _, width := range []int64{390, 700, 1300} {
			b.do(chromedp.EmulateViewport(width, 900))
			overflow := eval[int](b, "document.documentElement.scrollWidth - document.documentElement.clientWidth")
			assert.Zero(t, overflow, "pixels of horizontal scrolling at a width of %d", width)
		}
	})

	t.Run("print has light colors and all rows, but no controls", func(t *testing.T) {
		b := open(t, true)
		var backgrounds []string
		for _, media := range [][2]string{{"screen", "light"}, {"screen", "dark"}, {"print", "dark"}} {
			b.emulateMedia(media[0], media[1])
			backgrounds = append(backgrounds, eval[string](b, `getComputedStyle(document.querySelector(".box")).backgroundColor`))
		}
		assert.NotEqual(t, backgrounds[0], backgrounds[1])
		assert.Equal(t, backgrounds[0], backgrounds[2])
		assert.Len(t, b.texts(buttonTitles), len(buttons))
		assert.Empty(t, b.texts("form, nav, label, input, select, .actions"))
	})
}
