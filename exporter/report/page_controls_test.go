package report

import (
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/report/htmlpage"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

func TestServedPageHasTheControlsOfItsSelection(t *testing.T) {
	c := htmlpage.Controls{From: "now-1w/w", To: "2026-12-13", Bot: "shop", Channel: "sms", Bots: []string{"bank", "shop"},
		Channels: []string{"web"}, Now: pageNow}
	r := chartedReport(t, fixedSource{"Chats": {"bank": {1, 2}}}, c.From, c.To)
	page := servedPage(t, r, c)
	golden.File(t, "testdata/controls.html", regexp.MustCompile(`(?s)<body>.*</form>`).FindString(page)+"\n")
	const period = `from=now-1w%2Fw&amp;to=2026-12-13"[^>]*>`
	for _, link := range []string{
		"shop&amp;channel=sms&amp;format=page.csv&amp;" + period + "[^<]*CSV", "shop&amp;channel=sms&amp;format=json&amp;" + period + "[^<]*JSON",
		"bank&amp;channel=sms&amp;" + period + "bank",
	} {
		assert.True(t, regexp.MustCompile(`report\?bot=`+link).MatchString(page), "the page must have the link %s", link)
	}
	assert.Empty(t, newForm(c, decemberRange(7, 14)).ReloadURL)
	c.InProgress = true
	assert.Equal(t, "report?bot=shop&channel=sms&from=now-1w%2Fw&to=2026-12-13", newForm(c, decemberRange(7, 14)).ReloadURL)
	for _, selected := range decemberRanges(7.5, 14, 7, 13.5) {
		v := newForm(c, selected)
		assert.Equal(t, []string{"text", c.From, c.To}, []string{v.FieldType, v.From, v.To})
		assert.False(t, slices.ContainsFunc(v.Presets, func(l htmlpage.Link) bool { return l.Current }))
	}
}

func TestMenusOfferTheSelectedValueOnce(t *testing.T) {
	for selected, want := range map[string][]string{"": {"a"}, "a": {"a"}, "b": {"a", "b"}} {
		c := htmlpage.Controls{Bot: selected, Bots: []string{"a"}, Channel: selected, Channels: []string{"a"}, Now: pageNow}
		for _, m := range newForm(c, decemberRange(7, 14)).Menus {
			assert.Equal(t, want, m.Choices, "%s=%s", m.Name, selected)
		}
	}
}

func servedPage(t *testing.T, r *Report, c htmlpage.Controls) string {
	t.Helper()
	page, err := r.Page(c)
	require.NoError(t, err)
	return string(page.Top + page.Rest)
}
