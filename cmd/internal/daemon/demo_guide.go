package daemon

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
)

const demoGuide = `Open the report: http://%[1]s/report

It shows last week for two simulated bots. On Tuesday, the LLM provider of the bot bank had an outage.
On Thursday, the bot shop had a bad release. To investigate the release, run in another terminal:

  %[2]s why 'Containment rate' %[3]s
  %[2]s verdict %[3]s

The report's Segments table shows that the shop's "` + demoProblemSegment + `" users often need a human agent.
The demo now continues with live traffic.

  Status page    http://%[1]s/
  View metrics   curl -s http://%[1]s/metrics | grep ^bot_
  Send an event  %[4]s
  NATS server    %[5]s

Press Ctrl-C to stop.
`

// printDemoGuide prints the demo's addresses and the commands that investigate the bad release.
func (d *daemon) printDemoGuide(w io.Writer, story demoStory, natsURL string, settings *cli.SettingFlags) {
	connection := cli.ConnectionFlags(jetstream.Config{URLs: []string{natsURL}}, d.source)
	flags := strings.Join(slices.Concat(story.releaseFlags(), settings.SuggestedFlags(d.cfg), connection), " ")
	fmt.Fprintf(w, demoGuide, d.listener.Addr(), cli.SuggestedProgram(), flags, d.webOptions.SendCommand, natsURL)
}
