package htmlpage

// Overview is the first part of the page.
type Overview struct {
	Cards       []Card
	Changes     []ChangeList
	Highlights  []Highlight
	Charts      []*Chart
	WorseCharts []*Chart // the charts to which "What got worse" links, except those in Charts
	Releases    string   // the legend of the release marks
	Tables      []Table  // the tables of the summary, such as the alerts and the bots
}

// Card shows a main KPI. It has several figures if the KPI is a list or the report is grouped.
type Card struct {
	Name, Hint, Target string
	Note               string // a caveat that must be read with the figures
	Figures            []Figure
	More               int // the number of figures that only the KPI's section shows
}

// ChangeList lists the significant changes that have the same verdict.
type ChangeList struct {
	Title, Verdict, Note string
	Incidents            []Incident
	HasCommands          bool
	IsAllClear           bool // the note says that nothing got worse
}

// Incident is a group of simultaneous changes in a ChangeList.
type Incident struct {
	Bot, When string
	URL       string // the bot's report on that time; may be empty
	Release   string // may be empty
	Entries   []ChangeEntry
}

// ChangeEntry is a line of an Incident.
type ChangeEntry struct {
	Name, When      string
	HasOwnTime      bool // the values are about another time than the heading, so the line shows that time
	Value, Previous string
	Change          Change
	URL             string // where the page has more about the change; may be empty
	Command         string // a shell command that looks for the cause; may be empty
	Location        *Location
}

// Location is the topic, tool or other part that accounts for a change.
type Location struct {
	Name, Measure, URL      string
	Value, Previous, Change string
}

// Highlight names the largest item of a list, or the worst row of a table.
type Highlight struct {
	Name, Item, Value, Target string
	Worse                     bool
}
