// Package streams creates and checks the JetStream streams of a partitioned installation. The
// exporter itself only reads them. Checks must be safe to run in production, so they never store a
// message.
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

// Partitions describes a set of streams among which all events are divided.
type Partitions struct {
	Count     int
	Prefix    string                   // prefix of the partitions' subjects
	Published []string                 // subjects that bots publish to, such as bot.events.>
	Template  jetstream.StreamSettings // settings for all streams; each gets its own subjects and a name suffix such as _0
}

func (p *Partitions) partitionAt(i int) partition.Partition {
	return partition.Partition{Index: i, Count: p.Count, Prefix: p.Prefix}
}

// Streams returns the settings of each stream.
func (p *Partitions) Streams() (list []*jetstream.StreamSettings) {
	for i := range p.Count {
		s := p.Template
		s.Name = p.partitionAt(i).Stream(s.Name)
		s.Subjects = []string{p.partitionAt(i).Subjects()}
		list = append(list, &s)
	}
	return list
}

// Create creates the missing streams and returns their names. It fails if an existing stream has
// the name of a partition but different subjects.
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
		existing, err := js.Stream(ctx, s.Name)
		if err != nil {
			return names, fmt.Errorf("failed to look up stream %s: %w", s.Name, err)
		}
		if mismatch := subjectMismatch(&existing.CachedInfo().Config, *s); mismatch != "" {
			return names, errors.New(mismatch)
		}
	}
	return names, nil
}

// subjectMismatch returns an error message if an existing stream has different subjects than the
// partition needs, or if it copies messages from other streams. Otherwise, it returns "".
func subjectMismatch(c *natsjs.StreamConfig, want jetstream.StreamSettings) string {
	have := jetstream.StoredSubjects(c)
	if slices.Equal(have, want.Subjects) && !jetstream.HasSources(c) {
		return ""
	}
	const copied = "messages copied from other streams"
	stored := strings.Join(have, " ")
	switch {
	case stored == "":
		stored = copied
	case jetstream.HasSources(c):
		stored += " and " + copied
	}
	return fmt.Sprintf("stream %s stores %s instead of %s; if the stream belongs to another set of partitions, choose a different "+
		"--nats.stream and --nats.partition-prefix; otherwise, correct the stream's subjects",
		c.Name, stored, want.Subjects[0])
}

// Finding is a problem that Check found.
type Finding struct {
	// Fatal is true if events may be lost or counted in the wrong partition. Otherwise, the finding
	// is only advice.
	Fatal bool
	Text  string
}

// Check verifies the partitions' streams, and the subject mappings of every server in the cluster.
// It stores no messages. It returns the names of the servers that it checked, or an error if it
// could not check any.
func (p *Partitions) Check(ctx context.Context, cfg jetstream.Config) (servers []string, found []Finding, err error) {
	nc, err := jetstream.Dial(ctx, cfg)
	if err != nil {
		return nil, nil, err
	}
	defer nc.Close()
	holders, found, err := p.checkStreams(ctx, nc)
	if err != nil {
		// The server reports a permission violation asynchronously on the connection, while the
		// request itself just times out.
		if lastErr := nc.LastError(); errors.Is(lastErr, nats.ErrPermissionViolation) {
			err = fmt.Errorf("--check requires a NATS user with administrator permissions: %w", lastErr)
		}
		return nil, nil, err
	}
	checked := map[string]bool{}
	for _, url := range nc.Servers() {
		single := cfg
		single.URLs = []string{url}
		more, err := p.checkServer(ctx, single, checked)
		if err != nil {
			more = []Finding{{true, fmt.Sprintf("failed to check the subject mappings of server %s: %s", url, err)}}
		}
		found = append(found, more...)
	}
	// Report the servers that hold a stream but could not be checked, because they are down or the
	// cluster hides their addresses (no_advertise). This is normally fatal. It is only advice if
	// the streams are reached through a leaf node or an account import, because bots then need not
	// connect to those servers.
	local := p.Template.API == jetstream.API{}
	for _, name := range slices.Sorted(maps.Keys(holders)) {
		if !checked[name] {
			found = append(found, Finding{local, fmt.Sprintf("the subject mappings of server %s were not checked; start the server if it "+
				"is down, or add its address to --nats.url", name)})
		}
	}
	return slices.Sorted(maps.Keys(checked)), found, nil
}

// perPartitionSettings lists the stream settings that may differ between partitions.
var perPartitionSettings = []string{"name", "subjects", "description", "metadata", "placement"}

// checkStreams checks that the streams exist, have matching settings and do not overlap with other
// streams. It also returns the names of the servers that hold them.
func (p *Partitions) checkStreams(ctx context.Context, nc *nats.Conn) (holders map[string]bool, found []Finding, err error) {
	js, err := p.Template.API.Client(nc)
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
			remedy := "; run this command with --create to create it"
			if names := jetstream.StreamsOn(ctx, js, want.Subjects); len(names) > 0 {
				remedy = fmt.Sprintf(", and its subjects %s are already used by %s; remove them from there, or choose a different "+
					"--nats.partition-prefix", want.Subjects[0],
					strings.Join(names, " "))
			}
			found = append(found, Finding{true, fmt.Sprintf("stream %s is missing%s", want.Name, remedy)})
			continue
		}
		if err != nil {
			return nil, nil, fmt.Errorf("failed to look up stream %s: %w", want.Name, err)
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
			if !slices.Contains(perPartitionSettings, e.Setting) {
				found = append(found, Finding{true, fmt.Sprintf("stream %s has %s %s, but %s has %s; use the same settings for all partitions",
					c.Name, e.Setting, cmp.Or(e.Is, "unset"), first.Name, cmp.Or(e.Was, "unset"))})
			}
		}
	}
	for _, subject := range append([]string{p.Prefix + ".>"}, p.Published...) {
		names := js.StreamNames(ctx, natsjs.WithStreamListSubject(subject))
		for name := range names.Name() {
			if !ours[name] {
				found = append(found, Finding{false, fmt.Sprintf("stream %s also stores subjects under %s, but is not one of the %d "+
					"partitions; its events are not counted unless another "+
					"exporter reads the stream", name, strings.TrimSuffix(subject, ".>"), p.Count)})
			}
		}
		if err := names.Err(); err != nil {
			return nil, nil, fmt.Errorf("failed to list the streams for subject %s: %w", subject, err)
		}
	}
	return holders, found, nil
}

// validate returns the findings for one stream.
func validate(c *natsjs.StreamConfig, want jetstream.StreamSettings) (found []Finding) {
	if mismatch := subjectMismatch(c, want); mismatch != "" {
		found = append(found, Finding{true, mismatch})
	}
	advice, err := jetstream.Advise(c, want.MaxEventSize)
	if err != nil {
		found = append(found, Finding{true, err.Error()})
	}
	for _, a := range advice {
		found = append(found, Finding{false, fmt.Sprintf("stream %s: %s: %s", c.Name, a.Setting, a.Reason)})
	}
	return found
}

// minProbes is the minimum number of sample subjects with which a server's subject mapping is
// tested. With this many, an incorrect mapping is unlikely to route all of them correctly by
// chance.
const minProbes = 16

// probesPerPartition raises the number of sample subjects if there are many partitions.
const probesPerPartition = 4

// maxInferredCount is the largest partition count that inferPartitionCount tries.
const maxInferredCount = 1024

// checkServer checks the subject mappings of one server and adds its name to checked. It skips
// servers that are already in checked.
func (p *Partitions) checkServer(ctx context.Context, cfg jetstream.Config, checked map[string]bool) ([]Finding, error) {
	nc, err := jetstream.Dial(ctx, cfg)
	if err != nil {
		return nil, err
	}
	defer nc.Close()
	name := nc.ConnectedServerName()
	if checked[name] {
		return nil, nil
	}
	checked[name] = true
	var found []Finding
	for _, published := range p.Published {
		problem, err := p.probe(ctx, nc, strings.TrimSuffix(published, ">"))
		if err != nil {
			return nil, err
		}
		if problem != "" {
			found = append(found, Finding{true, problem + "; run this command without --check to print the correct mappings, and add them " +
				"to the bots' account on every server"})
		}
	}
	return found, nil
}

// probe tests a server's subject mapping by asking it where it would route sample subjects. The
// published argument is their prefix, such as "bot.events.". The result describes the first subject
// that is routed incorrectly, or is "" if there is none.
func (p *Partitions) probe(ctx context.Context, nc *nats.Conn, published string) (problem string, err error) {
	const bot, channel = "bot-exporter", "check"
	// For each sample subject, record the partition that the server chose. The key is the subject's
	// last token, which stands for a user.
	indexes := map[string]int{}
	for i := range max(minProbes, probesPerPartition*p.Count) {
		key := strconv.Itoa(i)
		subject := bot + "." + channel + "." + key
		to, server, err := traceMapping(ctx, nc, published+subject)
		if err != nil {
			return "", err
		}
		if to == published+subject {
			return fmt.Sprintf("server %s has no subject mapping for %s*.*.*", server, published), nil
		}
		token := strings.TrimSuffix(strings.TrimPrefix(to, p.Prefix+"."), "."+subject)
		if at, err := strconv.Atoi(token); err == nil {
			indexes[key] = at
		}
		want := fmt.Sprintf("%s.%d.%s", p.Prefix, partition.Of(p.Count, bot, channel, key), subject)
		if to != want && problem == "" {
			problem = fmt.Sprintf("server %s maps %s to %s instead of %s", server, published+subject, to, want)
		}
	}
	if n := inferPartitionCount(indexes, bot, channel); problem != "" && n > 0 {
		problem += fmt.Sprintf(", because its mapping uses a partition count of %d instead of %d", n, p.Count)
	}
	return problem, nil
}

// inferPartitionCount works out how many partitions a server's subject mapping uses. The indexes
// map holds the partition that the server chose for each sample key. The result is the smallest
// count that explains all of these choices, or 0 if there is none or there are too few samples.
func inferPartitionCount(indexes map[string]int, bot, channel string) int {
search:
	for n := 1; n <= maxInferredCount && len(indexes) >= minProbes; n++ {
		for key, at := range indexes {
			if partition.Of(n, bot, channel, key) != at {
				continue search
			}
		}
		return n
	}
	return 0
}
