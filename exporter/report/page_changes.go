package report

// WhyCommand returns a shell command that looks for the cause of a change in a KPI, for the given bot, channel and time range.
// It returns "" if there is no such command.
type WhyCommand func(kpi string, of Pair, span TimeRange) string

// changeList lists the significant changes that have the same verdict.
type changeList struct {
	Title, Verdict, Note string
	Figures              []figure // ID is the target of the link
}

// changeLists returns the lists of the summary's changes.
func (b *pageBuilder) changeLists(s *summary) (lists []changeList) {
	const worseTitle = "What got worse"
	if s.noChangeNote != "" {
		return []changeList{{Title: "What got worse or better", Note: s.noChangeNote}}
	}
	if len(s.worse.changes) > 0 {
		lists = append(lists, b.changeList(worseTitle, "worse", s.worse))
	} else if len(s.better.changes) > 0 && s.better.note == "" && len(s.evaluators.changes) == 0 {
		lists = append(lists, changeList{Title: worseTitle, Note: "No rate or score got significantly worse."})
	}
	if len(s.better.changes) > 0 {
		lists = append(lists, b.changeList("What got better", "better", s.better))
	}
	if len(s.evaluators.changes) > 0 {
		lists = append(lists, b.changeList("Evaluation scores that changed", "", s.evaluators))
	}
	return lists
}

func (b *pageBuilder) changeList(title, verdict string, group changeGroup) changeList {
	list := changeList{Title: title, Verdict: verdict, Note: group.note}
	for i := range group.changes {
		c := &group.changes[i]
		f := figure{Label: c.bot(), Name: c.subject(), Note: c.when, Change: newChangeView(&c.Row, verdict)}
		f.Value, f.Previous = FormatValue(c.Unit, c.Value), FormatValue(c.Unit, c.Previous)
		if rows := b.rowsOf(c.KPI); rows != nil && c.Item == "" && !b.isEmptyModule(rows[0].Module) {
			f.ID = kpiAnchor(c.KPI)
		}
		list.Figures = append(list.Figures, f)
	}
	return list
}
