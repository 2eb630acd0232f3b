package times

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

// Each column lies on one side of a rule's limit. A prefix such as "5*" repeats a cell, and a prefix such as "dmy " is --date-order.
var borderlineColumns = []string{
	"19*2026-11-17 10:00|x", "18*2026-11-17 10:00|x",
	"19*2026-11-17 10:00|2026-11-17 10:00 XYZ", "19*2026-11-17 10:00|2*2026-11-17 10:00 XYZ",
	"19*2026-11-17 10:00|2026-11-17 10:00 XYZ|x", "19*2026-11-17 10:00|10:00|x", "19*2026-11-17 10:00|46343|x",
	"19*2026-11-17 10:00|2026-11-17|x", "19*2026-11-17 10:00|1.52E+12|x",
	"dmy 19*17/11/2026 10:00Z|11/17/2026 10:00Z|x", "dmy 3*17/11/2026 10:00Z|11/17/2026 10:00Z",
	"2026-11-17 10:00 XYZ|2026-11-17 10:00 IST|2026-11-17 10:00 CST", "17/11/2026 10:00 CET", "11/17/2026 10:00 CET",
	"4*1794924000", "5*1794924000", "5*1794924000|1794924001", "5*1794924000|4*2026-11-17 10:00", "5*1794924000|5*2026-11-17 10:00",
	"4*2026-11-17 00:00", "5*2026-11-17 00:00 UTC", "1.794924301E9|1794924302|1.7949E9",
	"5*46343.6284", "46343.62851|4*46343.5", "46343.6284751", "46343.62847512", "46343", "19*46343.62851|46343|x", "46343.5|17/11/2026 10:00",
	"2026-11-17", " 10:00 ", "75:30.5", "nothing", "0", "12:99:99", "at 99:99 sharp", strings.Repeat("99:", 22),
	"03/03/2026 10:00|03/04/2026 10:00", "03/03/2026 10:00", "13/04/2026 10:00|04/14/2026 10:00",
	"13/04/12 10:00", "12.04.11 10:00", "26/04/25 10:00", "27/04/25 10:00", "25/04/25 10:00", "25/04/26 10:00", "25/04/27 10:00",
	"25/04/20 10:00|26/04/20 10:00", "26/04/26 10:00|25/04/20 10:00|26/04/26 10:00", "20/04/10 10:00|12/04/11 10:00|20/04/10 10:00",
	"20/04/27 10:00|20/04/21 10:00", "27/04/10 10:00|20/04/11 10:00", "ymd 32/04/01 10:00",
	"2*2026-10-25 02:30|2026-10-25 04:00", "3*2026-03-29 02:30|2026-03-29 04:00",
}

func TestBorderlineColumns(t *testing.T) {
	var out strings.Builder
	for _, text := range borderlineColumns {
		fmt.Fprintln(&out, text)
		order, cells := expand(text)
		c := observe(t, "Europe/Rome", order, cells...)
		if err := c.decide(testNow); err != nil {
			fmt.Fprintf(&out, "\trefused: %v\n", err)
			continue
		}
		parsed := slices.Compact(strings.Split(parseAll(c, cells...), "|"))
		fmt.Fprintf(&out, "\t%s (%s)\n", strings.Join(parsed, "|"), c.Describe())
		for _, warning := range c.Warnings() {
			fmt.Fprintf(&out, "\twarning: %s\n", warning)
		}
	}
	golden.File(t, "testdata/borderline.golden", out.String())
}

func expand(text string) (order Order, cells []string) {
	name, rest, _ := strings.Cut(text, " ")
	if order, _ = ParseOrder(name); order != Unknown {
		text = rest
	}
	for cell := range strings.SplitSeq(text, "|") {
		n := 1
		if count, repeated, ok := strings.Cut(cell, "*"); ok {
			n, _ = strconv.Atoi(count)
			cell = repeated
		}
		cells = append(cells, slices.Repeat([]string{cell}, n)...)
	}
	return order, cells
}

func TestOnlyTheYears1990To2099LookLikeTimes(t *testing.T) {
	for cell, want := range map[string]bool{
		"1989-12-31 23:59": false, "1990-01-01 00:01": true, "2099-12-31 23:59": true, "2100-01-01 00:01": false,
		"32873.5": false, "32874.5": true, "73050.5": true, "73051.5": false,
		" 1794924300 ": true, "1.52E+12": true, "46343.5 15:05": false, "46343 noon": false, "46343 2026-11-17 15:05": false,
	} {
		assert.Equal(t, want, Looks(cell), cell)
	}
}
