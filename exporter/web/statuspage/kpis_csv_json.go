package statuspage

import (
	"io"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/report"
)

// CSV writes the current KPIs of each bot and channel, for use in spreadsheets.
func (p *Page) CSV(w io.Writer, kpis []metric.Family) error {
	sheet, err := report.Current(kpis, time.Now(), p.options.Windows)
	if err != nil {
		return err
	}
	return sheet.CSV(w)
}

// JSON writes the same KPIs as CSV, for use in external status pages.
func (p *Page) JSON(w io.Writer, kpis []metric.Family) error {
	sheet, err := report.Current(kpis, time.Now(), p.options.Windows)
	if err != nil {
		return err
	}
	return sheet.JSON(w)
}
