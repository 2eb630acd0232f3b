package htmlpage

// Section is the part of the page that shows one module.
type Section struct {
	ID, Title   string
	Compared    bool     // the figures have a previous value and a change
	Warnings    []string // say why the figures are probably wrong
	Figures     []Figure
	Remarks     []Definition // tell the figures apart that seem to contradict each other
	Chart       *Chart
	Stacked     bool // the chart is below the figures rather than next to them
	Heatmap     *Heatmap
	Tables      []Table
	Export      *ChatsExport
	Omissions   []string // say why KPIs are not shown
	Definitions []Definition
}

// Definition explains a KPI or a table.
type Definition struct{ Name, Text string }

// Figure is a value of a KPI with its change.
type Figure struct {
	ID, Name, Label string // Label names the group or the list item, if there is one
	Hint, Note      string // Hint is a tooltip, whereas Note is always visible
	Value, Previous string
	Change          Change
	Sparkline       *Sparkline
	FollowsIncident bool // a card has no change, because the previous period was unusual
}

// Change is a change from the previous period.
type Change struct {
	Text    string
	Verdict string // "better" or "worse" if the change is statistically significant, and "" otherwise
}

// ChatsExport tells readers how to get the chats of a section, because the page must not show chat IDs.
type ChatsExport struct {
	Types   string // the values of --feedback
	Command string // may be empty
}

// Heatmap is the input of the template "heatmap".
type Heatmap struct {
	BusiestHour      string
	BusiestDay, Peak string // empty if only one weekday has data
	Hours            []string
	Days             []HeatmapRow
	AllDays          []HeatmapCell // by hour
}

// HeatmapRow is a weekday.
type HeatmapRow struct {
	Name, Short, WholeDay string
	Cells                 []HeatmapCell
}

// HeatmapCell is an hour.
type HeatmapCell struct {
	Text, Tooltip string // Text is empty for an hour without data
	Shade         int
}
