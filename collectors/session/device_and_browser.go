package session

import (
	"strings"

	"github.com/mileusna/useragent"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// name is an interned device or browser string, stored as its 1-based index in State.names. It is 0
// if none was reported. Interning a string does not count toward the cardinality limit of the
// device or browser label. The string only counts once a user is labeled with it.
type name uint32

// maxNames limits the number of stored device and browser strings. All further strings share the
// index maxNames+1.
const maxNames = 1 << 16

// Label values for a device or browser that cannot be determined. The first is used if the bot
// reported nothing, and the second if the user agent was not recognized.
const (
	unknown      = "unknown"
	unrecognized = "other"
)

func (t *State) name(s string) name {
	if s == "" {
		return 0
	}
	i, ok := t.names.Index(s)
	if !ok {
		return maxNames + 1
	}
	return name(i) + 1
}

// label is the 1-based index of a value of the device or browser label. 0 stands for "__other__".
type label uint16

func (t *State) label(l *metric.Limit, n name) label {
	value := unknown
	switch {
	case n > maxNames:
		return 0
	case n > 0:
		value = t.names.Value(uint32(n - 1))
	}
	if i, ok := l.Index(value); ok {
		return label(i) + 1
	}
	return 0
}

func labelText(l *metric.Limit, v label) string {
	if v == 0 {
		return metric.Other
	}
	return l.Value(uint32(v - 1))
}

// reportedClient returns the device and browser that the event reports, either directly or through
// its user agent. A missing value is 0.
func (t *State) reportedClient(e *event.Event) (device, browser name) {
	d := e.Device
	b := e.Browser
	if (d == "" || b == "") && e.UserAgent != "" {
		ua := t.userAgents.parse(e.UserAgent)
		if d == "" {
			d = ua.device
		}
		if b == "" {
			b = ua.browser
		}
	}
	return t.name(d), t.name(b)
}

// browsers is the allowlist of browser names that may be derived from a user agent, spelled as the
// parser returns them. Without it, clients could send made-up user agents and permanently use up
// the browser label's cardinality limit.
var browsers = func() map[string]string {
	known := map[string]string{}
	for _, name := range []string{
		// Names that the parser recognizes.
		useragent.Chrome, useragent.Firefox, useragent.Safari, useragent.Edge, useragent.Opera, useragent.OperaMini, useragent.OperaTouch,
		useragent.Vivaldi, useragent.InternetExplorer, useragent.SamsungBrowser, "Huawei Browser", "Miui Browser", "Android browser",
		useragent.BlackBerry, useragent.NetFront, useragent.HeadlessChrome, useragent.FacebookApp, useragent.InstagramApp, useragent.TiktokApp,
		useragent.Googlebot, useragent.GoogleAdsBot, useragent.Applebot, useragent.Bingbot, useragent.YandexBot, useragent.YandexAdNet,
		useragent.Twitterbot, useragent.FacebookExternalHit, "Bytespider",
		// Browsers that the parser has no constant for, and whose name it copies from the
		// User-Agent header.
		"MicroMessenger", "Whale", "YaBrowser",
	} {
		known[name] = name
	}
	return known
}()

// userAgents caches parsed user agents. Parsing is deterministic, so the cache is not saved in
// checkpoints.
type userAgents map[string]clientInfo

type clientInfo struct{ device, browser string }

const (
	maxUserAgents   = 4096
	maxUserAgentLen = 1024 // real headers are shorter; longer headers are not cached, so that clients cannot exhaust memory
)

func (c *userAgents) parse(header string) clientInfo {
	if p, ok := (*c)[header]; ok {
		return p
	}
	ua := useragent.Parse(header)
	p := clientInfo{device: unrecognized, browser: unrecognized}
	switch {
	case ua.Tablet:
		p.device = "tablet"
	case ua.Mobile:
		p.device = "mobile"
	case ua.Desktop:
		p.device = "desktop"
	case ua.Bot:
		p.device = "bot"
	}
	if known, ok := browsers[ua.Name]; ok {
		p.browser = known // use the allowlist's string, because ua.Name is a substring that keeps the header in memory
	}
	if len(header) > maxUserAgentLen {
		return p
	}
	if len(*c) >= maxUserAgents || *c == nil {
		*c = userAgents{}
	}
	(*c)[strings.Clone(header)] = p
	return p
}
