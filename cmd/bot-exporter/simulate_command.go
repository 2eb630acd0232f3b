package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"strings"
	"time"

	"github.com/alecthomas/kingpin/v2"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
)

func simulateCommand(app *kingpin.Application) (string, cli.Command) {
	cmd := app.Command("simulate", "Simulate the events of a shop and a bank assistant, and publish them to --nats.stream under the first "+
		"of --nats.subjects, or to partitions with --nats.subjects=bot.events.*.*.*. The same seed gives the same events.")
	logs, broker := cli.AddLogFlags(cmd, "info"), cli.AddNATSFlags(cmd)
	output := cmd.Flag("output", "nats publishes the events in simulated time; - prints them with their stored times, one per line.").
		Default("nats").Enum("nats", "-")
	var sim simulate.Config
	var pace simulate.Pace
	var rateSet, limitSet bool
	cmd.Flag("seed", "Random seed.").Default("1").Uint64Var(&sim.Seed)
	cmd.Flag("rate", "Events per second, evenly; without it, traffic follows day and week at --speed.").IsSetByUser(&rateSet).
		Float64Var(&pace.Rate)
	cmd.Flag("speed", "Simulated seconds per second.").Default("1").Float64Var(&pace.Speed)
	cmd.Flag("events", "How many events; without it, traffic goes on until stopped.").IsSetByUser(&limitSet).IntVar(&pace.Limit)
	cmd.Flag("chats-per-hour", "Mean number of chats begun in an hour.").Default("1200").Float64Var(&sim.ChatsPerHour)
	start := cmd.Flag("start", "Start of the simulated time, RFC 3339. Empty means a minute ago, so that events come at once. NATS stores "+
		"them now, and what happened more than a day before counts as of then: for a longer past, print them with --output=- and read the file "+
		"with --events.").String()
	ai := cmd.Flag("ai", "Simulate what happens behind the chats, too: runs of agents, language models, tools, guardrails and evaluations. "+
		"--no-ai leaves it out; the chats stay the same.").Default("true").Bool()
	cmd.Flag("outage-every", "Simulated time from the start of one outage to the start of the next, such as 6h; needs --outage-length. "+
		"Events of an outage are stored at its end, with their own event times. 0 means no outages.").Default("0s").DurationVar(&sim.OutageEvery)
	cmd.Flag("outage-length", "Length of each outage in simulated time, such as 20m; shorter than --outage-every.").Default("0s").
		DurationVar(&sim.OutageLength)
	behavior := addBehaviorFlags(cmd)
	cmd.Flag("incident", simulate.IncidentHelp).PlaceHolder("KIND@START/LENGTH").SetValue((*simulate.Incidents)(&sim.Incidents))
	return cmd.FullCommand(), func(ctx context.Context, std cli.Stdio) (int, error) {
		sim.Start, sim.NoAI = time.Now().Add(-time.Minute), !*ai
		if *start != "" {
			var err error
			if sim.Start, err = time.Parse(time.RFC3339, *start); err != nil {
				return 2, fmt.Errorf("--start=%s is not an RFC 3339 time, such as 2026-01-31T09:00:00Z", *start)
			}
		}
		var err error
		if sim.Adjust, err = behavior.adjust(); err != nil {
			return 2, err
		}
		if limitSet && pace.Limit <= 0 {
			return 2, fmt.Errorf("--events=%d must be greater than 0; leave it out for traffic without end", pace.Limit)
		}
		if rateSet {
			err = cli.CheckPositive("rate", pace.Rate)
		}
		if err = errors.Join(err, cli.CheckPositive("speed", pace.Speed), cli.CheckPositive("chats-per-hour", sim.ChatsPerHour),
			checkOutages(sim, rateSet)); err != nil {
			return 2, err
		}
		source, err := broker.SourceOptions()
		if err != nil {
			return 2, err
		}
		pattern := source.Subjects[0]
		// A pattern such as bot.events.*.*.* selects partitioned publishing, with wildcards for
		// bot, channel and user. The NATS server then chooses the stream for each event, so no
		// particular stream is expected.
		if strings.Count(pattern, "*") == 3 {
			pattern, pace.Keyed = strings.CutSuffix(pattern, ".*")
			source.Stream = ""
		}
		if pace.Subject, err = simulate.SubjectsLike(pattern); err != nil {
			return 2, fmt.Errorf("--nats.subjects: %w", err)
		}
		if *output == "-" {
			return 0, printEvents(ctx, simulate.New(sim), pace, std.Out)
		}
		log := logs.NewLogger(std.Err).Logger
		nc, err := jetstream.Connect(ctx, broker.ConnectionConfig("bot-exporter simulate", log))
		if err != nil {
			return 1, err
		}
		defer nc.Close()
		return 0, cli.PublishSimulated(ctx, simulate.New(sim), pace, nc, source.Stream, log)
	}
}

func checkOutages(c simulate.Config, rateSet bool) error {
	switch every, length := c.OutageEvery, c.OutageLength; {
	case every < 0 || length < 0:
		return fmt.Errorf("--outage-every=%v and --outage-length=%v must not be negative", every, length)
	case every == 0 && length == 0:
		return nil
	case every == 0 || length == 0:
		return errors.New("--outage-every and --outage-length need each other; give both or neither")
	case length >= every:
		return fmt.Errorf("--outage-length=%v must be shorter than --outage-every=%v", length, every)
	case rateSet:
		return errors.New("--outage-every does not work with --rate, which publishes evenly; use --speed or --chats-per-hour for more traffic")
	}
	return nil
}

// behaviorFlags holds the flags that override the behavior of all simulated bots and users. The
// value of a flag that was not given is NaN.
type behaviorFlags struct{ handover, csat, modelErrors float64 }

func addBehaviorFlags(c cli.FlagSet) *behaviorFlags {
	f := &behaviorFlags{math.NaN(), math.NaN(), math.NaN()}
	c.Flag("handover-share", "Share of chats in which the user asks for a human, 0 to 1; about 0.13 by default.").Float64Var(&f.handover)
	c.Flag("csat-mean", "Mean CSAT vote, 1 to 5; about 4 by default.").Float64Var(&f.csat)
	c.Flag("model-error-share", "Share of calls of language models that fail, 0 to 1; by default about 0.01, and most calls while a "+
		"provider has one of its outages.").Float64Var(&f.modelErrors)
	return f
}

func (f *behaviorFlags) adjust() (func(time.Time, string, string, *simulate.Behavior), error) {
	if f.handover < 0 || f.handover > 1 {
		return nil, fmt.Errorf("--handover-share=%g is not between 0 and 1", f.handover)
	}
	if f.csat < 1 || f.csat > 5 {
		return nil, fmt.Errorf("--csat-mean=%g is not between 1 and 5", f.csat)
	}
	if f.modelErrors < 0 || f.modelErrors > 1 {
		return nil, fmt.Errorf("--model-error-share=%g is not between 0 and 1", f.modelErrors)
	}
	return func(_ time.Time, _, _ string, b *simulate.Behavior) {
		if !math.IsNaN(f.handover) {
			b.HandoverShare = f.handover
		}
		if !math.IsNaN(f.csat) {
			b.CSATMean = f.csat
		}
		if !math.IsNaN(f.modelErrors) {
			b.ModelErrorShare = f.modelErrors
		}
	}, nil
}

// printEvents writes simulated events to w at pace.Rate, or as fast as possible if no rate is set.
func printEvents(ctx context.Context, sim *simulate.Simulator, pace simulate.Pace, w io.Writer) error {
	if pace.Rate <= 0 {
		n := pace.Limit
		if n <= 0 {
			n = -1
		}
		return cli.IgnoreCanceled(ctx, sim.NDJSON(ctx, w, n))
	}
	out := bufio.NewWriter(w)
	err := sim.Publish(ctx, pace, func(m simulate.Message) error {
		_, _ = out.Write(append(m.Data, '\n'))
		return out.Flush()
	})
	return cli.IgnoreCanceled(ctx, err)
}
