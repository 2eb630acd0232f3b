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
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

func simulateCommand(app *kingpin.Application) (string, cli.Command) {
	cmd := app.Command("simulate", "Generate simulated events.\n\n"+
		"This command simulates two bots, one for a shop and one for a bank. It publishes their events to the stream specified by "+
		"--nats.stream, using the first pattern in --nats.subjects. To publish to partitions, set --nats.subjects=bot.events.*.*.* "+
		"instead.")
	logs := cli.AddLogFlags(cmd, "info")
	broker := cli.AddNATSFlags(cmd)
	output := cmd.Flag("output", "Where to send the events. nats publishes them at the simulated pace. - prints them to standard "+
		"output, one per line, each with the time at which NATS would have stored it.").
		Default("nats").Enum("nats", "-")
	var sim simulate.Config
	var pace simulate.Pace
	var rateSet, limitSet bool
	cmd.Flag("seed", "Random seed. The same seed produces the same events.").Default("1").Uint64Var(&sim.Seed)
	cmd.Flag("rate", "Constant number of events to send per second. By default, traffic follows a daily and weekly pattern, "+
		"and --speed sets the pace.").PlaceHolder("NUMBER").IsSetByUser(&rateSet).
		Float64Var(&pace.Rate)
	cmd.Flag("speed", "Number of simulated seconds per real second.").Default("1").Float64Var(&pace.Speed)
	cmd.Flag("events", "Number of events to generate. By default, the simulation "+
		"runs until you stop it.").PlaceHolder("NUMBER").IsSetByUser(&limitSet).IntVar(&pace.Limit)
	cmd.Flag("chats-per-hour", "Average number of chats that start per simulated hour.").Default("1200").Float64Var(&sim.ChatsPerHour)
	start := cmd.Flag("start", "Time at which the simulation starts, in RFC 3339 format. Defaults to one minute ago, so that the first "+
		"events are sent immediately. The exporter does not use an event's own time if NATS stored the event more than a day "+
		"later. To simulate a longer history, save the events with --output=- and pass the file to a command such as backfill "+
		"--events.").PlaceHolder("TIME").String()
	ai := cmd.Flag("ai", "Also simulate AI agent runs, LLM calls, tool calls, guardrail checks and evaluations. This is the default. "+
		"--no-ai omits these events without changing the chats.").Default("true").Bool()
	cmd.Flag("outage-every", "Simulated time between the starts of two outages, such as 6h. Events that occur during an outage are "+
		"stored when it ends, but keep their original event times. "+
		"Requires --outage-length. 0s disables outages.").Default("0s").DurationVar(&sim.OutageEvery)
	cmd.Flag("outage-length", "Duration of each outage in simulated time, such as 20m. Must be shorter than --outage-every.").Default("0s").
		DurationVar(&sim.OutageLength)
	force := cmd.Flag("force", "Publish even if the stream has real events. Simulated events cannot be removed from the KPIs.").Bool()
	behavior := addBehaviorFlags(cmd)
	cmd.Flag("incident", simulate.IncidentHelp).PlaceHolder("KIND@START/LENGTH").SetValue((*simulate.Incidents)(&sim.Incidents))
	return cmd.FullCommand(), func(ctx context.Context, std console.Stdio) (int, error) {
		sim.Start = time.Now().Add(-time.Minute)
		sim.NoAI = !*ai
		if *start != "" {
			var err error
			if sim.Start, err = time.Parse(time.RFC3339, *start); err != nil {
				return 2, fmt.Errorf("--start=%s must be an RFC 3339 time, such as 2026-01-31T09:00:00Z", *start)
			}
		}
		var err error
		if sim.Adjust, err = behavior.adjust(); err != nil {
			return 2, err
		}
		if limitSet && pace.Limit <= 0 {
			return 2, fmt.Errorf("--events=%d must be greater than 0; omit the flag to generate events until you stop the command", pace.Limit)
		}
		if rateSet {
			err = cli.CheckPositive("rate", pace.Rate)
		}
		err = errors.Join(err, cli.CheckPositive("speed", pace.Speed), cli.CheckPositive("chats-per-hour", sim.ChatsPerHour),
			checkOutages(sim, rateSet))
		if err != nil {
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
		checked := source
		if strings.Count(pattern, "*") == 3 {
			checked.Stream += "_0" // Users are spread evenly, so the first partition stands for all.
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
		if !nc.IsConnected() { // Publishing fails only when the first event is due, which can take a while.
			log.Warn("failed to connect to NATS; retrying", "hint", jetstream.UnreachableRemedy+", or print the events with --output=-")
		}
		if !*force {
			if err := cli.CheckOnlySimulated(ctx, nc, checked); err != nil {
				return 1, err
			}
		}
		return 0, cli.PublishSimulated(ctx, simulate.New(sim), pace, nc, source.Stream, log)
	}
}

func checkOutages(c simulate.Config, rateSet bool) error {
	every := c.OutageEvery
	length := c.OutageLength
	switch {
	case every < 0 || length < 0:
		return fmt.Errorf("--outage-every=%v and --outage-length=%v must not be negative", every, length)
	case every == 0 && length == 0:
		return nil
	case every == 0 || length == 0:
		return errors.New("--outage-every and --outage-length must be used together; set both or neither")
	case length >= every:
		return fmt.Errorf("--outage-length=%v must be shorter than --outage-every=%v", length, every)
	case rateSet:
		return errors.New("--outage-every cannot be combined with --rate, which publishes at a constant rate; use --speed or " +
			"--chats-per-hour to increase traffic")
	}
	return nil
}

// behaviorFlags holds the flags that override the behavior of all simulated bots and users. The
// value of a flag that was not given is NaN.
type behaviorFlags struct{ handover, csat, modelErrors float64 }

func addBehaviorFlags(c cli.FlagSet) *behaviorFlags {
	f := &behaviorFlags{math.NaN(), math.NaN(), math.NaN()}
	c.Flag("handover-share", "Fraction of chats in which the user requests a handover to a human agent, from 0 to 1. Defaults to about "+
		"0.13.").PlaceHolder("FRACTION").Float64Var(&f.handover)
	c.Flag("csat-mean", "Average CSAT (customer satisfaction) rating, from 1 to 5. Defaults to about 4.").PlaceHolder("NUMBER").
		Float64Var(&f.csat)
	c.Flag("model-error-share", "Fraction of LLM calls that fail, from 0 to 1. By default, about 1% of calls fail, and most calls fail "+
		"during a simulated outage of the LLM provider.").PlaceHolder("FRACTION").Float64Var(&f.modelErrors)
	return f
}

func (f *behaviorFlags) adjust() (func(time.Time, string, string, *simulate.Behavior), error) {
	if f.handover < 0 || f.handover > 1 {
		return nil, fmt.Errorf("--handover-share=%g must be between 0 and 1", f.handover)
	}
	if f.csat < 1 || f.csat > 5 {
		return nil, fmt.Errorf("--csat-mean=%g must be between 1 and 5", f.csat)
	}
	if f.modelErrors < 0 || f.modelErrors > 1 {
		return nil, fmt.Errorf("--model-error-share=%g must be between 0 and 1", f.modelErrors)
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
