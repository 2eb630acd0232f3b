package dashboards

import (
	_ "embed"
	"strconv"
	"strings"

	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/datasource"
)

// idList has one line per panel, with the dashboard's UID, the panel's ID and its title. Links
// refer to panels by ID, so an ID must never change. The lines of removed panels stay in the list
// so that their IDs are not reused.
//
//go:embed ids.txt
var idList string

// assignIDs gives every panel and row its permanent ID from idList. Panels that are not listed get
// new IDs.
func (b *board) assignIDs() {
	idsByTitle := map[string][]uint32{} // panels with the same title get their IDs in dashboard order
	last := uint32(0)
	for line := range strings.Lines(idList) {
		uid, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		text, title, _ := strings.Cut(rest, " ")
		id, err := strconv.ParseUint(text, 10, 32)
		if err != nil {
			panic("BUG: ids.txt: " + line)
		}
		if uid == b.UID {
			idsByTitle[title] = append(idsByTitle[title], uint32(id))
			last = max(last, uint32(id))
		}
	}
	next := func(title string) uint32 {
		if known := idsByTitle[title]; len(known) > 0 {
			idsByTitle[title] = known[1:]
			return known[0]
		}
		last++
		return last
	}
	finalIDs := map[uint32]uint32{}
	assign := func(p *dashboard.Panel) {
		id := next(*p.Title)
		finalIDs[*p.Id] = id
		*p.Id = id
	}
	for _, p := range b.Classic.Panels {
		if p.Panel != nil {
			assign(p.Panel)
			continue
		}
		p.RowPanel.Id = next(*p.RowPanel.Title)
		for i := range p.RowPanel.Panels {
			assign(&p.RowPanel.Panels[i])
		}
	}
	for at := range b.Panels {
		p := &b.Panels[at]
		for i, target := range p.Targets {
			if query, ok := target.(datasource.Dataquery); ok { // the panel reuses another panel's queries
				query.PanelId = finalIDs[query.PanelId]
				p.Targets[i] = query
			}
		}
	}
}
