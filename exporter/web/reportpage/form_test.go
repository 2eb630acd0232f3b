package reportpage

import (
	"html"
	"net/http"
	"net/url"
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestFormKeepsThePeriodUnlessItsDatesAreEdited(t *testing.T) {
	const lastSevenDays = "from=now-6d%2Fd&to=today"
	for name, c := range map[string]struct {
		query, editedFrom, want string
		isNew                   bool
	}{
		"relative period":  {query: lastSevenDays, want: "report?bot=shop&" + lastSevenDays},
		"open end":         {query: "from=1999-12-24", want: "report?bot=shop&from=1999-12-24"},
		"default period":   {want: "report?bot=shop"},
		"new installation": {isNew: true, want: "report?bot=shop"},
		"edited date":      {query: lastSevenDays, editedFrom: "1999-12-30", want: "report?bot=shop&from=1999-12-30&to=2000-01-01"},
	} {
		t.Run(name, func(t *testing.T) {
			inReportBubble(t, func(t *testing.T, s *reportServer) {
				if c.isNew {
					s.firstEvent = time.Now().Add(-time.Hour)
				}
				form := url.Values{"bot": {"shop"}}
				page := s.get(c.query).Body.String()
				for _, field := range regexp.MustCompile(`name="(\w+)" value="(.*?)"`).FindAllStringSubmatch(page, -1) {
					form.Set(field[1], html.UnescapeString(field[2]))
				}
				if c.editedFrom != "" {
					form.Set("from", c.editedFrom)
				}
				response := s.get(form.Encode())
				assert.Equal(t, http.StatusSeeOther, response.Code)
				assert.Equal(t, c.want, response.Header().Get("Location"))
			})
		})
	}
}
