package verdict

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/analysistest"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
)

func TestDictatedKPIIsHiddenUnlessItIsWorse(t *testing.T) {
	analysistest.EnterExampleDir(t)
	in := analysistest.OpenFile(t, "pairs.csv")
	worse := Change{KPI: collectors.KPI{Name: chats.SingleMessageRate.Name}, Assessment: Worse}
	shared := Comparison{KPIs: []Change{{KPI: collectors.KPI{Name: "Containment rate"}}, worse}}
	r := Result{Comparison: shared, Bots: []BotResult{{Comparison: shared}}}
	require.NoError(t, hideDictatedKPIs(in, &r))
	want := Comparison{KPIs: []Change{worse}, NotMeasured: []string{"Containment rate"}}
	require.Equal(t, want, r.Comparison)
	require.Equal(t, want, r.Bots[0].Comparison)
}

func TestContainmentWithoutHandoversOrFallbacksIsComparedOnlyIfItChanged(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("log.csv", []byte("chat,role,time\nc,user,1740823200\nc,bot,1740823201\n"), 0o600))
	in := analysistest.OpenFile(t, "log.csv")
	for assessment, want := range map[string][]string{Worse: nil, Better: nil, NotSignificant: {"Containment rate"}} {
		var r Result
		r.KPIs = []Change{{KPI: collectors.Containment, Assessment: assessment}}
		require.NoError(t, hideDictatedKPIs(in, &r))
		require.Equal(t, want, r.NotMeasured, assessment)
	}
}
