package collectors

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

func TestDestinationLosesQueryAndUserInfo(t *testing.T) {
	for destination, want := range map[string]string{
		"":                     "",
		"https://example.com":  "https://example.com",
		"https://example.com/": "https://example.com/",
		"https://user:pw@example.com:8443/a%2Fb?q=1#f":   "https://example.com:8443/a%2Fb",
		"https://a@b@example.com":                        "https://example.com",
		"https://example.com#a?b":                        "https://example.com",
		"https://example.com?next=https://u@example.net": "https://example.com",
		"https://example.com/a@b?c@d":                    "https://example.com/*",
		"https://example.com/a;jsessionid=1/b":           "https://example.com/a",
		"HTTPS://u@Example.com/è ü":                      "HTTPS://Example.com/è ü",
		"https://u@[::1]:80/?a":                          "https://[::1]:80/",
		"custom+scheme.1-x://u@host?q":                   "custom+scheme.1-x://host",
		"https://":                                       "https://",
		"https://@?":                                     "https://",
		"https://?q":                                     "https://",
		"https://#":                                      "https://",
		"see https://u@example.com?q":                    "see https://example.com",
		" https\n://u@example.com":                       " https\n://example.com",
		"//u@example.com/a?b":                            "//example.com/a",
		"\t//u@example.com":                              "\t//example.com",
		"a//u@example.com":                               "a//*",
		"/a//b@c":                                        "/a//*",
		"https://example.com//u@x":                       "https://example.com//*",
		"answer-7?":                                      "answer-7",
		"+41 44 000 00 00":                               "+41 44 000 00 00",
		"tel:+41440000000;ext=7":                         "tel:+41440000000",
		"mailto:u@example.com?subject=s":                 "mailto:u@example.com",
		"sms:+390000?body=code":                          "sms:+390000",
		"example.com/a?b":                                "example.com/a",
		"u@example.com/a?b":                              "*/a",
		"help@example.com":                               "help@example.com",
		"/account?token=1":                               "/account",
		"?q":                                             "",
		";":                                              "",
	} {
		t.Run(destination, func(t *testing.T) { require.Equal(t, want, event.SanitizeDestination(destination)) })
	}
}

// Labels that differ only in whitespace share a series, and whitespace cannot hide user info or a
// query from sanitization.
func TestClickLabelsAreNormalized(t *testing.T) {
	f := newReplayer(Defaults())
	for i, click := range []string{
		`"title":" Yes\n","destination":"https\u0007://ada:secret@example.com?q"`,
		`"title":"Yes","destination":"https ://example.com "`,
		`"title":"\u00a0Yes\t","destination":"\nhttps\t\t://example.com ;q"`,
		`"title":null,"destination":null`,
		`"title":" ","destination":"#"`,
	} {
		f.apply(eventAt("2026-03-02T09:00:00Z", "element.clicked", fmt.Sprint("c", i), `,"element":"link",`+click))
	}
	got := series(f.set, 0)
	const row = `bot_clicks_total{bot="b",channel="web",destination="%s",element="link",target="other",title="%s"}`
	require.Equal(t, 3.0, got[fmt.Sprintf(row, "https ://example.com", "Yes")])
	require.Equal(t, 2.0, got[fmt.Sprintf(row, "", "")])
}

func TestDestinationsOfOneButtonLeaveRoomForOtherButtons(t *testing.T) {
	cfg := Defaults()
	cfg.MaxClicks = 2
	f := newReplayer(cfg)
	for i, click := range []string{"Track /a", "Track /b", "Track /c", "Track /d", "Track /e", "Outage /status", "Third /x"} {
		title, destination, _ := strings.Cut(click, " ")
		f.apply(eventAt("2026-03-02T09:00:00Z", "element.clicked", fmt.Sprint("c", i),
			fmt.Sprintf(`,"element":"link","title":%q,"destination":%q`, title, destination)))
		f.set = f.set.Reconfigure(cfg) // saves and loads the state
	}
	got := series(f.set, 0)
	const row = `bot_clicks_total{bot="b",channel="web",destination="%s",element="link",target="other",title="%s"}`
	require.Equal(t, 1.0, got[fmt.Sprintf(row, "/c", "Track")])
	require.Equal(t, 2.0, got[fmt.Sprintf(row, "__other__", "Track")])
	require.Equal(t, 1.0, got[fmt.Sprintf(row, "/status", "Outage")])
	require.Equal(t, 1.0, got[fmt.Sprintf(row, "__other__", "__other__")])
}
