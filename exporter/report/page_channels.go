package report

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/report/htmlpage"
)

// channelQuery returns the query for the main KPIs of each channel, or nil if the report is not a page on all channels.
func (p *plan) channelQuery(o Options) *Query {
	if o.ChartStep == "" || o.Channel != "" {
		return nil
	}
	primary := &collectors.Module{}
	for _, m := range p.shown {
		primary.KPIs = append(primary.KPIs, m.KPIs...)
	}
	primary.KPIs = slices.DeleteFunc(primary.KPIs, func(k collectors.KPI) bool { return !k.Primary })
	o.By = []string{metric.Channel.Name}
	o.ChartStep = ""
	p.perChannel = builder{Report: &Report{Sheet: Sheet{By: o.By}, progress: p.main.progress}}
	p.perChannel.buildQuery(o, []*collectors.Module{summaryKPIs([]*collectors.Module{primary}, ChatValue{})})
	return &p.perChannel.query
}

// channelTable returns a table like the table of bots with a row for each channel. It returns nil unless the report covers one bot
// that has several channels.
func (p *plan) channelTable() *Table {
	if p.main.query.Channels == nil || p.main.result.Channels == nil || len(p.main.bots) != 1 {
		return nil
	}
	p.perChannel.result = p.main.result.Channels
	p.perChannel.filter = p.main.filter
	p.perChannel.averageDistribution()
	byChannel := *p.main.Report
	byChannel.perBot = p.perChannel.botRows()
	byChannel.bots = p.perChannel.groups
	if len(byChannel.bots) < 2 {
		return nil
	}
	t := byChannel.botTable(len(byChannel.bots))
	t.Title = "Channels of " + p.main.bots[0]
	return &t
}

// channelView returns the view of the table of channels. On a served page, the name of a channel links to its own page.
func (b *pageBuilder) channelView(noteOnBot string) htmlpage.Table {
	v := b.table(*b.channels, 0)
	v.Note = noteOnBot
	if b.controls == nil {
		return v
	}
	request := b.controls.Request
	for i := range v.Rows {
		name := &v.Rows[i].Cells[0]
		request.Channel = name.Text
		name.URL = request.URL("")
	}
	return v
}
