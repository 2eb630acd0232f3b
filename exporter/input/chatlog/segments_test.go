package chatlog

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// tableWithColumn returns two chats of two messages each. The last column has the given heading and cells.
func tableWithColumn(heading, cells string) string {
	table := "chat_id,time,role,text," + heading + "\n"
	for i, cell := range strings.Split(cells, ",") {
		table += fmt.Sprintf("c%d,2026-03-01 10:00:%02d,%s,Hello,%s\n", i/2, i, []string{"user", "bot"}[i%2], cell)
	}
	return table
}

func segmentsIn(t *testing.T, table string, flags ...string) string {
	t.Helper()
	var segments []string
	for _, e := range eventsOf(t, mustRead(t, strings.NewReader(table), parseFlags(t, flags))) {
		segments = append(segments, e.Segment)
	}
	return strings.Join(segments, ",")
}

func TestSegmentColumnIsRecognizedOnlyIfItNamesGroups(t *testing.T) {
	const names, none = "acme,acme,zeta,zeta", ",,,"
	for _, c := range []struct{ heading, cells, want string }{
		{"segment", names, names},
		{"Customer Segment", names, names},
		{"tenant", names, names},
		{"metadata.tenantId", names, names},
		{"tenant_id", "1,1,2,2", "1,1,2,2"},
		{"tenant_name", "Acme Inc.,,Zeta Ltd.,", "Acme Inc.,Acme Inc.,Zeta Ltd.,Zeta Ltd."},
		{"segment", ",acme,,", "acme,acme,,"},
		{"tenant", strings.Repeat("x", 200) + ",,,", strings.Repeat(strings.Repeat("x", 128)+",", 2) + ","},
		{"customer_id", names, none},
		{"account", names, none},
		{"email", names, none},
		{"segment_id", names, none},
		{"segments", "1,1,2,2", none},
		{"num_segments", "1,1,2,2", none},
		{"segment", "1,1,1,1", none},
		{"segment", "intro,body,intro,body", none},
		{"segment", "Where is my parcel?,,How do I pay?,", none},
		{"tenant", "true,true,false,false", none},
		{"tenant", "ann@example.org,,bob@example.org,", none},
	} {
		t.Run(c.heading+" "+c.cells, func(t *testing.T) { require.Equal(t, c.want, segmentsIn(t, tableWithColumn(c.heading, c.cells))) })
	}
}

func TestSegmentColumnMayVaryInHalfOfTheChats(t *testing.T) {
	for chats, want := range map[string]string{"a b|a a": "tenant", "a b a|a a": "tenant", "a b a|a b a|a a": "", "a b|a": ""} {
		rows := strings.NewReplacer("a", "user,a", "b", "bot,b").Replace(chats)
		log := readText(t, chatTable("role,tenant", strings.Split(rows, "|")...))
		require.Equal(t, want, columnFor(log, "segment"), chats)
	}
}

func TestSegmentColumnCanBeNamedOrTurnedOff(t *testing.T) {
	require.Equal(t, "1,1,3,3", segmentsIn(t, tableWithColumn("plan", "1,2,3,4"), "column segment=plan"), "a chat keeps its first segment")
	require.Equal(t, ",,,", segmentsIn(t, tableWithColumn("tenant", "a,a,b,b"), "column segment="))
}

func TestSegmentOfASkippedRowCountsAndChangesNoOtherMetric(t *testing.T) {
	const table = `chat_id,time,role,text,channel,topic,tenant
c1,,system,Start,api,setup,acme
c1,2026-03-01 10:00:01,user,Hello,,,
c1,2026-03-01 10:00:02,bot,Hi,,,
c2,2026-03-01 10:00:03,user,Hello,sms,,
c2,2026-03-01 10:00:04,system,Note,api,setup,zeta
c2,2026-03-01 10:00:05,bot,Hi,,,
c3,2026-03-01 10:00:06,system,Start,,,alone
`
	require.Equal(t, "acme,acme,zeta,zeta", segmentsIn(t, table))
	otherMetrics := func(flags ...string) []string {
		metrics := metricsOf(t, eventsOf(t, mustRead(t, strings.NewReader(table), parseFlags(t, flags))))
		return slices.DeleteFunc(strings.Split(metrics, "\n"), func(line string) bool { return strings.Contains(line, "segment") })
	}
	require.Equal(t, otherMetrics("column segment="), otherMetrics())
}

func TestSegmentOfASkippedRowGoesToTheChatOnItsChannel(t *testing.T) {
	require.Equal(t, ",,acme,acme", segmentsIn(t, `chat_id,time,role,text,channel,tenant
1,2026-03-01 10:00:00,user,Hello,web,
1,2026-03-01 10:00:01,bot,Hi,web,
1,2026-03-01 10:00:02,system,Start,telegram,acme
1,2026-03-01 10:00:03,user,Hello,telegram,
1,2026-03-01 10:00:04,bot,Hi,telegram,
`))
}

func TestEachVisitOfAUserHasItsOwnSegment(t *testing.T) {
	require.Equal(t, "free,free,pro,pro", segmentsIn(t, `user_id,time,question,answer,plan
u1,2026-03-01 10:00:00,Hello,Hi,free
u1,2026-03-02 10:00:00,Hello,Hi,pro
`, "column segment=plan"))
}

func TestSegmentsOfSingleUsersArePointedOut(t *testing.T) {
	summary := func(segments int, flags ...string) Summary {
		table := "user_id,time,question,answer,tenant\n"
		for i := range 30 {
			table += fmt.Sprintf("u%d,2026-03-01 10:00:00,Hello,Hi,t%d\n", i, i%segments)
		}
		return mustRead(t, strings.NewReader(table), parseFlags(t, flags)).Summary
	}
	require.Contains(t, summary(26).Columns, Column{Meaning: "segment", Name: "tenant"})
	require.Contains(t, summary(27).Columns, Column{Meaning: "segment", Name: "tenant", Note: personalSegmentsNote})
	require.Empty(t, summary(27).Warnings)
	require.Empty(t, summary(26, "column segment=tenant").Warnings)
	require.Len(t, summary(27, "column segment=tenant").Warnings, 1)
}
