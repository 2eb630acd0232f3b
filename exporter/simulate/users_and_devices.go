package simulate

import (
	"math"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// userPool represents the users of one bot on one channel. It stores no users, because each user's
// traits are a hash of their number.
type userPool struct {
	ids   idGenerator
	count uint64 // number of users, who are numbered from 0 in order of arrival
	key   uint64
}

// pick chooses the user who starts a chat and returns that user's number. It picks a new user, a
// recently added user, or any existing user. Existing users are drawn from a Zipf distribution, so
// the earliest users chat most often. The distribution's peak is flattened, because the first user
// would otherwise chat every few minutes.
func (p *userPool) pick(d rng) uint64 {
	switch x := d.Float64(); {
	case p.count == 0, x < newShare:
		p.count++
		return p.count - 1
	case x < newShare+recentShare:
		return p.count - 1 - min(uint64(100*d.ExpFloat64()), p.count-1)
	}
	n := float64(p.count)
	top := 1 + n/20
	return min(uint64(top*(math.Pow(1+n/top, d.Float64())-1)), p.count-1)
}

// traits returns a hash from which the fixed properties of user n, such as device and language, are
// derived. Each property uses different bits of it.
func (p *userPool) traits(n uint64) uint64 { return mix(p.key + n) }

// device chooses the device for a chat. Every user has a primary device, and some occasionally use
// a second device.
func (p *userPool) device(traits uint64, list []device, w distribution, d rng) *device {
	at := traits
	if traits>>60 < 5 && d.chance(0.25) {
		at = mix(traits)
	}
	return &list[w.at(float64(at&0xffff)/0x10000)]
}

func language(traits uint64) string {
	return [...]string{"en", "en", "en", "it", "it", "de", "fr", "es"}[traits>>56&7]
}

// device describes a user's device and browser.
type device struct {
	kind, browser string
	userAgent     string // User-Agent, from which the exporter must derive the same kind and browser
}

// addTo adds the device to an event, either as a User-Agent or as explicit device and browser
// fields.
func (v *device) addTo(e *event.Event, asUserAgent bool) {
	if asUserAgent && v.userAgent != "" {
		e.UserAgent = v.userAgent
		return
	}
	e.Device = v.kind
	e.Browser = v.browser
}

// devices lists the devices for each channel. The names must be spelled as the exporter derives
// them from a User-Agent. If both "chrome" and "Chrome" appeared, one user would be counted twice.
var devices = [numChannels][]device{
	web: {
		{"mobile", "Chrome", "Mozilla/5.0 (Linux; Android 10; K) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/141.0.0.0 Mobile Safari/537.36"},
		{"mobile", "Safari", "Mozilla/5.0 (iPhone; CPU iPhone OS 18_5 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko) Version/18.5 " +
			"Mobile/15E148 Safari/604.1"},
		{"desktop", "Chrome", "Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/141.0.0.0 Safari/537.36"},
		{"desktop", "Edge", "Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/141.0.0.0 Safari/537.36 " +
			"Edg/141.0.0.0"},
		{"desktop", "Safari", "Mozilla/5.0 (Macintosh; Intel Mac OS X 10_15_7) AppleWebKit/605.1.15 (KHTML, like Gecko) Version/18.5 " +
			"Safari/605.1.15"},
		{"desktop", "Firefox", "Mozilla/5.0 (Windows NT 10.0; Win64; x64; rv:143.0) Gecko/20100101 Firefox/143.0"},
		{"mobile", "Samsung Browser", "Mozilla/5.0 (Linux; Android 10; K) AppleWebKit/537.36 (KHTML, like Gecko) SamsungBrowser/28.0 " +
			"Chrome/130.0.0.0 Mobile Safari/537.36"},
		{"tablet", "Safari", "Mozilla/5.0 (iPad; CPU OS 18_5 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko) Version/18.5 " +
			"Mobile/15E148 Safari/604.1"},
		{"mobile", "Firefox", "Mozilla/5.0 (Android 15; Mobile; rv:143.0) Gecko/143.0 Firefox/143.0"},
		{"", "", ""}, // a browser extension hides the device
	},
	whatsapp: {{kind: "mobile", browser: "WhatsApp"}, {kind: "desktop", browser: "WhatsApp"}},
	voice:    {{kind: "phone"}, {kind: "smart speaker"}},
}

var deviceWeights = [numChannels]distribution{
	web:      weights(30, 24, 18, 8, 6, 4, 4, 3, 2, 1),
	whatsapp: weights(93, 7),
	voice:    weights(88, 12),
}
