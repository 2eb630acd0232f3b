package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"text/template"

	"github.com/alecthomas/kingpin/v2"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/cmd/internal/streams"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/partition"
)

func partitionsCommand(app *kingpin.Application) (string, cli.Command) {
	cmd := app.Command("partitions", "Print what NATS, Prometheus and Helm need so that several exporters share the events. With --create "+
		"or --check, do it or check it instead.")
	settings, broker, prefix := &cli.SettingFlags{File: cli.AddConfigFlag(cmd)}, cli.AddNATSFlags(cmd), cli.AddPartitionPrefixFlag(cmd)
	count := cmd.Flag("count", "Number of partitions.").Required().Int()
	replicas := cmd.Flag("replicas", "Servers that hold each stream: 1 to 5, or auto, which means 3 in a cluster of three or more servers "+
		"and 1 otherwise. What is printed says 3 for auto.").
		Default("auto").Enum("auto", "1", "2", "3", "4", "5")
	maxBytes := cli.AddMaxBytesFlag(cmd)
	show := cmd.Flag("show", "Print only one part: "+strings.Join(sectionNames(), ", ")+".").
		Default("all").Enum(append(sectionNames(), "all")...)
	create := cmd.Flag("create", "Create the streams that are missing.").Bool()
	check := cmd.Flag("check", "Compare streams and mappings of a running cluster with --count. It publishes nothing. Exit code 1 when "+
		"something is wrong.").Bool()
	return cmd.FullCommand(), func(ctx context.Context, std cli.Stdio) (int, error) {
		cfg, err := settings.Config(std.Warn)
		if err != nil && cli.Inherited("BOT_EXPORTER_CONFIG_FILE", *settings.File) {
			std.Warn(fmt.Sprintf("ignoring BOT_EXPORTER_CONFIG_FILE and using the default events.max_bytes; correct the file or unset the "+
				"variable: %s", err))
			cfg, err = config.Defaults(), nil
		}
		source, natsErr := broker.SourceOptions()
		switch err = errors.Join(err, natsErr); {
		case err != nil:
			return 2, err
		case *count < 1:
			return 2, fmt.Errorf("--count=%d must be 1 or more", *count)
		}
		p := streams.Partitions{Count: *count, Prefix: *prefix, Published: source.Subjects,
			Template: jetstream.StreamSettings{API: source.API, Name: source.Stream, MaxBytes: maxBytes(), MaxEventSize: cfg.Events.MaxSize}}
		p.Template.Replicas, _ = strconv.Atoi(*replicas) // "auto" yields 0, which selects the replica count by cluster size.
		mappings, err := partition.Mappings(p.Published, p.Prefix, p.Count)
		if err != nil {
			return 2, fmt.Errorf("--nats.subjects: %w", err)
		}
		connection := broker.ConnectionConfig("bot-exporter partitions", nil)
		if *create {
			if err := createPartitions(ctx, connection, &p, std.Out); err != nil {
				return 1, err
			}
		}
		if *check {
			return checkPartitions(ctx, connection, &p, std.Out)
		}
		if *create {
			return 0, nil
		}
		return 0, printPartitions(std.Out, &p, mappings, connection.InboxPrefix, *show)
	}
}

func createPartitions(ctx context.Context, connection jetstream.Config, p *streams.Partitions, out io.Writer) error {
	nc, err := jetstream.Connect(ctx, connection)
	if err != nil {
		return err
	}
	defer nc.Close()
	names, err := p.Create(ctx, nc)
	fmt.Fprintf(out, "created %d of %d streams: %s\n", len(names), p.Count, cmp.Or(strings.Join(names, " "), "none"))
	return err
}

func checkPartitions(ctx context.Context, connection jetstream.Config, p *streams.Partitions, out io.Writer) (code int, err error) {
	servers, found, err := p.Check(ctx, connection)
	if err != nil {
		return 1, err
	}
	problems := 0
	for _, f := range found {
		kind := "hint"
		if f.Fatal {
			kind = "wrong"
			problems++
		}
		fmt.Fprintf(out, "%s: %s\n", kind, f.Text)
	}
	if problems > 0 {
		return 1, errors.New("streams and mappings do not fit " + strconv.Itoa(p.Count) + " partitions")
	}
	fmt.Fprintf(out, "streams and mappings fit %d partitions; servers asked: %s\n", p.Count, strings.Join(servers, " "))
	return 0, nil
}

// configSection is a piece of configuration that the partitions command prints. Its text is a
// template.
type configSection struct {
	name, title, text string
}

func sectionNames() (names []string) {
	for _, p := range configSections {
		names = append(names, p.name)
	}
	return names
}

var configSections = []configSection{
	{"server", "Configuration of each NATS server: in the account of the bots, or at the top level if there are no accounts", `mappings: {
{{range $from, $to := .Mappings}}  "{{$from}}": "{{$to}}"
{{end}}}
`},
	{"account", "The same as claims of the account, where accounts are JWTs", `{{.Claims}}
`},
	{"permissions", "All that a NATS user of the exporters may do. The last subjects are for --nats.tick", `permissions: {
  publish: [
{{range .Publish}}    "{{.}}"
{{end}}  ]
  subscribe: ["{{.Inbox}}.>"]
}
`},
	{"bots", "What NATS users of the bots must be allowed to publish: the server compares the subject that the mapping makes", `publish: [{{.Bots}}]   # for the bot shop alone: {{.Shop}}
`},
	{"streams", "Streams, for the nats CLI. A single server needs --replicas=1. Or run this command with --create", `{{range .Streams}}nats stream add --config=/dev/stdin <<'END'
{{.}}
END
{{end}}`},
	{"prometheus", "Prometheus: each exporter is a target. Exporters of other partitions, or of the whole stream, need another job", `scrape_configs:
  - job_name: {{.Job}}
    honor_labels: true   # where a target has a label such as channel or version, too, the exporter's counts
    static_configs: [{targets: [{{range $i := .Numbers}}{{if $i}}, {{end}}"{{$.Job}}-{{$i}}:9850"{{end}}]}]
`},
	{"helm", "Values of the Helm chart", `partitions: {{len .Numbers}}
`},
}

// printPartitions prints the configuration for a partitioned setup. The last argument is the value
// of --show, which names the section to print. If it is "all", every section is printed under its
// title.
func printPartitions(out io.Writer, p *streams.Partitions, mappings map[string]string, inbox, only string) error {
	type destination struct {
		Subject string `json:"subject"`
		Weight  int    `json:"weight"`
	}
	claims := map[string][]destination{}
	for _, from := range slices.Sorted(maps.Keys(mappings)) {
		claims[from] = []destination{{mappings[from], 100}}
	}
	data := struct {
		Mappings map[string]string
		Claims   string
		Streams  []string
		Numbers  []int
		Publish  []string
		Inbox    string
		Job      string
		Bots     string
		Shop     string
	}{
		Mappings: mappings, Inbox: inbox, Job: jobName(p.Template.Name),
		Claims: indentedJSON(map[string]any{"nats": map[string]any{"mappings": claims}}),
	}
	var ticks, all, shop []string
	for _, s := range p.Published {
		all, shop = append(all, strconv.Quote(s)), append(shop, strconv.Quote(strings.TrimSuffix(s, ">")+"shop.>"))
	}
	data.Bots = strings.Join(append(all, strconv.Quote(p.Prefix+".>")), ", ")
	data.Shop = strings.Join(append(shop, strconv.Quote(p.Prefix+".*.shop.>")), ", ")
	for i, s := range p.Streams() {
		publish, _ := jetstream.Permissions(s.API, s.Name, inbox)
		data.Publish, ticks = append(data.Publish, publish...), append(ticks, jetstream.TickSubject(s.Subjects))
		if s.Replicas == 0 {
			s.Replicas = 3
		}
		data.Streams, data.Numbers = append(data.Streams, indentedJSON(s.Config())), append(data.Numbers, i)
	}
	data.Publish = append(data.Publish, ticks...)
	for i, section := range configSections {
		if only != "all" && only != section.name {
			continue
		}
		if only == "all" {
			if i > 0 {
				fmt.Fprintln(out)
			}
			fmt.Fprintf(out, "# %s.\n", section.title)
		}
		if err := template.Must(template.New(section.name).Parse(section.text)).Execute(out, data); err != nil {
			return err
		}
	}
	return nil
}

// jobName returns the Prometheus job name for the exporters that read a stream's partitions. It is
// "bot-exporter" for the default stream. Other streams get a suffix, so SHOP_EVENTS gives
// "bot-exporter-shop-events".
func jobName(stream string) string {
	const name = "bot-exporter"
	if stream == cli.DefaultStream {
		return name
	}
	return name + "-" + strings.ToLower(strings.ReplaceAll(stream, "_", "-"))
}

func indentedJSON(v any) string {
	var b strings.Builder
	e := json.NewEncoder(&b)
	e.SetIndent("", "  ")
	e.SetEscapeHTML(false)
	if err := e.Encode(v); err != nil {
		panic("BUG: " + err.Error())
	}
	return strings.TrimSpace(b.String())
}
