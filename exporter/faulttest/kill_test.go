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
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// The daemon is killed again and again while events come. Its state is, byte for byte, that of a fold that was never
// interrupted, and nobody who scraped it meanwhile saw a counter fall.
func TestKills(t *testing.T) {
	kills, messages := 12, 60_000
	if testing.Short() {
		kills, messages = 4, 20_000
	}
	seed := rand.Uint64()
	t.Logf("seed %d", seed)
	random := rand.New(rand.NewPCG(seed, 0))
	b := newBroker(t)
	configFile := write(t, "c.yml", "chats: {idle_timeout: 2s, idle_timeouts: {web: 1s, whatsapp: 3s, voice: 2s}}\n") // so that chats end
	key := write(t, "users.key", "000102030405060708090a0b0c0d0e0f\n")
	d := newDaemon(t, b, "--config.file="+configFile, "--users.key-file="+key).up()
	pages := scraped(t, d.Server)
	for i := range kills {
		var publishing sync.WaitGroup
		publishing.Go(func() { assert.NoError(t, b.publish(messages/kills)) })
		if i%2 == 0 { // else a slow machine would kill nothing but starts
			d.Ready()
		}
		time.Sleep(time.Duration(5+random.IntN(495)) * time.Millisecond) // the fault itself
		require.Equal(t, -1, d.End(syscall.SIGKILL), d)
		d.up("--checkpoint.interval=" + []string{"30s", "20ms", "150ms"}[i%3])
		publishing.Wait()
	}
	d.Applied(b.sent)
	d.Ready()
	require.Positive(t, pages(), "pages with numbers")

	got := d.saved()
	require.EqualValues(t, b.sent, got.Seq)
	cfg := config.Defaults()
	require.NoError(t, cfg.LoadFile(configFile))
	var err error
	cfg.KPIs.Session.Key, _, err = storage.LoadKey(key)
	require.NoError(t, err)
	want := b.fold(cfg)
	require.Len(t, got.Raw, len(want))
	for i, s := range want {
		w := codec.NewWriter(nil)
		s.Write(w)
		require.Equal(t, s.Name, got.Raw[i].Name)
		require.True(t, string(w.Bytes()) == string(got.Raw[i].Data), "%s differs from an uninterrupted fold", s.Name)
	}
}

// fold returns the state after all events, folded in one go.
func (b *broker) fold(cfg config.Config) []codec.Section {
	b.t.Helper()
	source, err := jetstream.NewSource(b.nc, jetstream.Options{Stream: "BOT_EVENTS"})
	require.NoError(b.t, err)
	defer source.Close()
	_, err = source.Open(b.t.Context(), stream.Position{})
	require.NoError(b.t, err)
	set, decoder := collectors.New(cfg.KPIs), event.NewDecoder(cfg.Events)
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
			set.Fold(m.Time, &e, reject)
		}
	}
	return set.Sections()
}

// scraped reads the page all the time, over all lives of the server, until end is called. It fails the test when a counter
// falls, and returns how many pages had KPIs.
func scraped(t *testing.T, s *proctest.Server) (end func() int) {
	t.Helper()
	stop, shown := make(chan struct{}), 0
	page := &proctest.Server{Process: s.Process, Address: s.Address}
	var scraping sync.WaitGroup
	scraping.Go(func() {
		last, every := map[string]float64{}, time.NewTicker(10*time.Millisecond)
		defer every.Stop()
		for {
			select {
			case <-stop:
				return
			case <-every.C:
			}
			status, text := page.Get("/metrics")
			if status != http.StatusOK || !strings.Contains(text, "\nbot_events_total") {
				continue
			}
			shown++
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
		return shown
	})
	t.Cleanup(func() { end() })
	return end
}

// The daemon has a small file system of its own, which fills up twice. It goes on counting and serving, keeps its last
// checkpoint, is no reason for a restart, and saves again when there is space.
func TestFullDisk(t *testing.T) {
	b := newBroker(t)
	d := newDaemon(t, b, "--checkpoint.interval=200ms")
	dir := d.onDisk("4m", 0)
	d.Ready()
	for range 2 {
		require.NoError(t, b.publish(100))
		saved := b.sent
		d.Until("checkpoint is there", func() bool { return d.newest(dir) == saved })

		fill(t, dir)
		failures := d.Value("bot_exporter_checkpoint_failures_total")
		require.NoError(t, b.publish(100))
		d.Until("failures are counted", func() bool { return d.Value("bot_exporter_checkpoint_failures_total") >= failures+3 })
		status, _ := d.Get("/-/healthy")
		require.Equal(t, http.StatusOK, status, "a restart would cure nothing")
		d.Applied(b.sent)
		require.Positive(t, d.Value("bot_events_total"))
		require.Equal(t, saved, d.newest(dir), "the last good one is as it was")

		require.NoError(t, os.Remove(filepath.Join(dir, filler)))
		d.Until("recovered", func() bool { return d.newest(dir) == b.sent })
	}
	require.Equal(t, 0, d.End(syscall.SIGTERM))
}

// The events are on the same disk, which fills up, or is nearly full at the start. Each event is counted once when there is space again.
func TestFullDiskOfEvents(t *testing.T) {
	for name, full := range map[string]int{"later": 0, "at the start": 16000} {
		t.Run(name, func(t *testing.T) {
			d := newDaemon(t, &broker{url: "nats://unused"}, "--nats.embedded", "--nats.embedded.address=127.0.0.1:0")
			dir := d.onDisk("16m", full)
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
			if full == 0 {
				fill(t, dir)
			}
			d.Until("nothing is stored", func() bool { return !publish() })
			require.NoError(t, os.Remove(filepath.Join(dir, filler)))
			d.Until("events are stored again", publish)
			d.Until("all are counted", func() bool { return d.Value("bot_events_total") >= float64(stored) })
			require.EqualValues(t, stored, d.Value("bot_events_total"))
			status, _ := d.Get("/-/healthy")
			require.Equal(t, http.StatusOK, status)
			require.Equal(t, 0, d.End(syscall.SIGTERM))
		})
	}
}

// onDisk starts the daemon on a file system of its own, with a filler of some KiB, and returns its storage as the daemon sees it.
func (d *daemon) onDisk(size string, full int) (dir string) {
	d.t.Helper()
	d.wrap = func(c *exec.Cmd) *exec.Cmd { return withOwnDisk(d.t, c, d.storage, size, full) }
	d.up()
	return seenBy(d.Process, d.storage)
}

// withOwnDisk returns a command that runs c with a small file system at dir, which starts with a filler of some KiB.
func withOwnDisk(t *testing.T, c *exec.Cmd, dir, size string, fillerKiB int) *exec.Cmd {
	t.Helper()
	if out, err := exec.Command("unshare", "-Urm", "sh", "-c", `mount -t tmpfs -o size=1m none "$1"`, "sh", t.TempDir()).CombinedOutput(); err != nil {
		t.Skipf("no mount of its own here: %v %s", err, out)
	}
	script := `mount -t tmpfs -o size="$2" none "$1"; head -c "$3"K /dev/zero >"$1"/` + filler + `; shift 3; exec "$@"`
	wrapped := exec.Command("unshare", append([]string{"-Urm", "sh", "-c", script, "sh", dir, size, strconv.Itoa(fillerKiB)}, c.Args...)...)
	wrapped.Env = c.Env
	return wrapped
}

// seenBy returns the path by which the test reaches a directory in the mount namespace of a process.
func seenBy(p *proctest.Process, dir string) string {
	return fmt.Sprintf("/proc/%d/root%s", p.Pid(), dir)
}

const filler = "filler"

// fill leaves no space in a directory until somebody removes the filler.
func fill(t *testing.T, dir string) {
	t.Helper()
	f, err := os.Create(filepath.Join(dir, filler))
	require.NoError(t, err)
	_, err = io.Copy(f, endless{})
	require.ErrorIs(t, err, syscall.ENOSPC)
	require.NoError(t, f.Close())
}

type endless struct{}

func (endless) Read(p []byte) (int, error) { return len(p), nil }

// The broker loses its last messages, as in a power cut, while the daemon runs and while it is killed. What was counted stays
// counted, and what comes after is counted once.
func TestTailLost(t *testing.T) {
	b := newBroker(t)
	require.NoError(t, b.publish(3000))
	d := newDaemon(t, b, "--checkpoint.interval=100ms").up()
	d.Ready()
	events := func() (sum int) { // each has one of these fates
		_, page := d.Get("/metrics")
		for _, fate := range []string{"", "_duplicate", "_ignored", "_rejected"} {
			sum += int(max(0, proctest.Value(page, "bot_events"+fate+"_total")))
		}
		return sum
	}
	old, lost := filepath.Join(t.TempDir(), "old"), 0
	for i, more := range []int{700, 1400} { // beyond 1,024 the place is found by stored times
		stored := int(d.Value("bot_exporter_applied_sequence"))
		b.restart(func() { copied(t, b.dir, old) })
		require.NoError(t, b.publish(more))
		lost += more
		d.Applied(stored + more)
		d.Until("it is saved", func() bool { return d.newest(d.storage) == stored+more })
		killed := i == 1
		if killed {
			require.Equal(t, -1, d.End(syscall.SIGKILL))
		}
		b.restart(func() { copied(t, old, b.dir) })
		require.NoError(t, b.publish(500))
		if killed {
			d.up()
		}
		d.Until("everything is counted", func() bool { return events() == b.sent })
		d.Ready()
		require.EqualValues(t, stored+500, d.Value("bot_exporter_applied_sequence"))
		require.EqualValues(t, lost, d.Value("bot_exporter_broker_lost_messages_total"))
		require.Zero(t, d.Value("bot_events_lost_total"))
		require.EqualValues(t, i+1, d.Value("bot_exporter_stream_epoch"))
	}
	require.Equal(t, 0, d.End(syscall.SIGTERM))
}

// copied makes a directory the copy of another one.
func copied(t *testing.T, from, to string) {
	t.Helper()
	require.NoError(t, os.RemoveAll(to))
	proctest.Run(t, exec.Command("cp", "-r", from, to)) // os.CopyFS forgets who may read a file
}

// The daemon ends in order, with a checkpoint, though its broker is dead, or alive and silent.
func TestTermWithoutBroker(t *testing.T) {
	for _, s := range []syscall.Signal{syscall.SIGKILL, syscall.SIGSTOP} {
		b := newBroker(t)
		require.NoError(t, b.publish(100))
		d := newDaemon(t, b).up()
		d.Ready()
		d.Until("it is saved that it has caught up", func() bool { return d.newest(d.storage) == 100 })
		require.NoError(t, b.publish(10))
		d.Applied(110)
		b.Send(s)
		if s == syscall.SIGKILL {
			d.Until("loss is noticed", func() bool { return d.Value("bot_exporter_nats_connected") == 0 })
		}
		require.EqualValues(t, 110, d.saved().Seq)
	}
}
