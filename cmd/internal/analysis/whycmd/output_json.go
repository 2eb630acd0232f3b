package whycmd

import (
	"encoding/json"
	"io"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/why"
)

// resultJSON is the JSON output of the why command. Every key is always present, and a value that is not known is null.
type resultJSON struct {
	Name          string        `json:"name"`
	Cases         string        `json:"cases"` // what the totals count, such as chats
	Description   string        `json:"description"`
	Since         *time.Time    `json:"since"`
	Until         *time.Time    `json:"until"`
	ExcludedAfter *time.Time    `json:"excluded_after"`
	Periods       []periodJSON  `json:"periods"` // set if only parts of a large stream were analyzed
	Overall       shareJSON     `json:"overall"`
	Current       *shareJSON    `json:"current"`
	Before        *shareJSON    `json:"before"`
	Causes        []causeJSON   `json:"causes"`
	Release       *releaseJSON  `json:"release"`
	ExampleChats  []exampleJSON `json:"example_chats"`

	MayBeOlder     bool          `json:"may_be_older"` // the problem may have begun in a part of the stream that was not read
	Rest           *changeJSON   `json:"rest"`         // the cases that match none of the causes
	Groups         []groupJSON   `json:"groups"`
	AbandonedChats []endingJSON  `json:"abandoned_chats"`
	UsualPatterns  []patternJSON `json:"usual_patterns"`
	RejectedEvents *rejectedJSON `json:"rejected_events"` // set if the share of rejected events clearly rose

	ExcludedChats  int          `json:"excluded_chats"`  // the number of chats that were active after ExcludedAfter
	Ended          *time.Time   `json:"ended"`           // set if the problem is over; Current then reaches only up to this time
	After          *shareJSON   `json:"after"`           // the cases since Ended
	EarlierOutages []outageJSON `json:"earlier_outages"` // left out of Before

	UnknownReason string `json:"unknown_reason,omitempty"` // set if the layout of a chat log dictates the KPI
}

type changeJSON struct {
	Status  why.Status `json:"status"`
	Current shareJSON  `json:"current"`
	Before  shareJSON  `json:"before"`
}

type groupJSON struct {
	Dimension string `json:"dimension"`
	Name      string `json:"name"`
	changeJSON
	ExpectedTotal int `json:"expected_total,omitempty"` // present if the group is affected because it grew
}

type endingJSON struct {
	Ending  string     `json:"ending"`
	Overall shareJSON  `json:"overall"`
	Current *shareJSON `json:"current"`
	Before  *shareJSON `json:"before"`
}

type patternJSON struct {
	Attributes []string   `json:"attributes"`
	Recurs     string     `json:"recurs"` // daily or weekly
	Since      *time.Time `json:"since"`
	Current    shareJSON  `json:"current"`
	Usual      shareJSON  `json:"usual"` // the same hours of earlier days or weeks
}

type outageJSON struct {
	Attributes []string   `json:"attributes"`
	From       *time.Time `json:"from"`
	To         *time.Time `json:"to"`
	shareJSON
}

type rejectedJSON struct {
	Since   *time.Time `json:"since"`
	Current shareJSON  `json:"current"`
	Before  shareJSON  `json:"before"`
}

type shareJSON struct {
	Affected int      `json:"affected"`
	Total    int      `json:"total"`
	Rate     *float64 `json:"rate"` // from 0 to 1
}

type causeJSON struct {
	Attributes    []string      `json:"attributes"`
	Widespread    bool          `json:"widespread"` // no attribute stands out
	Current       shareJSON     `json:"current"`
	Before        shareJSON     `json:"before"`
	ExpectedTotal *int          `json:"expected_total"` // set if the cause is a growth in traffic
	ExampleChats  []exampleJSON `json:"example_chats"`
	ByTime        bool          `json:"by_time,omitempty"`
	OneUser       bool          `json:"one_user,omitempty"`
	// These fields are present only if the cause was found by searching one channel alone.
	Description string     `json:"description,omitempty"`
	Since       *time.Time `json:"since,omitempty"`
	Ended       *time.Time `json:"ended,omitempty"`
}

type releaseJSON struct {
	Bot  string     `json:"bot"`
	Time *time.Time `json:"time"`
}

type exampleJSON struct {
	Chat string  `json:"chat"`
	URL  *string `json:"url"`
}

// writeJSON prints the result as one JSON object.
func (r *result) writeJSON(out io.Writer) error {
	doc := resultJSON{
		Name: r.question.Name(), Cases: r.question.Cases, Description: r.question.String(),
		Since: r.timeJSON(r.Since), Until: r.timeJSON(r.Until), ExcludedAfter: r.timeJSON(r.ExcludedAfter),
		Periods: r.periodsJSON(),
		Overall: newShareJSON(r.Overall), Causes: []causeJSON{}, ExampleChats: r.examplesJSON(r.Chats),
	}
	if !r.Since.IsZero() { // Without a start, the split into two periods is arbitrary.
		doc.Current = new(newShareJSON(r.Now))
		doc.Before = new(newShareJSON(r.Before))
	}
	for i := range r.Causes {
		c := &r.Causes[i]
		cause := causeJSON{
			Attributes: c.Values.Names(), Widespread: c.Values == nil, ByTime: c.ByTime, OneUser: c.OneUser,
			Current: newShareJSON(c.Share), Before: newShareJSON(c.Before), ExampleChats: r.examplesJSON(c.Chats),
		}
		if own := c.Separate; own != nil {
			cause.Description = own.Question.String()
			cause.Since = r.timeJSON(own.Since)
			cause.Ended = r.timeJSON(own.Ended)
		}
		if c.ExpectedCases > 0 {
			cause.ExpectedTotal = &c.ExpectedCases
		}
		doc.Causes = append(doc.Causes, cause)
	}
	if r.Release != nil {
		doc.Release = &releaseJSON{r.Release.Bot, r.timeJSON(r.Release.At)}
	}
	r.addDetailsJSON(&doc)
	if r.UnknownReason != "" {
		doc.markUnknown(r.UnknownReason)
	}
	encoder := json.NewEncoder(out)
	encoder.SetIndent("", "  ")
	encoder.SetEscapeHTML(false)
	return encoder.Encode(doc)
}

// markUnknown removes the rates, and keeps the numbers of cases.
func (doc *resultJSON) markUnknown(reason string) {
	doc.UnknownReason = reason
	doc.Rest = nil
	doc.Groups = []groupJSON{}
	doc.AbandonedChats = []endingJSON{}
	for _, share := range []*shareJSON{&doc.Overall, doc.Current, doc.Before, doc.After} {
		if share != nil {
			share.Rate = nil
		}
	}
}

// addDetailsJSON adds everything that the answer says besides its causes.
func (r *result) addDetailsJSON(doc *resultJSON) {
	doc.MayBeOlder = r.MayBeOlder
	doc.Groups = []groupJSON{}
	doc.AbandonedChats = []endingJSON{}
	doc.UsualPatterns = []patternJSON{}
	doc.EarlierOutages = []outageJSON{}
	doc.ExcludedChats = r.ExcludedChats
	if !r.Ended.IsZero() {
		doc.Ended = r.timeJSON(r.Ended)
		doc.After = new(newShareJSON(r.After))
	}
	for _, o := range r.Outages {
		doc.EarlierOutages = append(doc.EarlierOutages, outageJSON{o.Values.Names(), r.timeJSON(o.From), r.timeJSON(o.To), newShareJSON(o.Share)})
	}
	if r.Rest != nil {
		doc.Rest = new(newChangeJSON(r.Rest))
	}
	for _, b := range r.Breakdowns {
		for _, g := range b.Groups {
			doc.Groups = append(doc.Groups, groupJSON{b.Dimension.String(), g.Name, newChangeJSON(&g), g.ExpectedCases})
		}
	}
	for _, e := range r.Endings {
		ending := endingJSON{Ending: endingNames[e.Ending].key, Overall: newShareJSON(e.Overall)}
		if !r.Since.IsZero() {
			ending.Current = new(newShareJSON(e.Now))
			ending.Before = new(newShareJSON(e.Before))
		}
		doc.AbandonedChats = append(doc.AbandonedChats, ending)
	}
	for _, p := range r.Patterns {
		pattern := patternJSON{p.Values.Names(), "daily", r.timeJSON(p.Since), newShareJSON(p.Now), newShareJSON(p.Usual)}
		if p.Weekly {
			pattern.Recurs = "weekly"
		}
		doc.UsualPatterns = append(doc.UsualPatterns, pattern)
	}
	if rise := r.Rejections; rise != nil {
		doc.RejectedEvents = &rejectedJSON{r.timeJSON(rise.Since), newShareJSON(rise.Now), newShareJSON(rise.Before)}
	}
}

func newChangeJSON(g *why.Group) changeJSON {
	return changeJSON{g.Status, newShareJSON(g.Now), newShareJSON(g.Before)}
}

func newShareJSON(s why.Share) shareJSON {
	share := shareJSON{Affected: s.Bad, Total: s.All}
	if s.All > 0 {
		share.Rate = new(float64(s.Bad) / float64(s.All))
	}
	return share
}

func (r *result) timeJSON(t time.Time) *time.Time {
	if t.IsZero() {
		return nil
	}
	return new(t.In(r.zone))
}

func (r *result) examplesJSON(ids []string) []exampleJSON {
	examples := make([]exampleJSON, len(ids))
	for i, id := range ids {
		examples[i].Chat = id
		if r.link != "" {
			examples[i].URL = new(chatURL(r.link, id))
		}
	}
	return examples
}
