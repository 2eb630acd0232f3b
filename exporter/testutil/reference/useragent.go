package reference

import (
	"slices"

	"github.com/mileusna/useragent"
)

const (
	unknown     = "unknown" // no value was reported
	otherClient = "other"   // the user agent was not recognized
)

// The devices and browsers that can be derived from a user agent. deploy/docs/reference/kpis.md requires a
// fixed list, but does not specify its contents.
var (
	knownDevices  = []string{"desktop", "mobile", "tablet", "bot"}
	knownBrowsers = []string{
		useragent.Chrome, useragent.HeadlessChrome, useragent.Firefox, useragent.Safari, useragent.Edge, useragent.Opera,
		useragent.OperaMini, useragent.OperaTouch, useragent.InternetExplorer, useragent.Vivaldi, useragent.SamsungBrowser,
		useragent.FacebookApp, useragent.InstagramApp, useragent.TiktokApp, "Huawei Browser", "Miui Browser", "Android browser",
		useragent.BlackBerry, useragent.NetFront, useragent.Googlebot, useragent.GoogleAdsBot, useragent.Applebot, useragent.Bingbot,
		useragent.YandexBot, useragent.YandexAdNet, useragent.Twitterbot, useragent.FacebookExternalHit, "Bytespider",
		"MicroMessenger", "Whale", "YaBrowser",
	}
)

// deviceAndBrowser returns the device and browser that the event reports. A missing value is
// derived from the user agent, or is empty if there is no user agent. A derived value comes from a
// fixed list, or is "other".
//
// Decision: Explicit device and browser values are free-form, and only the label limits apply to
// them.
func (ev timedEvent) deviceAndBrowser() (device, browser string) {
	device = ev.Device
	browser = ev.Browser
	if ev.UserAgent == "" {
		return device, browser
	}
	parsed := useragent.Parse(ev.UserAgent)
	return firstOf(device, knownOf(knownDevices, deviceOf(parsed))), firstOf(browser, knownOf(knownBrowsers, parsed.Name))
}

func knownOf(list []string, name string) string {
	if slices.Contains(list, name) {
		return name
	}
	return otherClient
}

func deviceOf(parsed useragent.UserAgent) string {
	switch {
	case parsed.Tablet:
		return "tablet"
	case parsed.Mobile:
		return "mobile"
	case parsed.Desktop:
		return "desktop"
	case parsed.Bot:
		return "bot"
	}
	return ""
}
