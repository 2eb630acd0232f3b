package jetstream

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
)

// A missing stream is created if the options allow it, but not if the checkpoint refers to it.
// Otherwise the loss of the original stream would go unnoticed.
func TestMissingStreamIsCreatedButNotRecreated(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	var advice []stream.Advice
	advised := 0
	opened := func(create *StreamSettings) (*Source, stream.Info, error) {
		s := newSource(t, nc)
		s.opts.MaxEventSize = 1 << 20
		s.opts.Create, s.opts.Report = create, func(r Report) { advice = r.Advice; advised++ }
		info, err := s.Open(t.Context(), stream.Position{})
		return s, info, err
	}
	settings := &StreamSettings{Name: streamName, Subjects: []string{"bot.events.>"}}
	_, _, err := opened(nil)
	require.ErrorIs(t, err, stream.ErrNoStream)
	require.Zero(t, advised)

	source, info, err := opened(settings)
	require.NoError(t, err)
	require.Equal(t, 1, advised)
	require.NotEmpty(t, advice, "the stream has a single replica")
	at := stream.Position{Stream: info.Name, Created: info.Created, Subjects: info.Filter}

	made, err := api(t, nc).Stream(t.Context(), streamName)
	require.NoError(t, err)
	require.EqualValues(t, stream.MaxMsgSize(1<<20), made.CachedInfo().Config.MaxMsgSize)
	require.NoError(t, api(t, nc).DeleteStream(t.Context(), streamName))
	_, err = source.Open(t.Context(), at)
	require.ErrorIs(t, err, stream.ErrNoStream)
	_, err = api(t, nc).Stream(t.Context(), streamName)
	require.Error(t, err, "the stream is not recreated")
}

// Creating the stream needs only one more permission than reading it, namely STREAM.CREATE. If the
// account requires a size limit and none is set, the error must name the flag for it.
func TestCreatesWithFewPermissions(t *testing.T) {
	t.Parallel()
	publish, subscribe := Permissions(API{}, streamName, "")
	n := natstest.StartWithConfig(t, fmt.Sprintf(`accounts { BOTS {
		jetstream: { max_mem: 10MB, max_file: 100MB, max_bytes_required: true }
		users: [{ user: exporter, password: secret, permissions { publish: [%s], subscribe: [%s] } }]
	} }`, quoted(append(publish, "$JS.API.STREAM.CREATE."+streamName)), quoted(subscribe)))
	var w watcher
	source := newSource(t, dial(t, Config{URLs: []string{n.URL()}, User: "exporter", PasswordFile: writeFile(t, "secret", "secret"), Observer: w.observer()}))
	source.opts.Create = &StreamSettings{Name: streamName, Subjects: []string{"bot.events.>"}}
	_, err := source.Open(t.Context(), stream.Position{})
	require.ErrorContains(t, err, "set --nats.create-max-bytes")
	source.opts.Create.MaxBytes = 10 << 20
	_, err = source.Open(t.Context(), stream.Position{})
	require.NoError(t, err)
	require.NoError(t, source.Close())
	require.Empty(t, w.get().failed)
}

// If the server rejects a new stream's settings, EnsureStream retries with the caller's fallbacks.
// It uses FallbackMaxBytes if the account requires a size limit, and FallbackSubjects if another stream has the subjects.
func TestEnsureStreamUsesFallbacks(t *testing.T) {
	t.Parallel()
	n := natstest.StartWithConfig(t, `accounts { BOTS { jetstream: { max_mem: 10MB, max_file: 100MB, max_bytes_required: true }, users: [{ user: a, password: secret }] } }`)
	nc := dial(t, Config{URLs: []string{n.URL()}, User: "a", PasswordFile: writeFile(t, "secret", "secret")})
	made := func(s StreamSettings) jetstream.StreamConfig {
		t.Helper()
		created, err := EnsureStream(t.Context(), nc, s)
		require.NoError(t, err)
		require.True(t, created)
		handle, err := api(t, nc).Stream(t.Context(), s.Name)
		require.NoError(t, err)
		return handle.CachedInfo().Config
	}
	made(StreamSettings{Name: "EVENTS", Subjects: []string{"bot.>"}, MaxBytes: 10 << 20})
	spans := made(StreamSettings{Name: "SPANS", Subjects: []string{"bot.events_spans.>"}, FallbackSubjects: []string{"bot.spans.>", "bot_spans.>"}, FallbackMaxBytes: 20 << 20})
	require.Equal(t, []string{"bot_spans.>"}, spans.Subjects)
	require.EqualValues(t, 20<<20, spans.MaxBytes)
	_, err := EnsureStream(t.Context(), nc, StreamSettings{Name: "OTHER", Subjects: []string{"bot.other"}, FallbackSubjects: []string{"bot.last"}, FallbackMaxBytes: 1 << 20})
	require.ErrorContains(t, err, "bot.last overlap with EVENTS")
}

// A cluster of two cannot hold three replicas. Because a third server may still be starting, the
// fallback to one replica happens only after a delay, and with a warning.
// TestClusterFaultsLoseNoMessages covers three replicas.
func TestSmallClusterFallsBackToOneReplica(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	nc := client(t, natstest.StartCluster(t, 2).Servers[0])
	settings := StreamSettings{Name: streamName, Subjects: []string{"bot.events.>"}}
	require.EventuallyWithT(t, func(c *assert.CollectT) { // retry until the cluster has elected a leader and can answer
		_, err := EnsureStream(oneAttempt(t), nc, settings)
		require.ErrorIs(c, err, ErrFewServers)
	}, testTimeout, 50*time.Millisecond)

	source := newSource(t, nc)
	var log bytes.Buffer
	source.opts.Create, source.opts.Logger = &settings, slog.New(slog.NewTextHandler(&log, nil))
	opens := func(want error) {
		t.Helper()
		require.EventuallyWithT(t, func(c *assert.CollectT) {
			_, err := source.Open(oneAttempt(t), stream.Position{})
			require.ErrorIs(c, err, want)
		}, testTimeout, 50*time.Millisecond)
	}
	opens(ErrFewServers)
	source.timing.clusterStartup = 0
	opens(nil)
	require.Contains(t, log.String(), "with a single replica")
	require.Equal(t, 1, source.latest.Load().Config.Replicas)
}

func TestEnsureStreamLeavesExistingStreamUnchanged(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	source := newSource(t, nc)
	_, err := source.inspect(t.Context(), stream.Position{})
	require.ErrorIs(t, err, stream.ErrNoStream)
	settings := StreamSettings{Name: streamName, Subjects: []string{"bot.events.>"}}
	created, err := EnsureStream(t.Context(), nc, settings)
	require.NoError(t, err)
	require.True(t, created)
	created, err = EnsureStream(t.Context(), nc, settings)
	require.NoError(t, err)
	require.False(t, created)

	settings.MaxAge = time.Hour
	created, err = EnsureStream(t.Context(), nc, settings)
	require.NoError(t, err)
	require.False(t, created)
	s, err := api(t, nc).Stream(t.Context(), streamName)
	require.NoError(t, err)
	c := s.CachedInfo().Config
	require.Equal(t, DefaultMaxAge, c.MaxAge, "an existing stream is not modified")
	require.Equal(t, DefaultDuplicateWindow, c.Duplicates)
	require.EqualValues(t, stream.DefaultMaxMsgSize, c.MaxMsgSize)
	require.Error(t, s.DeleteMsg(t.Context(), 1))
	require.Error(t, s.Purge(t.Context()))

	r, err := source.inspect(t.Context(), stream.Position{})
	require.NoError(t, err)
	require.Len(t, r.Advice, 1)
	require.Equal(t, "num_replicas", r.Advice[0].Setting)

	_, err = EnsureStream(t.Context(), nc, StreamSettings{Name: "other", Subjects: []string{"bot.>"}})
	require.ErrorContains(t, err, "failed to create stream other: its subjects bot.> overlap with EV; choose subjects that nothing else uses")
	require.Equal(t, []string{streamName}, StreamsOn(t.Context(), api(t, nc), []string{"bot.events.a", "bot.events.b", "none"}))
}

// The stream and the embedded server must accept an event of the maximum size. If the size limit of
// either is too low, the inspection must warn about it.
func TestSizeLimitsFitLargestEvent(t *testing.T) {
	t.Parallel()
	const largest = 2 << 20
	server := natstest.EmbeddedWith(t, embedded.Config{NoSync: true, MaxEventSize: largest})
	nc, err := Connect(t.Context(), Config{URLs: []string{server.URL()}})
	require.NoError(t, err)
	t.Cleanup(nc.Close)
	for name, size := range map[string]int{"small": 0, streamName: largest} {
		t.Run(name, func(t *testing.T) {
			_, err = EnsureStream(t.Context(), nc, StreamSettings{Name: name, Subjects: []string{name}, MaxEventSize: size})
			require.NoError(t, err)
			_, err = api(t, nc).Publish(t.Context(), name, make([]byte, largest))
			require.Equal(t, size == 0, err != nil, err)
		})
	}
	advised := func(name string, largest int) (settings []string) {
		s, err := NewSource(nc, Options{Stream: name, MaxEventSize: largest})
		require.NoError(t, err)
		r, err := s.inspect(t.Context(), stream.Position{})
		require.NoError(t, err)
		for _, a := range r.Advice {
			settings = append(settings, a.Setting)
		}
		return settings
	}
	require.Equal(t, []string{"num_replicas"}, advised(streamName, largest))
	require.Equal(t, []string{"num_replicas", "max_msg_size"}, advised("small", largest))
	require.Equal(t, []string{"num_replicas", "max_msg_size", "max_payload"}, advised("small", 2*largest))
}

func TestAdviseWarnsAboutEachRiskySetting(t *testing.T) {
	t.Parallel()
	good := func() *jetstream.StreamConfig {
		c := StreamSettings{Name: streamName, Subjects: []string{"bot.events.>"}, Replicas: 3}.Config()
		return &c
	}
	advice, err := Advise(good(), event.DefaultMaxSize)
	require.NoError(t, err)
	require.Empty(t, advice)
	for setting, change := range map[string]func(*jetstream.StreamConfig){
		"storage":              func(c *jetstream.StreamConfig) { c.Storage = jetstream.MemoryStorage },
		"num_replicas":         func(c *jetstream.StreamConfig) { c.Replicas = 1 },
		"persist_mode":         func(c *jetstream.StreamConfig) { c.PersistMode = jetstream.AsyncPersistMode },
		"discard":              func(c *jetstream.StreamConfig) { c.Discard = jetstream.DiscardNew },
		"max_age":              func(c *jetstream.StreamConfig) { c.MaxAge = time.Hour },
		"max_msgs":             func(c *jetstream.StreamConfig) { c.MaxMsgs = 100 },
		"max_msgs_per_subject": func(c *jetstream.StreamConfig) { c.MaxMsgsPerSubject = 1 },
		"max_msg_size":         func(c *jetstream.StreamConfig) { c.MaxMsgSize = event.DefaultMaxSize - 1 },
		"deny_delete":          func(c *jetstream.StreamConfig) { c.DenyDelete = false },
		"deny_purge":           func(c *jetstream.StreamConfig) { c.DenyPurge = false },
		"allow_rollup_hdrs":    func(c *jetstream.StreamConfig) { c.AllowRollup = true },
		"allow_msg_ttl":        func(c *jetstream.StreamConfig) { c.AllowMsgTTL = true },
		"republish": func(c *jetstream.StreamConfig) {
			c.RePublish = &jetstream.RePublish{Source: ">", Destination: "copy.>"}
		},
		"allow_msg_schedules": func(c *jetstream.StreamConfig) { c.AllowMsgSchedules = true },
		"duplicate_window":    func(c *jetstream.StreamConfig) { c.Duplicates = time.Second },
	} {
		t.Run(setting, func(t *testing.T) {
			c := good()
			change(c)
			advice, err := Advise(c, event.DefaultMaxSize)
			require.NoError(t, err)
			require.Len(t, advice, 1, setting)
			require.Equal(t, setting, advice[0].Setting)
			require.NotContains(t, advice[0].Reason, "%")
			require.Contains(t, advice[0].Reason, map[string]string{
				"max_age": "deletes messages after 1h0m0s", "max_msgs": "limit is 100,", "max_msgs_per_subject": "limit per subject is 1,", "duplicate_window": "after more than 1s is stored twice; set duplicate_window to 2m0s or more",
				"max_msg_size": "larger than 65535 bytes, but events.max_bytes allows 65536; set max_msg_size to 73728",
			}[setting])
		})
	}
	for _, p := range []jetstream.RetentionPolicy{jetstream.InterestPolicy, jetstream.WorkQueuePolicy} {
		c := good()
		c.Retention = p
		_, err := Advise(c, event.DefaultMaxSize)
		require.ErrorIs(t, err, ErrRetention)
	}
}

func TestSingleServerThatDeclaresSyncGetsNoAdvice(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		replicas int
		sync     string
		advised  bool
	}{
		"declared":         {1, "always", false},
		"not declared":     {1, "", true},
		"another interval": {1, "2m", true},
		"two replicas":     {2, "always", true},
	} {
		t.Run(name, func(t *testing.T) {
			config := StreamSettings{Name: streamName, Replicas: c.replicas}.Config()
			config.Metadata = map[string]string{"sync_interval": c.sync}
			advice, err := Advise(&config, event.DefaultMaxSize)
			require.NoError(t, err)
			if !c.advised {
				require.Empty(t, advice)
				return
			}
			require.Contains(t, reasons(Report{Advice: advice}, "num_replicas"), "nats stream edit EV --metadata=sync_interval=always")
		})
	}
}

// oldServer simulates a NATS server older than 2.12 in strict mode, which rejects the unknown
// stream setting allow_atomic.
type oldServer struct{ jetstream.JetStream }

func (o oldServer) CreateStream(ctx context.Context, c jetstream.StreamConfig) (jetstream.Stream, error) {
	if c.AllowAtomicPublish {
		return nil, &jetstream.APIError{Code: 400, ErrorCode: 10025, Description: `invalid JSON: json: unknown field "allow_atomic"`}
	}
	return o.JetStream.CreateStream(ctx, c)
}

func TestStreamIsCreatedWithoutAtomicPublishOnOldServer(t *testing.T) {
	t.Parallel()
	js := compatClient{oldServer{api(t, client(t, natstest.Start(t)))}}
	handle, err := js.CreateStream(t.Context(), StreamSettings{Name: streamName, Subjects: []string{"bot.events.>"}}.Config())
	require.NoError(t, err)
	require.False(t, handle.CachedInfo().Config.AllowAtomicPublish)
}

func TestEnsureCreatesAStreamOnlyIfAllowed(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	create(t, nc, func(c *jetstream.StreamConfig) { c.Name = "OTHER" })
	s := newSource(t, nc)
	log := captureLog(s)
	require.NoError(t, s.Ensure(t.Context(), after(0)))
	metadata := map[string]string{"owner": "bots"}
	s.opts.Create = &StreamSettings{Name: streamName, Subjects: []string{subject}, FallbackSubjects: []string{"free"}, Metadata: metadata}
	counted := stream.Position{Created: fakeCreated}
	require.NoError(t, s.Ensure(t.Context(), counted))
	require.ErrorIs(t, errorOf(s.info(t.Context())), stream.ErrNoStream)

	s.opts.Recreate = true
	for range 2 {
		require.NoError(t, s.Ensure(t.Context(), counted))
		require.Equal(t, `level=INFO msg="created stream" stream=EV subjects=[free] domain=""`+"\n", log.String())
	}
	require.Subset(t, s.latest.Load().Config.Metadata, metadata)
}

func TestMissingServersAreAwaitedBeforeOneReplicaIsUsed(t *testing.T) {
	t.Parallel()
	noPeers := refusal(10005)
	nc := fakeAPI(t, map[string][]string{
		"STREAM.INFO.EV":   {refusal(jetstream.JSErrCodeStreamNotFound)},
		"STREAM.CREATE.EV": {noPeers, noPeers, fakeInfo(0)},
	})
	requests, err := nc.SubscribeSync("$JS.API.STREAM.CREATE.EV")
	require.NoError(t, err)
	s := newSource(t, nc)
	s.opts.Create = &StreamSettings{Name: streamName}
	log := captureLog(s)
	require.ErrorIs(t, s.Ensure(t.Context(), after(0)), ErrFewServers)
	s.fewServersSince = s.fewServersSince.Add(-s.timing.clusterStartup)
	require.NoError(t, s.Ensure(t.Context(), after(0)))
	require.Contains(t, log.String(), `with a single replica" stream=EV`)
	for _, replicas := range []string{"3", "3", "1"} {
		m, err := requests.NextMsg(testTimeout)
		require.NoError(t, err)
		require.Contains(t, string(m.Data), `"num_replicas":`+replicas)
	}
}

func TestEnsureStreamExplainsRefusals(t *testing.T) {
	t.Parallel()
	nc := fakeAPI(t, map[string][]string{
		"STREAM.INFO.EV":   {refusal(1), refusal(jetstream.JSErrCodeStreamNotFound)},
		"STREAM.CREATE.EV": {refusal(10005), refusal(10047), refusal(10120), refusal(10065), refusal(jetstream.JSErrCodeStreamNameInUse)},
	})
	settings := StreamSettings{Name: streamName, Subjects: []string{"a", "b"}, Replicas: 2, MaxBytes: 7}
	for _, want := range []string{
		"failed to look up stream EV: nats:",
		"failed to create stream EV: nats:",
		"failed to create stream EV: NATS has no room for num_replicas=2 and max_bytes=7;",
		"failed to create stream EV: NATS has no room for num_replicas=2 and max_bytes=7;",
		"failed to create stream EV: its subjects a b overlap with another stream;",
	} {
		created, err := EnsureStream(t.Context(), nc, settings)
		require.ErrorContains(t, err, want)
		require.False(t, created)
	}
	created, err := EnsureStream(t.Context(), nc, settings)
	require.NoError(t, err, "another client was faster")
	require.False(t, created)
}

// A cluster must never get a stream with one replica just because three do not fit.
func TestAccountLimitOfAClusterIsNotEvaded(t *testing.T) {
	t.Parallel()
	for _, probeAnswer := range []jetstream.ErrorCode{codeNoPeers, codeNoTier} {
		nc := fakeAPI(t, map[string][]string{
			"STREAM.INFO.EV":   {refusal(jetstream.JSErrCodeStreamNotFound)},
			"STREAM.CREATE.EV": {refusal(codeNoStorage), refusal(probeAnswer), fakeInfo(0)},
		})
		require.ErrorContains(t, errorOf(EnsureStream(t.Context(), nc, StreamSettings{Name: streamName})), "no room for num_replicas=3 and max_bytes=-1;")
	}
}

func TestStreamsOnListsEachStreamOnce(t *testing.T) {
	t.Parallel()
	js := api(t, client(t, natstest.Start(t)))
	for _, name := range []string{"A", "B", "C"} {
		require.NoError(t, errorOf(js.CreateStream(t.Context(), jetstream.StreamConfig{Name: name})))
	}
	require.Equal(t, []string{"A", "B"}, StreamsOn(t.Context(), js, []string{"B", "A", "B"}))
}

func TestAdviseAtTheLimitsOfRiskySettings(t *testing.T) {
	t.Parallel()
	type config = jetstream.StreamConfig
	for name, c := range map[string]struct {
		change   func(*config)
		warnings int
	}{
		"unlimited age":             {func(c *config) { c.MaxAge = 0 }, 0},
		"one week":                  {func(c *config) { c.MaxAge = 7 * 24 * time.Hour }, 0},
		"no message limit":          {func(c *config) { c.MaxMsgs = 0 }, 0},
		"one message":               {func(c *config) { c.MaxMsgs = 1 }, 1},
		"unlimited size":            {func(c *config) { c.MaxMsgSize = 0 }, 0},
		"exact size":                {func(c *config) { c.MaxMsgSize = 1000 }, 0},
		"two replicas":              {func(c *config) { c.Replicas = 2 }, 1},
		"republish without batches": {func(c *config) { c.RePublish, c.AllowAtomicPublish = &jetstream.RePublish{}, false }, 0},
	} {
		settings := StreamSettings{Replicas: 3, Metadata: map[string]string{"sync_interval": "always"}}.Config()
		c.change(&settings)
		advice, err := Advise(&settings, 1000)
		require.NoError(t, err)
		require.Len(t, advice, c.warnings, name)
	}
}
