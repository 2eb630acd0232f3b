package collectors

import (
	"cmp"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// Breakdown declares a table of a report, such as the views and ratings of each AI agent. The table
// has a row for each combination of the values of its dimensions.
type Breakdown struct {
	Title       string // also part of the keys in CSV and JSON output, so it must not change after a release
	Description string // plain text
	Remark      string // sentences that are always visible below the table, unlike the description
	Dimensions  []Dimension
	Columns     []Column // the first column is the main column, by which the rows are sorted
	Layout      Layout
	Share       Share
	Splits      []Split
	Download    string // the query that downloads the chats of a row, up to the row's name; empty if there is no download
}

// Split divides a KPI among the rows of a [Breakdown], so that a report can name the row in which the KPI changed.
type Split struct {
	Of   string // the name of the KPI that is divided
	Noun string // what a row is, such as "tool"
	KPI  KPI    // the same or a closely related KPI, grouped by the dimensions
}

// Share declares a further column of a [Breakdown], with each row's share of the main column.
type Share struct {
	Heading string // empty if the table has no such column
	Except  string // a value of the first dimension whose rows are left out of the total; may be empty
}

// Layout selects how a report presents a [Breakdown].
type Layout uint8

// Layouts of a breakdown.
const (
	LargestFirst Layout = iota // a table that is sorted by its main column
	LabelOrder                 // a table in the order in which the labels declare their values
	WeekHeatmap                // a heatmap; the dimensions are the weekday and the hour
	// WorstFirst is a table that readers search for the row that needs attention. It is sorted by the
	// columns that [Breakdown.Ranking] returns. Reports show such a table even if they are not detailed.
	WorstFirst
)

// Dimension is a label that identifies the rows of a [Breakdown].
type Dimension struct {
	Heading string
	Label   metric.Label
}

// Column is a numeric column of a [Breakdown].
type Column struct {
	Heading string // also part of the keys in CSV and JSON output
	// KPI is grouped by the labels of the breakdown's dimensions. If it is grouped by a further label,
	// such as the currency, the table repeats the column for each value of that label.
	KPI KPI
	// Listed is set if the KPI is also in [Module.KPIs], so that reports do not repeat its rows.
	Listed bool
	// Optional is set if events can lack the number, as with tokens. A row without a series then has an
	// unknown value instead of 0.
	Optional bool
}

// Ranking returns the indexes of the two columns by which a [WorstFirst] table is sorted. The rate is
// the first ratio for which low values are bad, and cases is the column that counts its denominator.
// Both must come before any column that is repeated for a further label.
func (b *Breakdown) Ranking() (rate, cases int) {
	rate = slices.IndexFunc(b.Columns, func(c Column) bool { return c.KPI.Unit == UnitRatio && c.KPI.LowIsBad })
	cases = slices.IndexFunc(b.Columns, func(c Column) bool {
		return c.KPI.Unit == UnitCount && slices.EqualFunc(c.KPI.Numerator.Series, b.Columns[rate].KPI.Denominator.Series,
			func(x, y Series) bool { return x.within(y) && y.within(x) })
	})
	return rate, cases
}

// breakdown returns a Breakdown without columns.
func breakdown(title, description string, by ...Dimension) Breakdown {
	return Breakdown{Title: title, Description: description, Dimensions: by}
}

// column returns a copy of b with a further column, which shows k grouped by the dimensions.
func (b Breakdown) column(heading string, k KPI) Breakdown {
	return b.with(Column{Heading: heading, KPI: k.groupBy(b.Title+", "+heading, append(b.labels(), k.GroupBy...)...)})
}

func (b Breakdown) labels() (list []metric.Label) {
	for _, d := range b.Dimensions {
		list = append(list, d.Label)
	}
	return list
}

// splits returns a copy of b that divides the named KPI by its rows, and also by their leading dimensions, such as the provider.
func (b Breakdown) splits(of string, k KPI) Breakdown {
	for labels := b.labels(); len(labels) > 0; labels = labels[:len(labels)-1] {
		split := Split{Of: of, Noun: labels[len(labels)-1].Name, KPI: k.groupBy(cmp.Or(k.Name, of), labels...)}
		b.Splits = append(slices.Clone(b.Splits), split)
	}
	return b
}

// splitsOutcomes is like splits for the rates of chat outcomes. Escalated chats stand in for handover requests, which have no topic
// or segment.
func (b Breakdown) splitsOutcomes(contained, escalated, abandoned KPI) Breakdown {
	escalated.Name = "Escalation rate"
	return b.splits(Containment.Name, contained).
		splits("Chat handover rate", escalated). // spelled out, so that this file compiles without the handover module
		splits(AbandonedChats.Name, abandoned)
}

// optionalColumn is like column, but sets [Column.Optional].
func (b Breakdown) optionalColumn(heading string, k KPI) Breakdown {
	b = b.column(heading, k)
	b.Columns[len(b.Columns)-1].Optional = true
	return b
}

// listedColumn is like column for a KPI in [Module.KPIs] that is already grouped by the dimensions.
func (b Breakdown) listedColumn(heading string, k KPI) Breakdown {
	return b.with(Column{Heading: heading, KPI: k, Listed: true})
}

func (b Breakdown) with(c Column) Breakdown {
	b.Columns = append(slices.Clone(b.Columns), c)
	return b
}

func (b Breakdown) withShare() Breakdown { b.Share = Share{Heading: "Share"}; return b }

func (b Breakdown) withShareOf(s Share) Breakdown { b.Share = s; return b }

func (b Breakdown) remark(text string) Breakdown { b.Remark = text; return b }

func (b Breakdown) downloads(query string) Breakdown { b.Download = query; return b }

func (b Breakdown) shownAs(l Layout) Breakdown { b.Layout = l; return b }

// countOf returns an unnamed KPI that is a plain count, for use as a column.
func countOf(c Count) KPI { return Number("", "", c) }
