package report

import (
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
)

// ChatValue is the monetary value of a chat that needed no human agent. The dashboards have an
// equivalent setting.
type ChatValue struct {
	Amount   float64
	Currency string
}

var valuePattern = regexp.MustCompile(`^(\d+(?:\.\d+)?) ?([A-Z]{3})$`)

// ParseValue parses an amount and a currency, such as "4 EUR". It returns the zero value for an
// empty string.
func ParseValue(text string) (v ChatValue, err error) {
	if text == "" {
		return v, nil
	}
	if m := valuePattern.FindStringSubmatch(text); m != nil {
		v.Currency = m[2]
		v.Amount, err = strconv.ParseFloat(m[1], 64)
	}
	if v.Amount <= 0 || err != nil {
		return v, fmt.Errorf("expected a positive amount and a three-letter uppercase currency code, such as '4 EUR', but "+
			"got %q", text)
	}
	return v, nil
}

// periodValues holds a value for the previous period and for the current period, in the order of the
// time spans of the summary query.
type periodValues [2]float64

// per divides v by o.
func (v periodValues) per(o periodValues) periodValues { return periodValues{v[0] / o[0], v[1] / o[1]} }

// ifKnown marks a cost of 0 as missing. Costs stay at 0 if prices are unknown, so 0 does not mean
// that the calls were free.
func (v periodValues) ifKnown() periodValues {
	for i := range v {
		if v[i] == 0 {
			v[i] = math.NaN()
		}
	}
	return v
}

// moneySaved returns the "Money saved" section of the summary page. The saving is the value of the
// chats that needed no human agent, had no repeat contact and were not rated badly, minus the LLM
// cost. Costs in other currencies are listed separately and are not subtracted.
func (r *Report) moneySaved() Table {
	t := comparisonTable("Money saved", r.isCompared())
	t.fixedOrder = true
	if s := r.missingSignal(&collectors.Containment, Pair{}); s != nil {
		return Table{Title: t.Title, Note: "Unknown, because " + r.chatLog().Explain(s)}
	}
	if r.awaitsOutcomes(Pair{}, r.Period.TimeRange) {
		return Table{Title: t.Title, Note: "Unknown, because " + openChatsReason + "."}
	}
	_, missing := r.comparisonGap()
	if r.result.expired.isWrong(&collectors.ChatsWithoutRecontact, r.Period.TimeRange, 0) {
		return Table{Title: t.Title, Note: "Unknown, because repeat contacts cannot be identified without the " + r.expiredEvents().Name + "."}
	}
	missing = missing || r.result.expired.isWrong(&collectors.ChatsWithoutRecontact, r.Period.Previous(r.Period.TimeRange), 0)
	add := func(name string, u collectors.Unit, v periodValues) {
		row := Row{Unit: u, Previous: v[0], Value: v[1]}
		if missing {
			row.Previous = math.NaN()
		}
		t.addComparison(name, &row)
	}
	chats := r.totals(collectors.ChatsWithoutRecontact)[""]
	costs := r.totals(collectors.Cost)
	own := r.value.Currency
	showsOnlyZeros := func(v periodValues) bool {
		showsPrevious := !missing && v[0] != 0
		return v[1] == 0 && !showsPrevious
	}
	maps.DeleteFunc(costs, func(_ string, v periodValues) bool { return showsOnlyZeros(v) })
	currencies := slices.Sorted(maps.Keys(costs))
	foreign := slices.DeleteFunc(slices.Clone(currencies), func(c string) bool { return c == own })

	counted := chats
	badlyRated := periodValues{}
	for i, bad := range r.result.Summary.BadlyRated {
		// A chat whose user came back has already been subtracted as a repeat contact.
		counted[i] = max(0, chats[i]-bad.Closed+bad.CameBack)
		badlyRated[i] = bad.Closed
	}
	var net periodValues
	for i := range net {
		net[i] = counted[i]*r.value.Amount - costs[own][i]
	}
	add("Net savings in "+own, collectors.UnitMoney, net)
	for _, currency := range foreign {
		add("LLM cost in "+currency+" (not subtracted)", collectors.UnitMoney, costs[currency].ifKnown())
	}
	const perChat = "LLM cost of a chat without repeat contact"
	for _, currency := range currencies {
		add(perChat+" in "+currency, collectors.UnitMoney, costs[currency].ifKnown().per(chats))
	}
	if len(currencies) == 0 {
		add(perChat, collectors.UnitMoney, periodValues{}.ifKnown())
	}
	for _, line := range []struct {
		name   string
		values periodValues
	}{{collectors.UnpricedCalls.Name, r.totals(collectors.UnpricedCalls)[""]}, {"Badly rated chats (not counted)", badlyRated}} {
		showsPrevious := !missing && line.values[0] > 0
		if line.values[1] > 0 || showsPrevious {
			add(line.name, collectors.UnitCount, line.values)
		}
	}
	t.Note = r.moneySavedNote(foreign)
	return t
}

// moneySavedNote explains the net savings. foreign lists the currencies whose costs are not subtracted.
func (r *Report) moneySavedNote(foreign []string) string {
	note := "Net savings are the value of the chats without repeat contact, minus all LLM costs in the same currency. A " +
		"chat without repeat contact was contained or resolved, and its user did not return within " + formatWindow(r.recontact) + "."
	note += " A user who leaves at a menu counts as contained, so the savings are too high for bots with menus or forms."
	if r.result.Summary.BadlyRated == nil {
		note += " Badly rated chats count too, because Prometheus cannot link ratings to outcomes. A report from events leaves them out."
	} else {
		note += " Chats with more thumbs down than up, or with a CSAT rating of 1 or 2, add no value."
	}
	if len(foreign) > 0 {
		note += " The real savings are lower, because LLM costs in " + strings.Join(foreign, ", ") + " are not converted or subtracted."
	}
	return note + r.missingCostsNote()
}

// formatWindow formats a whole number of minutes in the largest unit that divides it, such as "3 days" or "90 minutes".
func formatWindow(window time.Duration) string {
	const day = 24 * time.Hour
	count := window / time.Minute
	unit := "minute"
	switch {
	case window%day == 0:
		count = window / day
		unit = "day"
	case window%time.Hour == 0:
		count = window / time.Hour
		unit = "hour"
	}
	if count == 1 {
		return "1 " + unit
	}
	return fmt.Sprintf("%d %ss", count, unit)
}

// totals sums a KPI of the summary page over all bots. The result is keyed by list item, such as a
// currency, or by "" if the KPI is not a list. It reads the source's result, because the report's
// rows omit items that occur only in the previous period.
func (r *Report) totals(k collectors.KPI) map[string]periodValues {
	i := slices.IndexFunc(r.perBot, func(b kpiByBot) bool { return b.Name == k.Name })
	if i < 0 {
		return nil
	}
	sums := map[string]periodValues{}
	values := r.result.Summary.Values
	kpi := r.perBot[i].index
	for _, group := range values.groups(kpi) {
		item := k.ItemName(splitLabels(group, 1+len(k.GroupBy))[1:])
		sum := sums[item]
		for span := range sum {
			sum[span] += zeroIfUnknown(values.at(cell{kpi, span, group}))
		}
		sums[item] = sum
	}
	return sums
}
