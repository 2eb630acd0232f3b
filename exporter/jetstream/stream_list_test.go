package jetstream

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func TestListRefusesStreamsThatCannotBeMerged(t *testing.T) {
	t.Parallel()
	for want, change := range map[string]func(*jetstream.StreamConfig){
		"cannot include a mirror; list its origin A instead": func(c *jetstream.StreamConfig) {
			c.Subjects = nil
			c.Mirror = &jetstream.StreamSource{Name: "A"}
		},
		"cannot include a stream with sources; list its origins instead": func(c *jetstream.StreamConfig) {
			c.Sources = []*jetstream.StreamSource{{Name: "A"}}
		},
		`with interest retention; follow "Combine several streams"`: func(c *jetstream.StreamConfig) { c.Retention = jetstream.InterestPolicy },
		"a work queue; use the bridge":                              func(c *jetstream.StreamConfig) { c.Retention = jetstream.WorkQueuePolicy },
	} {
		tm := newTeam(t, "A")
		tm.create("B", change)
		r, err := NewReader(t.Context(), tm.nc, Options{Stream: "A,B", MappingIsConfigured: true})
		require.NoError(t, err)
		_, err = r.Open(t.Context(), stream.Position{})
		require.ErrorContains(t, err, "stream B: ")
		require.ErrorContains(t, err, want)
		require.Zero(t, tm.stream("B").CachedInfo().State.Consumers)
	}
}

func TestCommaMeansAListOnlyIfNoStreamHasThatName(t *testing.T) {
	t.Parallel()
	tm := newTeam(t, "A", "B", "A,B")
	create := &StreamSettings{Subjects: []string{"b.x", "new.>"}}
	for name, c := range map[string]struct {
		options Options
		isList  bool
	}{
		"existing name":          {Options{Stream: "A,B", MappingIsConfigured: true}, false},
		"list":                   {Options{Stream: "B,A", MappingIsConfigured: true}, true},
		"missing streams":        {Options{Stream: "X,Y", MappingIsConfigured: true}, true},
		"name without a mapping": {Options{Stream: "A,B"}, false},
		"name to be created":     {Options{Stream: "X,Y", MappingIsConfigured: true, Create: create}, false},
		"list despite create":    {Options{Stream: "X,B", MappingIsConfigured: true, Create: create}, true},
		"name with the name of an unrelated stream": {Options{Stream: "X,A", MappingIsConfigured: true, Create: create}, false},
		"only a comma": {Options{Stream: ",", MappingIsConfigured: true}, false},
		"known list":   {Options{Stream: "A,B", MappingIsConfigured: true, Known: stream.Position{Stream: "A,B", Created: stream.MergedCreated}}, true},
		"known name":   {Options{Stream: "X,Y", MappingIsConfigured: true, Known: stream.Position{Stream: "X,Y", Created: fakeCreated}}, false},
	} {
		r, err := NewReader(t.Context(), tm.nc, c.options)
		require.NoError(t, err, name)
		_, isList := r.(*merger)
		require.Equal(t, c.isList, isList, name)
	}
	_, err := NewReader(t.Context(), tm.nc, Options{Stream: "B,A"})
	require.ErrorIs(t, err, stream.ErrListWithoutMapping)
}

func TestStreamWithACommaMayBeCreatedAfterTheStart(t *testing.T) {
	t.Parallel()
	tm := newTeam(t)
	c := tm.start("A,B")
	c.waitNotReady("stream A: stream does not exist")
	tm.create("A,B", func(c *jetstream.StreamConfig) { c.Subjects = []string{"c.>"} })
	tm.send("c.x")
	c.waitCounts("c=1 lost=0")
	require.Nil(t, c.Position().Cursor)
	require.Empty(t, c.problems())
}

func TestListNeedsOnlyThePermissionsOfItsStreams(t *testing.T) {
	t.Parallel()
	var allowed []string
	for name, filter := range map[string]string{"A": "a.x", "B": "b.x"} {
		for _, request := range []string{"STREAM.INFO.%s", "STREAM.MSG.GET.%s", "CONSUMER.CREATE.%s.*." + filter, "CONSUMER.MSG.NEXT.%s.>", "CONSUMER.DELETE.%s.>"} {
			allowed = append(allowed, fmt.Sprintf(`"$JS.API.`+request+`"`, name))
		}
	}
	n := natstest.StartWithConfig(t, `no_auth_user: admin
authorization {users: [{user: admin, password: x}, {user: exporter, password: x, permissions {publish: [`+strings.Join(allowed, ",")+`]}}]}`)
	tm := teamAt(t, client(t, n), "A")
	tm.send("a.x")
	tm.create("B") // The exporter must seek to this time in A.
	tm.send("a.y", "a.x", "b.y", "b.x")
	tm.subjects = []string{"a.x", "b.x"}

	log := &proctest.Output{}
	options := nats.GetDefaultOptions()
	options.Url = n.URL()
	options.User = "exporter"
	options.Password = "x"
	(&Config{Logger: slog.New(slog.NewTextHandler(log, nil))}).observe(&options)
	var err error
	tm.reader, err = options.Connect()
	require.NoError(t, err)
	t.Cleanup(tm.reader.Close)

	c := tm.start("A,B")
	c.waitCounts("a=1 b=1 lost=0")
	require.NotContains(t, log.String(), "Violation")
	require.Contains(t, c.log.String(), `msg="one stream limits the history" stream=B`)
}
