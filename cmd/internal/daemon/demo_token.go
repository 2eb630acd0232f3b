package daemon

import (
	"crypto/subtle"
	"net/http"

	"github.com/bot-exporter/bot-exporter/exporter/web/reportpage"
)

// demoToken is the secret in the links that the demo prints. It authenticates chat downloads, because the demo can receive real events.
type demoToken string

const demoCookie = "bot_exporter_demo"

func (t demoToken) matches(text string) bool {
	return subtle.ConstantTimeCompare([]byte(t), []byte(text)) == 1
}

func (t demoToken) isInLink(r *http.Request) bool { return t.matches(r.URL.Query().Get("token")) }

// remember stores the token of a link in a cookie, so that it also applies to the links on the page.
func (t demoToken) remember(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if t.isInLink(r) {
			//nolint:gosec // The demo has no TLS, so the cookie cannot be Secure.
			http.SetCookie(w, &http.Cookie{Name: demoCookie, Value: string(t), Path: "/", HttpOnly: true, SameSite: http.SameSiteStrictMode})
		}
		next.ServeHTTP(w, r)
	})
}

// authenticate returns the reason why a client may not download chats, or nil.
func (t demoToken) authenticate(r *http.Request) *reportpage.Error {
	cookie, err := r.Cookie(demoCookie)
	hasCookie := err == nil && t.matches(cookie.Value)
	if hasCookie || t.isInLink(r) {
		return nil
	}
	return refuseDownload("Open the link that the demo printed, which contains a token.")
}
