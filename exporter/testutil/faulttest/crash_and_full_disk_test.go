package faulttest

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/history"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// The exporter is killed repeatedly while events arrive. Its final state must equal an
// uninterrupted replay byte for byte, and no scrape in between may see a counter decrease.
func TestStateAfterKillsEqualsUninterruptedReplay(t *testing.T) {
	testutil.Slow(t)
	kills, messages := 12, 60_000
	if testing.Short() {
		kills, messages = 4, 20_000
	}
	seed := rand.Uint64()
	t.Logf("seed %d", seed)
	random := rand.New(rand.NewPCG(seed, 0))
	b := newBroker(t)
	// Short idle timeouts make chats end during the test.
	configFile := testutil.TempFile(t, "c.yml", "chats: {idle_timeout: 2s, idle_timeouts: {web: 1s, whatsapp: 3s, voice: 2s}}\n")
	key := testutil.TempFile(t, "users.key", "000102030405060708090a0b0c0d0e0f\n")
	d := newDaemon(t, b, "--config.file="+configFile, "--users.key-file="+key).start()
	stopScraping := scrapeContinuously(t, d.Server)
	for i := range kills {
		var publishing sync.WaitGroup
		publishing.Go(func() { assert.NoError(t, b.publish(messages/kills)) })
		// Before every second kill, wait until the exporter is ready. Otherwise, on a slow machine,
		// every kill would hit during startup.
		if i%2 == 0 {
			d.Ready()
		}
		time.Sleep(time.Duration(5+random.IntN(495)) * time.Millisecond) // kill at a random moment
		require.Equal(t, -1, d.Stop(syscall.SIGKILL), d)
		d.start("--checkpoint.interval=" + []string{"2m", "20ms", "150ms"}[i%3])
		publishing.Wait()
	}
	d.Applied(b.sent)
	d.Ready()
	require.Positive(t, stopScraping(), "scrapes with KPIs")

	got := d.stopAndLoad()
	require.EqualValues(t, b.sent, got.Seq)
	cfg := config.Defaults()
	require.NoError(t, cfg.LoadFile(configFile))
	var err error
	cfg.KPIs.Session.Key, _, err = storage.LoadKey(key)
	require.NoError(t, err)
	b.requireEqualsReplay(got, cfg)
}

// requireEqualsReplay checks that a checkpoint holds the same state as an uninterrupted replay of the stream.
func (b *broker) requireEqualsReplay(got *engine.Checkpoint, cfg config.Config) {
	b.t.Helper()
	want := b.replay(cfg)
	require.Len(b.t, got.Raw, len(want))
	for i, s := range want {
		w := codec.NewWriter(nil)
		s.Write(w)
		require.Equal(b.t, s.Name, got.Raw[i].Name)
		require.True(b.t, string(w.Bytes()) == string(got.Raw[i].Data), "%s differs from an uninterrupted replay", s.Name)
	}
}

// replay returns the state after applying all stored events without interruption.
func (b *broker) replay(cfg config.Config) []codec.Section {
	b.t.Helper()
	source, err := jetstream.NewSource(b.nc, jetstream.Options{Stream: "BOT_EVENTS"})
	require.NoError(b.t, err)
	defer source.Close()
	_, err = source.Open(b.t.Context(), stream.Position{})
	require.NoError(b.t, err)
	set, decoder := collectors.New(cfg.KPIs), event.NewDecoder(cfg.Events)
	recorder := history.NewRecorder(set, cfg.KPIs.Session.Location)
	var e event.Event
	for last := 0; last < b.sent; {
		batch, err := source.Next(b.t.Context())
		require.NoError(b.t, err)
		for _, m := range batch.Messages {
			last++
			require.EqualValues(b.t, last, m.Seq)
			var reject *event.Reject
			if err := decoder.Decode(m.Header, m.Data, &e); err != nil {
				reject = err.(*event.Reject) //nolint:errorlint // Decode returns nothing else
			}
			set.Apply(m.Time, &e, reject)
			recorder.CountMessage("BOT_EVENTS", &m)
		}
	}
	return append(set.Sections(), recorder.Section())
}

// scrapeContinuously scrapes /metrics in the background, also across restarts, and fails the test
// if a counter decreases. The returned function stops the scraping and reports how many responses
// contained KPI metrics.
func scrapeContinuously(t *testing.T, s *proctest.Server) (end func() int) {
	t.Helper()
	return scrapeEvery(t, s, 10*time.Millisecond)
}

// scrapeEvery is like scrapeContinuously, but with the given interval.
func scrapeEvery(t *testing.T, s *proctest.Server, interval time.Duration) (end func() int) {
	t.Helper()
	stop, withKPIs := make(chan struct{}), 0
	scraper := &proctest.Server{Process: s.Process, Address: s.Address}
	var scraping sync.WaitGroup
	scraping.Go(func() {
		last, every := map[string]float64{}, time.NewTicker(interval)
		defer every.Stop()
		for {
			select {
			case <-stop:
				return
			case <-every.C:
			}
			status, text := scraper.Get("/metrics")
			if status != http.StatusOK || !strings.Contains(text, "\nbot_events_total") {
				continue
			}
			withKPIs++
			counter := false
			for line := range strings.Lines(text) {
				if kind, ok := strings.CutPrefix(line, "# TYPE "); ok {
					counter = strings.HasPrefix(kind, "bot_") && !strings.HasPrefix(kind, "bot_exporter_") && !strings.HasSuffix(kind, " gauge\n")
				}
				if i := strings.LastIndexByte(line, ' '); counter && line[0] != '#' {
					v, err := strconv.ParseFloat(strings.TrimSpace(line[i:]), 64)
					assert.NoError(t, err)
					assert.GreaterOrEqual(t, v, last[line[:i]], line[:i])
					last[line[:i]] = v
				}
			}
		}
	})
	end = sync.OnceValue(func() int {
		close(stop)
		scraping.Wait()
		return withKPIs
	})
	t.Cleanup(func() { end() })
	return end
}

// The exporter's small file system fills up twice. The exporter keeps counting and serving, stays
// healthy, keeps its last checkpoint, and saves checkpoints again once there is space.
func TestCheckpointsResumeAfterFullDisk(t *testing.T) {
	testutil.Slow(t)
	b := newBroker(t)
	d := newDaemon(t, b, "--checkpoint.interval=200ms")
	dir := d.startOnOwnDisk("4m", 0)
	d.Ready()
	for range 2 {
		require.NoError(t, b.publish(100))
		saved := b.sent
		d.Until("checkpoint is there", func() bool { return d.checkpointSeq(dir) == saved })

		fillUp(t, dir)
		failures := d.Value("bot_exporter_checkpoint_failures_total")
		require.NoError(t, b.publish(100))
		d.Until("failures are counted", func() bool { return d.Value("bot_exporter_checkpoint_failures_total") >= failures+3 })
		status, _ := d.Get("/-/healthy")
		require.Equal(t, http.StatusOK, status, "a restart would not help")
		d.Applied(b.sent)
		require.Positive(t, d.Value("bot_events_total"))
		require.Equal(t, saved, d.checkpointSeq(dir), "the last good checkpoint is intact")

		require.NoError(t, os.Remove(filepath.Join(dir, filler)))
		d.Until("recovered", func() bool { return d.checkpointSeq(dir) == b.sent })
	}
	require.Equal(t, 0, d.Stop(syscall.SIGTERM))
}

// The embedded NATS server shares the exporter's disk. In one case the disk fills up while they
// run, and in the other it is nearly full at startup. Once there is space again, every stored event
// must be counted exactly once.
func TestEmbeddedServerRecoversFromFullDisk(t *testing.T) {
	testutil.Slow(t)
	for name, fillerKiB := range map[string]int{"later": 0, "at the start": 16000} {
		t.Run(name, func(t *testing.T) {
			d := newDaemon(t, &broker{url: "nats://unused"}, "--nats.embedded", "--nats.embedded.address=127.0.0.1:0")
			dir := d.startOnOwnDisk("16m", fillerKiB)
			d.Ready()
			nc, err := jetstream.Connect(t.Context(), jetstream.Config{URLs: []string{d.Find(regexp.MustCompile(`msg="started NATS server" url=(\S+)`))}})
			require.NoError(t, err)
			defer nc.Close()
			js, err := nc.JetStream()
			require.NoError(t, err)
			stored := 0
			publish := func() bool {
				e := event.New(event.MessageUser, "/b", strconv.Itoa(stored), time.Now())
				e.Bot, e.Channel, e.Chat, e.User = "shop", "web", "c-1", "u-1"
				text := append(e.AppendJSON(nil, ""), bytes.Repeat([]byte(" "), 8000)...)
				_, err := js.Publish("bot.events.shop.web", text, nats.MsgId(e.MessageID()), nats.AckWait(time.Second))
				if err == nil {
					stored++
				}
				return err == nil
			}
			for range 10 {
				require.True(t, publish())
			}
			if fillerKiB == 0 {
				fillUp(t, dir)
			}
			d.Until("nothing is stored", func() bool { return !publish() })
			require.NoError(t, os.Remove(filepath.Join(dir, filler)))
			d.Until("events are stored again", publish)
			d.Until("all are counted", func() bool { return d.Value("bot_events_total") >= float64(stored) })
			require.EqualValues(t, stored, d.Value("bot_events_total"))
			status, _ := d.Get("/-/healthy")
			require.Equal(t, http.StatusOK, status)
			require.Equal(t, 0, d.Stop(syscall.SIGTERM))
		})
	}
}

// startOnOwnDisk starts the exporter on a private file system of the given size, such as "4m". A
// filler file already occupies fillerKiB KiB of it. The result is the path at which the test can
// reach the exporter's data directory.
func (d *daemon) startOnOwnDisk(size string, fillerKiB int) (dir string) {
	d.t.Helper()
	d.wrap = func(c *exec.Cmd) *exec.Cmd { return withOwnDisk(d.t, c, d.storage, size, fillerKiB) }
	d.start()
	return pathInNamespace(d.Process, d.storage)
}

// withOwnDisk wraps the command so that it runs with a private tmpfs of the given size mounted at
// dir. A filler file already occupies fillerKiB KiB of the tmpfs.
func withOwnDisk(t *testing.T, c *exec.Cmd, dir, size string, fillerKiB int) *exec.Cmd {
	t.Helper()
	if out, err := exec.Command("unshare", "-Urm", "sh", "-c", `mount -t tmpfs -o size=1m none "$1"`, "sh", t.TempDir()).CombinedOutput(); err != nil {
		t.Skipf("cannot mount a private file system: %v %s", err, out)
	}
	script := `mount -t tmpfs -o size="$2" none "$1"; head -c "$3"K /dev/zero >"$1"/` + filler + `; shift 3; exec "$@"`
	wrapped := exec.Command("unshare", append([]string{"-Urm", "sh", "-c", script, "sh", dir, size, strconv.Itoa(fillerKiB)}, c.Args...)...)
	wrapped.Env = c.Env
	return wrapped
}

// pathInNamespace returns the path at which the test can reach a directory in the mount namespace
// of a process.
func pathInNamespace(p *proctest.Process, dir string) string {
	return fmt.Sprintf("/proc/%d/root%s", p.Pid(), dir)
}

const filler = "filler"

// fillUp uses up all free space in dir by writing the filler file.
func fillUp(t *testing.T, dir string) {
	t.Helper()
	f, err := os.Create(filepath.Join(dir, filler))
	require.NoError(t, err)
	_, err = io.Copy(f, endlessReader{})
	require.ErrorIs(t, err, syscall.ENOSPC)
	require.NoError(t, f.Close())
}

type endlessReader struct{}

func (endlessReader) Read(p []byte) (int, error) { return len(p), nil }

// The broker loses its newest messages, as in a power failure, once while the exporter runs and
// once while it is down. Events that were counted stay counted, and later events are counted once.
func TestCountsSurviveBrokerLosingMessages(t *testing.T) {
	testutil.Slow(t)
	b := newBroker(t)
	require.NoError(t, b.publish(3000))
	d := newDaemon(t, b, "--checkpoint.interval=100ms").start()
	d.Ready()
	events := func() (sum int) { // every event increments exactly one of these counters
		_, page := d.Get("/metrics")
		for _, outcome := range []string{"", "_duplicate", "_ignored", "_rejected"} {
			sum += int(max(0, proctest.Value(page, "bot_events"+outcome+"_total")))
		}
		return sum
	}
	old, lost := filepath.Join(t.TempDir(), "old"), 0
	// The broker loses 700 messages in the first iteration and 1,400 in the second. The larger loss
	// tests a different code path: beyond 1,024 lost messages, the exporter finds where to resume
	// by the JetStream timestamps.
	for i, more := range []int{700, 1400} {
		stored := int(d.Value("bot_exporter_applied_sequence"))
		b.restart(func() { replaceDir(t, b.dir, old) })
		require.NoError(t, b.publish(more))
		lost += more
		d.Applied(stored + more)
		d.Until("a checkpoint covers all messages", func() bool { return d.checkpointSeq(d.storage) == stored+more })
		killed := i == 1
		if killed {
			require.Equal(t, -1, d.Stop(syscall.SIGKILL))
		}
		b.restart(func() { replaceDir(t, old, b.dir) })
		require.NoError(t, b.publish(500))
		if killed {
			d.start()
		}
		d.Until("everything is counted", func() bool { return events() == b.sent })
		d.Ready()
		require.EqualValues(t, stored+500, d.Value("bot_exporter_applied_sequence"))
		require.EqualValues(t, lost, d.Value("bot_exporter_broker_lost_messages_total"))
		require.Zero(t, d.Value("bot_events_lost_total"))
		require.EqualValues(t, i+1, d.Value("bot_exporter_stream_epoch"))
	}
	require.Equal(t, 0, d.Stop(syscall.SIGTERM))
}

// replaceDir copies the directory "from" to the path "to", after deleting whatever was there.
func replaceDir(t *testing.T, from, to string) {
	t.Helper()
	require.NoError(t, os.RemoveAll(to))
	proctest.Run(t, exec.Command("cp", "-r", from, to)) // os.CopyFS does not preserve permissions
}

// On SIGTERM the exporter writes a checkpoint and exits cleanly, even if the broker is dead or
// unresponsive.
func TestShutdownSavesCheckpointWithoutBroker(t *testing.T) {
	testutil.Slow(t)
	for name, s := range map[string]syscall.Signal{"dead": syscall.SIGKILL, "unresponsive": syscall.SIGSTOP} {
		t.Run(name, func(t *testing.T) {
			b := newBroker(t)
			require.NoError(t, b.publish(100))
			d := newDaemon(t, b).start()
			d.Ready()
			d.Until("a checkpoint covers all messages", func() bool { return d.checkpointSeq(d.storage) == 100 })
			require.NoError(t, b.publish(10))
			d.Applied(110)
			b.Signal(s)
			if s == syscall.SIGKILL {
				d.Until("the disconnect is noticed", func() bool { return d.Value("bot_exporter_nats_connected") == 0 })
			}
			require.EqualValues(t, 110, d.stopAndLoad().Seq)
		})
	}
}
