package streams

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	natsjs "github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/partition"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func configFor(s *natstest.Server) jetstream.Config {
	return jetstream.Config{URLs: []string{s.URL()}}
}

func dial(t *testing.T, c jetstream.Config) *nats.Conn {
	t.Helper()
	nc, err := jetstream.Dial(t.Context(), c)
	require.NoError(t, err)
	t.Cleanup(nc.Close)
	return nc
}

func api(t *testing.T, nc *nats.Conn) natsjs.JetStream {
	t.Helper()
	js, err := natsjs.New(nc)
	require.NoError(t, err)
	return js
}

func partitionsOf(count int) *Partitions {
	return &Partitions{Count: count, Prefix: "bot.p", Published: []string{"bot.events.>"}, Template: jetstream.StreamSettings{Name: "EV"}}
}

// mapping returns the server configuration that maps events to count partitions.
func mapping(t *testing.T, count int) string {
	t.Helper()
	mappings, err := partition.Mappings([]string{"bot.events.>"}, "bot.p", count)
	require.NoError(t, err)
	return mappingTo(mappings["bot.events.*.*.*"])
}

func mappingTo(to string) string { return fmt.Sprintf("mappings: { \"bot.events.*.*.*\": %q }", to) }

// fatalFindings runs Check and returns the fatal findings, one per line.
func fatalFindings(ctx context.Context, t require.TestingT, p *Partitions, to jetstream.Config) string {
	_, found, err := p.Check(ctx, to)
	require.NoError(t, err)
	var list []string
	for _, f := range found {
		if f.Fatal {
			list = append(list, f.Text)
		}
	}
	return strings.Join(list, "\n")
}

func TestCheckReportsMisconfigurationWithoutStoringMessages(t *testing.T) {
	t.Parallel()
	p := partitionsOf(4)
	for name, c := range map[string]struct {
		mapping string
		change  func(natsjs.JetStream) error
		want    string // expected finding; empty if the configuration is correct
	}{
		"correct":             {mapping: mapping(t, 4)},
		"no mapping":          {"", nil, "server one has no subject mapping for bot.events.*.*.*; run this command without --check to print the correct mappings"},
		"more partitions":     {mapping(t, 8), nil, "a partition count of 8 instead of 4"},
		"fewer partitions":    {mapping(t, 3), nil, "a partition count of 3 instead of 4"},
		"other tokens hashed": {mappingTo("bot.p.{{partition(4,3)}}.{{wildcard(1)}}.{{wildcard(2)}}.{{wildcard(3)}}"), nil, "server one maps bot.events.bot-exporter.check.0 to bot.p."},
		"tokens lost":         {mappingTo("bot.p.{{partition(4,1,2,3)}}"), nil, "server one maps bot.events.bot-exporter.check.0 to bot.p."},
		"stream missing":      {mapping(t, 4), func(js natsjs.JetStream) error { return js.DeleteStream(t.Context(), "EV_2") }, "stream EV_2 is missing; run this command with --create to create it"},
		"other subjects": {mapping(t, 4), func(js natsjs.JetStream) error {
			s := p.Streams()[3]
			s.Subjects = []string{"bot.p.4.>"}
			_, err := js.UpdateStream(t.Context(), s.Config())
			return err
		}, "stream EV_3 stores bot.p.4.> instead of bot.p.3.>; if the stream belongs to another set of partitions"},
		"subjects taken": {mapping(t, 4), func(js natsjs.JetStream) error {
			require.NoError(t, js.DeleteStream(t.Context(), "EV_1"))
			_, err := js.CreateStream(t.Context(), natsjs.StreamConfig{Name: "ALL", Subjects: []string{"bot.*.1.>"}})
			return err
		}, "stream EV_1 is missing, and its subjects bot.p.1.> are already used by ALL; remove them from there, or choose a different --nats.partition-prefix"},
		"other settings": {mapping(t, 4), func(js natsjs.JetStream) error {
			s := p.Streams()[1]
			s.MaxAge = 30 * 24 * time.Hour
			_, err := js.UpdateStream(t.Context(), s.Config())
			return err
		}, "stream EV_1 has max_age 2592000000000000, but EV_0 has 1900800000000000"},
	} {
		t.Run(name, func(t *testing.T) {
			s := natstest.StartWithConfig(t, c.mapping)
			nc := dial(t, configFor(s))
			names, err := p.Create(t.Context(), nc)
			require.NoError(t, err)
			require.Len(t, names, 4)
			js := api(t, nc)
			if c.change != nil {
				require.NoError(t, c.change(js))
			}
			if have := fatalFindings(t.Context(), t, p, configFor(s)); c.want == "" {
				require.Empty(t, have)
			} else {
				require.Contains(t, have, c.want)
			}
			for info := range js.ListStreams(t.Context()).Info() {
				require.Zero(t, info.State.LastSeq, info.Config.Name)
			}
		})
	}
}

// Check must warn about other streams whose subjects overlap with the event subjects, because they
// may capture events that no exporter counts.
func TestCheckMentionsOverlappingStreams(t *testing.T) {
	t.Parallel()
	s := natstest.StartWithConfig(t, mapping(t, 2))
	nc := dial(t, configFor(s))
	_, err := partitionsOf(3).Create(t.Context(), nc)
	require.NoError(t, err)
	_, err = jetstream.EnsureStream(t.Context(), nc, jetstream.StreamSettings{Name: "EV", Subjects: []string{"bot.events.>"}})
	require.NoError(t, err)
	_, found, err := partitionsOf(2).Check(t.Context(), configFor(s))
	require.NoError(t, err)
	text := fmt.Sprint(found)
	require.Contains(t, text, "stream EV_2 also stores subjects under bot.p, but is not one of the 2 partitions")
	require.Contains(t, text, "stream EV also stores subjects under bot.events,")
	require.NotContains(t, text, "{true")
}

func TestCreateRejectsTakenNamesAndSubjects(t *testing.T) {
	t.Parallel()
	nc := dial(t, configFor(natstest.StartWithConfig(t, "")))
	_, err := partitionsOf(2).Create(t.Context(), nc)
	require.NoError(t, err)
	more := partitionsOf(3)
	more.Prefix = "bot.q"
	_, err = more.Create(t.Context(), nc)
	require.ErrorContains(t, err, "stream EV_0 stores bot.p.0.> instead of bot.q.0.>; if the stream belongs to another set of partitions, choose a different --nats.stream")
	more.Prefix, more.Template.Name = "bot.p", "NEW"
	_, err = more.Create(t.Context(), nc)
	require.ErrorContains(t, err, "failed to create stream NEW_0: its subjects bot.p.0.> overlap with EV_0")
}

// If the NATS user may not publish the trace messages, Check must report the missing permission
// instead of a wrong subject mapping.
func TestCheckReportsMissingPublishPermission(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	s := natstest.StartWithConfig(t, `authorization { users: [ { user: admin, password: secret, permissions { publish: ["$JS.API.>"], subscribe: [">"] } } ] }`)
	to := configFor(s)
	to.User, to.PasswordFile = "admin", filepath.Join(t.TempDir(), "secret")
	require.NoError(t, os.WriteFile(to.PasswordFile, []byte("secret"), 0o600))
	_, err := partitionsOf(1).Create(t.Context(), dial(t, to))
	require.NoError(t, err)
	_, found, err := partitionsOf(1).Check(t.Context(), to)
	require.NoError(t, err)
	require.Contains(t, fmt.Sprint(found), "Permissions Violation")
}

// Check must name every server that holds a stream replica but could not be checked. That finding
// is fatal, unless the streams are reached through a JetStream API prefix, because bots then do not
// connect to those servers.
func TestCheckNamesUncheckedReplicaServers(t *testing.T) {
	t.Parallel()
	backend := dial(t, configFor(natstest.StartWithConfig(t, "")))
	_, err := partitionsOf(1).Create(t.Context(), backend)
	require.NoError(t, err)
	// This server has JetStream disabled. A subscriber answers its API requests as if it were the
	// leader of a three-server cluster.
	s := natstest.StartWithConfig(t, mapping(t, 1)+"\njetstream: false")
	for prefix, fatal := range map[string]bool{"": true, "CLUSTER": false} {
		t.Run("prefix="+prefix, func(t *testing.T) {
			api := cmp.Or(prefix, "$JS.API") + "."
			front := dial(t, configFor(s))
			_, err = front.Subscribe(api+">", func(m *nats.Msg) {
				answer, err := backend.Request("$JS.API."+strings.TrimPrefix(m.Subject, api), m.Data, proctest.Timeout)
				if err == nil {
					_ = m.Respond(append([]byte(`{"cluster":{"leader":"one","replicas":[{"name":"three"},{"name":"two"}]},`), answer.Data[1:]...))
				}
			})
			require.NoError(t, err)
			require.NoError(t, front.Flush()) // the subscription must be active before Check sends a request
			p := partitionsOf(1)
			p.Template.API.Prefix = prefix
			servers, found, err := p.Check(t.Context(), configFor(s))
			require.NoError(t, err)
			require.Equal(t, []string{"one"}, servers)
			require.Len(t, found, 3)
			require.Contains(t, found[0].Text, "stream EV_0: num_replicas: ")
			for i, name := range []string{"three", "two"} {
				require.Contains(t, found[1+i].Text, "server "+name+" were not checked")
				require.Equal(t, fatal, found[1+i].Fatal)
			}
		})
	}
}

// In this setup, the hub server holds the streams and bots publish at a leaf node. Check cannot
// inspect the hub's subject mappings from there, and must not treat that as fatal.
func TestCheckAtLeafNodeNeedsNoMappingOnHub(t *testing.T) {
	t.Parallel()
	domain := func(name string) string {
		return fmt.Sprintf("server_name: %s\njetstream { domain: %[1]s, store_dir: %q, max_mem: 64MB, max_file: 1GB }\n", name, t.TempDir())
	}
	hub := natstest.StartWithConfig(t, domain("hub")+fmt.Sprintf(`leafnodes { listen: "%s:-1" }`, proctest.Loopback()))
	info, err := hub.NATS().Varz(nil)
	require.NoError(t, err)
	leaf := natstest.StartWithConfig(t, domain("leaf")+fmt.Sprintf(`leafnodes { remotes: [{ url: "nats-leaf://%s:%d" }] }`, proctest.Loopback(), info.LeafNode.Port))
	nc := dial(t, configFor(leaf))
	p := partitionsOf(1)
	p.Template.API.Domain = "hub"
	require.EventuallyWithT(t, func(c *assert.CollectT) { // wait until the two servers are connected
		js, err := p.Template.API.Client(nc)
		require.NoError(c, err)
		_, err = js.AccountInfo(t.Context())
		require.NoError(c, err)
	}, proctest.Timeout, 10*time.Millisecond)
	_, err = p.Create(t.Context(), nc)
	require.NoError(t, err)
	servers, found, err := p.Check(t.Context(), configFor(leaf))
	require.NoError(t, err)
	require.Equal(t, []string{"leaf"}, servers)
	require.Contains(t, found, Finding{false, "the subject mappings of server hub were not checked; start the server if it is down, or add its address to --nats.url"})
}

func TestCreateReturnsOnlyNewStreams(t *testing.T) {
	t.Parallel()
	nc := dial(t, configFor(natstest.Start(t)))
	for i, want := range [][]string{{"EV_0", "EV_1"}, {"EV_2"}} {
		names, err := partitionsOf(2+i).Create(t.Context(), nc)
		require.NoError(t, err)
		require.Equal(t, want, names)
	}
}

func TestValidateSeparatesFatalFindingsFromAdvice(t *testing.T) {
	t.Parallel()
	want := jetstream.StreamSettings{Name: "EV_0", Subjects: []string{"p.0.>"}, Replicas: 3, MaxEventSize: 1000}
	for text, c := range map[string]struct {
		change func(*natsjs.StreamConfig)
		fatal  bool
	}{
		"stream EV_0 uses Interest retention":                                     {func(c *natsjs.StreamConfig) { c.Retention = natsjs.InterestPolicy }, true},
		"stream EV_0 stores messages copied from other streams instead of p.0.>;": {func(c *natsjs.StreamConfig) { c.Subjects = nil }, true},
		"stream EV_0 stores p.0.> and messages copied from other streams instead of p.0.>;": {
			func(c *natsjs.StreamConfig) { c.Sources = []*natsjs.StreamSource{{Name: "OTHER"}} }, true,
		},
		"stream EV_0: max_msg_size: the stream rejects events larger than 999 bytes": {func(c *natsjs.StreamConfig) { c.MaxMsgSize = 999 }, false},
	} {
		config := want.Config()
		c.change(&config)
		found := validate(&config, want)
		require.Len(t, found, 1, text)
		require.Contains(t, found[0].Text, text)
		require.Equal(t, c.fatal, found[0].Fatal, text)
	}
}

func TestCheckComparesSharedSettingsWithTheFirstPartition(t *testing.T) {
	t.Parallel()
	to := configFor(natstest.StartWithConfig(t, mapping(t, 3)))
	p := partitionsOf(3)
	for i, s := range p.Streams() {
		c := s.Config()
		c.Description = s.Name
		c.Metadata = map[string]string{"owner": s.Name}
		c.Placement = &natsjs.Placement{Tags: []string{s.Name}}
		c.DenyPurge = i != 1
		c.AllowMsgTTL = i == 2
		_, err := api(t, dial(t, to)).CreateStream(t.Context(), c)
		require.NoError(t, err)
	}
	require.Equal(t, "stream EV_1 has deny_purge unset, but EV_0 has true; use the same settings for all partitions\n"+
		"stream EV_2 has allow_msg_ttl true, but EV_0 has unset; use the same settings for all partitions", fatalFindings(t.Context(), t, p, to))
}

func TestCheckVisitsEveryServerOnce(t *testing.T) {
	t.Parallel()
	named := func(name string) string { return natstest.StartWithConfig(t, "server_name: "+name).URL() }
	to := jetstream.Config{URLs: []string{named("b"), named("a"), named("a")}}
	servers, found, err := partitionsOf(1).Check(t.Context(), to)
	require.NoError(t, err)
	require.Equal(t, []string{"a", "b"}, servers)
	const unmapped = " has no subject mapping for bot.events.*.*.*; run this command without --check to print the correct mappings, " +
		"and add them to the bots' account on every server"
	require.ElementsMatch(t, []Finding{
		{true, "stream EV_0 is missing; run this command with --create to create it"}, {true, "server a" + unmapped}, {true, "server b" + unmapped},
	}, found)
}

func TestCheckFailsIfItCannotReadTheStreams(t *testing.T) {
	t.Parallel()
	to := configFor(natstest.StartWithConfig(t, "jetstream: false"))
	_, _, err := partitionsOf(1).Check(t.Context(), to)
	require.ErrorContains(t, err, "failed to look up stream EV_0: ")
	to.User = "bob"
	_, _, err = partitionsOf(1).Check(t.Context(), to)
	require.ErrorContains(t, err, "incomplete NATS credentials")
}

func TestCheckBlamesATimeoutOnTheMissingPermission(t *testing.T) {
	t.Parallel()
	for denied, want := range map[string]string{
		"$JS.API.STREAM.INFO.*": `^\[\] --check requires a NATS user with administrator permissions: .*STREAM.INFO.EV_0`,
		"$JS.API.STREAM.NAMES":  `^\[\] --check requires a NATS user with administrator permissions: .*STREAM.NAMES`,
		"bot.events.>":          `{true failed to check the subject mappings of server nats://\S+: trace subject bot.events.bot-exporter.check.0: .*Violation.* and to _INBOX`,
	} {
		t.Run(denied, func(t *testing.T) {
			to := configFor(natstest.StartWithConfig(t, fmt.Sprintf(`no_auth_user: bot
authorization {users: [{user: bot, password: x, permissions {publish {deny: [%q]}}}]}`, denied)))
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			to.Observer.Failed = func(error) { cancel() } // saves waiting for the timeout
			_, found, err := partitionsOf(1).Check(ctx, to)
			require.Regexp(t, want, fmt.Sprint(found, err))
		})
	}
}

func TestPartitionCountIsInferredFromEnoughSamples(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ count, samples, want int }{{1, 16, 1}, {7, 16, 7}, {7, 15, 0}, {1024, 16, 1024}, {1025, 16, 0}} {
		indexes := map[string]int{}
		for i := range c.samples {
			key := strconv.Itoa(i)
			indexes[key] = partition.Of(c.count, "shop", "web", key)
		}
		require.Equal(t, c.want, inferPartitionCount(indexes, "shop", "web"), c)
	}
}

func TestProbeShowsTheFirstWrongSubject(t *testing.T) {
	t.Parallel()
	nc := dial(t, configFor(natstest.StartWithConfig(t, mappingTo("other.$1.$2.$3"))))
	problem, err := partitionsOf(1).probe(t.Context(), nc, "bot.events.")
	require.NoError(t, err)
	require.Equal(t, "server one maps bot.events.bot-exporter.check.0 to other.bot-exporter.check.0 instead of bot.p.0.bot-exporter.check.0", problem)
}
