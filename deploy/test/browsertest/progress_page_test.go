package browsertest

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/report/htmlpage"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// The real program sends a progress page only if a report is slow, so this test has its own server.
func TestProgressPageReloadsIfItsAddressHasAFragment(t *testing.T) {
	browser := startChromium(t, proctest.Tool(t, "CHROMIUM"), "127.0.0.1")
	for _, scripts := range []bool{true, false} {
		t.Run(fmt.Sprint("scripts=", scripts), func(t *testing.T) {
			var requests atomic.Int32
			mux := http.NewServeMux()
			mux.HandleFunc("/report", func(w http.ResponseWriter, _ *http.Request) {
				controls, title := htmlpage.Controls{Bot: "a&b", Channel: "web", Now: time.Now()}, "Finished"
				if requests.Add(1) <= 2 {
					w.Header().Set("Refresh", "0")
					controls.InProgress, title = true, "Calculating the report"
				}
				assert.NoError(t, report.MessagePage(w, controls, title, ""))
			})
			server := httptest.NewServer(mux)
			t.Cleanup(server.Close)
			b := newTab(browser, t)
			want := "?bot=a%26b&channel=web#chart"
			if !scripts {
				b.disableScripts()
				want = "?bot=a%26b&channel=web"
			}
			b.load(b.run(fmt.Sprintf("location.href = %q", server.URL+"/report?bot=a%26b&channel=web#chart")))
			require.Equal(t, want, eval[string](b, "location.search + location.hash"))
		})
	}
}
