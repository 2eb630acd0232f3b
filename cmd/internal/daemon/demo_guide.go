package daemon

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
)

const demoGuide = `Open the report: http://%[1]s/report?token=%[9]s

It shows last week for two simulated bots. On Monday, the bot shop had a bad release. On Friday, the LLM
provider of the bot bank had an outage. To investigate the release, run in another terminal:

  %[2]s why 'Containment rate' %[3]s
  %[2]s verdict %[3]s

The second command exits with code 3, which means that the release made the KPIs worse.

The report's Segments table shows that the shop's "` + demoProblemSegment + `" users often need a human agent.

An incident is open now. See its likely cause: http://%[1]s/?token=%[9]s#incidents

Since a release of the bot bank at %[6]s, its tool %[7]q has been failing. For example chats, run:

  %[2]s why BotToolErrorsHigh %[8]s

The simulated traffic grows from month to month, and rises sharply an hour before this release, so that
the incident is detected at any time of day. The traffic is not its cause.

To see the alerts fire, run this command in the project's clone, and open the address that it prints:

  make prometheus SCRAPE_TARGET=%[1]s

The demo now continues with live traffic.

  Status page    http://%[1]s/
  View metrics   curl -s http://%[1]s/metrics | grep ^bot_
  Send an event  %[4]s
  NATS server    %[5]s

Press Ctrl-C to stop.
`

// printDemoGuide prints the demo's addresses and the commands that investigate the story's problems.
func (d *daemon) printDemoGuide(w io.Writer, story demoStory, natsURL string, settings *cli.SettingFlags) {
	connection := cli.ConnectionFlags(jetstream.Config{URLs: []string{natsURL}}, d.source)
	flags := func(first []string) string {
		return strings.Join(slices.Concat(first, settings.SuggestedFlags(d.cfg), connection), " ")
	}
	fmt.Fprintf(w, demoGuide, d.listener.Addr(), cli.SuggestedProgram(), flags(story.releaseFlags()), d.pageOptions.SendCommand, natsURL,
		story.incident.At.Format("15:04 MST"), story.incident.Tool, flags(story.incidentFlags()), d.report.demoToken)
}
