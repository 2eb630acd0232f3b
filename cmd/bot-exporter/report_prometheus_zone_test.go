package main

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promserver"
)

func TestReportFromPrometheusUsesTheZoneOfTheExporter(t *testing.T) {
	var page strings.Builder
	for job, zone := range map[string]string{"east": "Asia/Tokyo", "west": "America/Lima", "moved": "Europe/Rome", "backfilled": "", "odd": "Mars"} {
		target := promserver.NewTarget(fmt.Sprintf("job=%q", job), 1, 0, 60)
		target.WriteExporter(&page)
		if zone != "" {
			target.Write(&page, fmt.Sprintf(`bot_exporter_time_zone_info{zone="cloud-1a",time_zone=%q,`, zone), promserver.Constantly(1))
		}
	}
	now := time.Now()
	for at := now.Add(-time.Minute); at.Before(now.Add(time.Hour)); at = at.Add(time.Minute) {
		fmt.Fprintf(&page, `bot_exporter_time_zone_info{job="moved",time_zone="Asia/Kolkata"} 1 %d`+"\n", at.Unix())
	}
	server := prometheusWith(t, page.String())
	t.Setenv("TZ", "Africa/Lagos")

	for name, c := range map[string]struct{ jobs, flag, zone, warning string }{
		"stopped exporter":   {jobs: "east", zone: "Asia/Tokyo"},
		"running exporter":   {jobs: "moved|west", zone: "Asia/Kolkata"},
		"flag":               {jobs: "east", flag: "--time.zone=UTC", zone: "UTC"},
		"configuration file": {jobs: "east", flag: "--config.file=" + testutil.TempFile(t, "c.yml", "time: {zone: UTC}"), zone: "UTC"},
		"example file":       {jobs: "west", flag: "--config.file=../../deploy/bot-exporter.yml", zone: "America/Lima"},
		"no zone":            {jobs: "backfilled", zone: "Africa/Lagos"},
		"several zones":      {jobs: "east|west", zone: "Africa/Lagos", warning: "several zones (America/Lima, Asia/Tokyo)"},
		"unknown zone":       {jobs: "odd", zone: "Africa/Lagos", warning: "ignoring the exporter's time zone"},
	} {
		t.Run(name, func(t *testing.T) {
			args := []string{"report", server, fmt.Sprintf("--prometheus.selector=job=~%q", c.jobs), "--from=2026-03-11", "--to=2026-03-11"}
			code, out, stderr := runCommand(t, "", append(args, strings.Fields(c.flag)...)...)
			require.Equal(t, 0, code, stderr)
			assert.Contains(t, out, "Dates and times are in the "+c.zone+" time zone.")
			if c.warning == "" {
				assert.Empty(t, stderr)
			}
			assert.Contains(t, stderr, c.warning)
		})
	}
}
