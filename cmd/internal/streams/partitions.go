// Package streams creates and checks the streams of partitions. The exporter itself only reads them.
package streams

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/nats-io/nats.go"
	natsjs "github.com/nats-io/nats.go/jetstream"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/partition"
)

// Partitions are streams that share all events.
type Partitions struct {
	Count     int
	Prefix    string                   // of their subjects
	Published []string                 // what bots publish to, as bot.events.>
	Whole     jetstream.StreamSettings // of each stream, but for subjects and the number in the name
}

func (p *Partitions) at(i int) partition.Partition {
	return partition.Partition{Index: i, Count: p.Count, Prefix: p.Prefix}
}

// Streams returns the settings of each stream.
func (p *Partitions) Streams() (list []*jetstream.StreamSettings) {
	for i := range p.Count {
		s := p.Whole
		s.Name, s.Subjects = p.at(i).Stream(s.Name), []string{p.at(i).Subjects()}
		list = append(list, &s)
	}
	return list
}

// Create creates the streams that are missing, and returns their names. It fails if one is there that holds something
// else.
func (p *Partitions) Create(ctx context.Context, nc *nats.Conn) (names []string, err error) {
	for _, s := range p.Streams() {
		created, err := jetstream.EnsureStream(ctx, nc, *s)
		if err != nil {
			return names, err
		}
		if created {
			names = append(names, s.Name)
			continue
		}
		js, err := s.API.Client(nc)
		if err != nil {
			return names, err
		}
		there, err := js.Stream(ctx, s.Name)
		if err != nil {
			return names, fmt.Errorf("read information of stream %s: %w", s.Name, err)
		}
		if other := misfit(&there.CachedInfo().Config, *s); other != "" {
			return names, errors.New(other)
		}
	}
	return names, nil
}

// misfit says that a stream holds other subjects than it should, or "".
func misfit(c *natsjs.StreamConfig, want jetstream.StreamSettings) string {
	have := jetstream.StoredSubjects(c)
	if slices.Equal(have, want.Subjects) && !jetstream.HasSources(c) {
		return ""
	}
	return fmt.Sprintf("stream %s holds %s instead of %s; if it belongs to other partitions, set --nats.stream and --nats.partition-prefix "+
		"to those of yours; otherwise edit its subjects",
		c.Name, cmp.Or(strings.Join(have, " "), "what other streams send"), want.Subjects[0])
}

// Finding is something about partitions that does not fit.
type Finding struct {
	Wrong bool // events are lost or counted in the wrong place; else it is only worth knowing
	Text  string
}

// Check compares the partitions with the streams, and with the mappings of every server of the cluster. It publishes
// nothing. It returns the names of the servers that it asked. The error says why none could be asked.
func (p *Partitions) Check(ctx context.Context, to jetstream.Config) (servers []string, found []Finding, err error) {
	nc, err := jetstream.Dial(ctx, to)
	if err != nil {
		return nil, nil, err
	}
	defer nc.Close()
	holders, found, err := p.checkStreams(ctx, nc)
	if err != nil {
		// The server tells only the connection that it refuses a subject: the request just ends without an answer.
		if refusal := nc.LastError(); errors.Is(refusal, nats.ErrPermissionViolation) {
			err = fmt.Errorf("the check needs a user with the permissions of an administrator: %w", refusal)
		}
		return nil, nil, err
	}
	asked := map[string]bool{}
	for _, url := range nc.Servers() {
		one := to
		one.URLs = []string{url}
		more, err := p.checkServer(ctx, one, asked)
		if err != nil {
			more = []Finding{{true, fmt.Sprintf("cannot ask server %s, whose mappings may differ: %s", url, err)}}
		}
		found = append(found, more...)
	}
	// A cluster may keep the addresses of its servers to itself (no_advertise), and those of servers that are down. Behind a
	// leaf node or an import, the streams are on servers that bots need not connect to.
	near := p.Whole.API == jetstream.API{}
	for _, name := range slices.Sorted(maps.Keys(holders)) {
		if !asked[name] {
			found = append(found, Finding{near, fmt.Sprintf("server %s was not asked, and its mappings may differ; it is down, or needs a "+
				"--nats.url of its own", name)})
		}
	}
	return slices.Sorted(maps.Keys(asked)), found, nil
}

// ownSettings are the settings in which partitions differ.
var ownSettings = []string{"name", "subjects", "description", "metadata", "placement"}

// checkStreams also returns the names of the servers that hold the streams.
func (p *Partitions) checkStreams(ctx context.Context, nc *nats.Conn) (holders map[string]bool, found []Finding, err error) {
	js, err := p.Whole.API.Client(nc)
	if err != nil {
		return nil, nil, err
	}
	holders = map[string]bool{}
	var first *natsjs.StreamConfig
	ours := map[string]bool{}
	for _, want := range p.Streams() {
		ours[want.Name] = true
		s, err := js.Stream(ctx, want.Name)
		if errors.Is(err, natsjs.ErrStreamNotFound) {
			remedy := "; --create creates it"
			if names := jetstream.StreamsOn(ctx, js, want.Subjects); len(names) > 0 {
				remedy = fmt.Sprintf(", and its subjects %s are taken by %s: change those, or set another --nats.partition-prefix", want.Subjects[0],
					strings.Join(names, " "))
			}
			found = append(found, Finding{true, fmt.Sprintf("stream %s is missing%s", want.Name, remedy)})
			continue
		}
		if err != nil {
			return nil, nil, fmt.Errorf("read information of stream %s: %w", want.Name, err)
		}
		if at := s.CachedInfo().Cluster; at != nil && at.Leader != "" {
			holders[at.Leader] = true
			for _, r := range at.Replicas {
				holders[r.Name] = true
			}
		}
		c := &s.CachedInfo().Config
		found = append(found, validate(c, *want)...)
		if first == nil {
			first = c
		}
		for _, e := range jetstream.Edits(first, c) {
			if !slices.Contains(ownSettings, e.Setting) {
				found = append(found, Finding{true, fmt.Sprintf("stream %s has %s %s, and %s has %s; give all partitions the same settings", c.Name,
					e.Setting, cmp.Or(e.Is, "unset"), first.Name, cmp.Or(e.Was, "unset"))})
			}
		}
	}
	for _, subject := range append([]string{p.Prefix + ".>"}, p.Published...) {
		names := js.StreamNames(ctx, natsjs.WithStreamListSubject(subject))
		for name := range names.Name() {
			if !ours[name] {
				found = append(found, Finding{false, fmt.Sprintf("stream %s has subjects below %s, too, and is none of the %d partitions: nobody "+
					"counts its events unless another exporter reads it", name, strings.TrimSuffix(subject, ".>"), p.Count)})
			}
		}
		if err := names.Err(); err != nil {
			return nil, nil, fmt.Errorf("list streams on %s: %w", subject, err)
		}
	}
	return holders, found, nil
}

// validate returns what is wrong with one stream.
func validate(c *natsjs.StreamConfig, want jetstream.StreamSettings) (found []Finding) {
	if other := misfit(c, want); other != "" {
		found = append(found, Finding{true, other})
	}
	advice, err := jetstream.Advise(c, want.MaxEvent)
	if err != nil {
		found = append(found, Finding{true, err.Error()})
	}
	for _, a := range advice {
		found = append(found, Finding{false, fmt.Sprintf("stream %s: %s: %s", c.Name, a.Setting, a.Reason)})
	}
	return found
}

// leastProbes make it unlikely that a wrong mapping puts all in the right place.
const leastProbes = 16

// maxGuess is the largest number of partitions that a wrong mapping is recognized by.
const maxGuess = 1024

// checkServer asks one server where events would go.
func (p *Partitions) checkServer(ctx context.Context, to jetstream.Config, asked map[string]bool) ([]Finding, error) {
	nc, err := jetstream.Dial(ctx, to)
	if err != nil {
		return nil, err
	}
	defer nc.Close()
	name := nc.ConnectedServerName()
	if asked[name] {
		return nil, nil
	}
	asked[name] = true
	var found []Finding
	for _, published := range p.Published {
		wrong, err := p.probe(ctx, nc, strings.TrimSuffix(published, ">"))
		if err != nil {
			return nil, err
		}
		if wrong != "" {
			found = append(found, Finding{true, wrong + "; give the account of the bots the mappings that are printed without --check, on every " +
				"server"})
		}
	}
	return found, nil
}

// probe returns what is wrong with the mapping of the subjects that begin with published, or "".
func (p *Partitions) probe(ctx context.Context, nc *nats.Conn, published string) (wrong string, err error) {
	const bot, channel = "bot-exporter", "check"
	places := map[string]int{} // partitions by key, as the server sees them
	for i := range max(leastProbes, 4*p.Count) {
		key := strconv.Itoa(i)
		subject := bot + "." + channel + "." + key
		to, server, err := mapped(ctx, nc, published+subject)
		if err != nil {
			return "", err
		}
		if to == published+subject {
			return fmt.Sprintf("server %s does not map %s*.*.*", server, published), nil
		}
		place := strings.TrimSuffix(strings.TrimPrefix(to, p.Prefix+"."), "."+subject)
		if at, err := strconv.Atoi(place); err == nil {
			places[key] = at
		}
		if want := fmt.Sprintf("%s.%d.%s", p.Prefix, partition.Of(p.Count, bot, channel, key), subject); to != want && wrong == "" {
			wrong = fmt.Sprintf("server %s maps %s to %s instead of %s", server, published+subject, to, want)
		}
	}
	if n := countOf(places, bot, channel); wrong != "" && n > 0 {
		wrong += fmt.Sprintf(": it has %d partitions, not %d", n, p.Count)
	}
	return wrong, nil
}

// countOf returns the number of partitions that puts the keys in these places, or 0.
func countOf(places map[string]int, bot, channel string) int {
search:
	for n := 1; n <= maxGuess && len(places) >= leastProbes; n++ {
		for key, at := range places {
			if partition.Of(n, bot, channel, key) != at {
				continue search
			}
		}
		return n
	}
	return 0
}
