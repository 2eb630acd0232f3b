package verdictcmd

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/alecthomas/kingpin/v2"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/verdict"
)

// addToleranceFlags adds the flags that set how much slower and more expensive a release may be.
func addToleranceFlags(cmd *kingpin.CmdClause) *verdict.Tolerances {
	t := &verdict.Tolerances{}
	cmd.Flag("tolerance.cost", "How much the cost per chat may rise before the release counts as worse, as a percentage. "+
		"A rise of up to 0.0001 in the currency of the cost is always accepted.").Default("25%").SetValue((*percentage)(&t.Cost))
	cmd.Flag("tolerance.latency", "How much the response time may rise before the release counts as worse, as a percentage. "+
		"A rise of up to half a second is always accepted.").Default("25%").SetValue((*percentage)(&t.Latency))
	return t
}

// percentage is a flag value such as "25%", which it stores as 0.25.
type percentage float64

func (p *percentage) String() string { return strconv.FormatFloat(100*float64(*p), 'g', -1, 64) + "%" }

// Set requires the percent sign, because a bare 0.5 could mean 50% or 0.5%.
func (p *percentage) Set(text string) error {
	number, hasSign := strings.CutSuffix(text, "%")
	v, err := strconv.ParseFloat(number, 64)
	isAmbiguous := !hasSign && v != 0
	isInRange := v >= 0 && v <= maxPercentage // false for NaN
	if err != nil || isAmbiguous || !isInRange {
		return fmt.Errorf("invalid tolerance %q; use a percentage from 0%% to %d%%, such as 25%%", text, maxPercentage)
	}
	*p = percentage(v / 100)
	return nil
}

const maxPercentage = 1_000_000
