package web

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEventOnMetricsPortGetsTheReceiversAddress(t *testing.T) {
	for _, c := range []struct{ receiver, client, method, target, want string }{
		{"http://127.0.0.1:5000/", "127.0.0.1:1", http.MethodPost, "http://localhost:9850/", "at http://127.0.0.1:5000/;"},
		{"http://127.0.0.1:5000/", "[::1]:1", http.MethodPut, "http://localhost:9850/events", "at http://127.0.0.1:5000/;"},
		{"https://[::]:5000/", "192.0.2.1:1", http.MethodPost, "http://bots.example:9850/v1/traces", "at https://bots.example:5000/v1/traces;"},
		{"http://0.0.0.0:5000/", "192.0.2.1:1", http.MethodPost, "http://[2001:db8::1]/", "at http://[2001:db8::1]:5000/;"},
		{"http://127.0.0.1:5000/", "192.0.2.1:1", http.MethodPost, "http://bots.example/", "5000/ (it accepts connections only from"},
	} {
		t.Run(c.want, func(t *testing.T) {
			receiver, err := url.Parse(c.receiver)
			require.NoError(t, err)
			w, r := httptest.NewRecorder(), httptest.NewRequest(c.method, c.target, http.NoBody)
			r.RemoteAddr = c.client
			pointToReceiver(http.NewServeMux(), receiver).ServeHTTP(w, r)
			require.Equal(t, http.StatusNotFound, w.Code)
			require.Contains(t, w.Body.String(), c.want)
		})
	}
}

func TestHandlerNamesTheConfiguredReceiver(t *testing.T) {
	w := httptest.NewRecorder()
	o := quietOptions()
	o.Receiver = &url.URL{Scheme: "http", Host: "localhost:5000"}
	Handler(idleEngine(t), o).ServeHTTP(w, httptest.NewRequest(http.MethodPost, "/events", http.NoBody))
	require.Contains(t, w.Body.String(), "send them to the receiver at http://localhost:5000;")
}
