package dashboards

import (
	_ "embed"
	"strconv"
	"strings"

	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/datasource"
)

// idList has a line for each panel: dashboard, id, title. Links lead to a panel by its id, so a panel keeps its id, and that of
// one that is gone stays in the list for nobody else to get.
//
//go:embed ids.txt
var idList string

// identify gives every panel and row its id. One that the list does not have gets a new one.
func (b *board) identify() {
	of, last := map[string][]uint32{}, uint32(0) // by title, in the order of the dashboard
	for line := range strings.Lines(idList) {
		uid, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		text, title, _ := strings.Cut(rest, " ")
		if id, err := strconv.ParseUint(text, 10, 32); err != nil {
			panic("BUG: ids.txt: " + line)
		} else if uid == b.UID {
			of[title], last = append(of[title], uint32(id)), max(last, uint32(id))
		}
	}
	next := func(title string) uint32 {
		if known := of[title]; len(known) > 0 {
			of[title] = known[1:]
			return known[0]
		}
		last++
		return last
	}
	became := map[uint32]uint32{}
	identify := func(p *dashboard.Panel) {
		id := next(*p.Title)
		became[*p.Id], *p.Id = id, id
	}
	for _, p := range b.Classic.Panels {
		if p.Panel != nil {
			identify(p.Panel)
			continue
		}
		p.RowPanel.Id = next(*p.RowPanel.Title)
		for i := range p.RowPanel.Panels {
			identify(&p.RowPanel.Panels[i])
		}
	}
	for at := range b.Panels {
		p := &b.Panels[at]
		for i, target := range p.Targets {
			if of, ok := target.(datasource.Dataquery); ok { // shows the numbers of another panel
				of.PanelId = became[of.PanelId]
				p.Targets[i] = of
			}
		}
	}
}
