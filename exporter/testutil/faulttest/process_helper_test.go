package faulttest

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func TestMain(m *testing.M) {
	natstest.RunIfRequested()
	os.Exit(proctest.Main(m))
}

// broker is a NATS server with the event stream, running in its own process. It keeps its address
// across restarts.
type broker struct {
	*proctest.Process
	t        *testing.T
	url, dir string
	nc       *nats.Conn
	sim      *simulate.Simulator
	sent     int    // number of events published so far
	diskSize string // size of a private file system; empty to use the host's
}

func newBroker(t *testing.T) *broker {
	t.Helper()
	return newBrokerOnDisk(t, "")
}

func newBrokerOnDisk(t *testing.T, size string) *broker {
	t.Helper()
	b := &broker{t: t, url: "nats://" + proctest.Loopback() + ":0", dir: t.TempDir(), diskSize: size}
	b.Process = b.start()
	b.url = b.Find(regexp.MustCompile(`(nats://\S+)`))
	var err error
	b.nc, err = jetstream.Connect(t.Context(), jetstream.Config{URLs: []string{b.url}})
	require.NoError(t, err)
	t.Cleanup(b.nc.Close)
	_, err = jetstream.EnsureStream(t.Context(), b.nc, jetstream.StreamSettings{Name: "BOT_EVENTS", Subjects: []string{"bot.events.>"}})
	require.NoError(t, err)
	b.sim = simulate.New(simulate.Config{Seed: 11, Start: time.Now().Add(-23 * time.Hour), ChatsPerHour: 4000, Duplicates: 0.002, Flat: true})
	return b
}

func (b *broker) start() *proctest.Process {
	cmd := natstest.EmbeddedCommand(b.t, embedded.Config{Address: strings.TrimPrefix(b.url, "nats://"), StoreDir: b.dir, NoSync: true})
	if b.diskSize != "" {
		cmd = withOwnDisk(b.t, cmd, b.dir, b.diskSize, 0)
	}
	return proctest.Start(b.t, cmd)
}

// restart stops the broker cleanly, calls change to modify its files, and starts it again.
func (b *broker) restart(change func()) {
	b.t.Helper()
	require.Equal(b.t, 0, b.Stop(syscall.SIGTERM))
	change()
	b.Process = b.start()
	b.Until("stream is back", func() bool {
		js, err := b.nc.JetStream()
		if err == nil {
			_, err = js.StreamInfo("BOT_EVENTS")
		}
		return err == nil
	})
}

// publish stores n more simulated events, including some duplicates. It may run on another
// goroutine.
func (b *broker) publish(n int) error {
	to, err := jetstream.NewPublisher(b.nc)
	for i := 0; i < n && err == nil; i++ {
		_, e := b.sim.Next()
		b.sent++
		err = to.Publish(b.t.Context(), simulate.Subject(e.Bot, e.Channel), strconv.Itoa(b.sent), e.AppendJSON(nil, ""))
	}
	if err != nil {
		return err
	}
	return to.Flush(b.t.Context())
}

// daemon is an exporter process that keeps its address across restarts.
type daemon struct {
	*proctest.Server
	t       *testing.T
	args    []string
	storage string
	wrap    func(*exec.Cmd) *exec.Cmd
}

func newDaemon(t *testing.T, b *broker, args ...string) *daemon {
	t.Helper()
	d := &daemon{t: t, storage: t.TempDir()}
	d.args = append([]string{"serve", "--nats.url=" + b.url, "--storage.path=" + d.storage}, args...)
	return d
}

// start starts the daemon. On the first start, it waits until the daemon has picked a port.
func (d *daemon) start(more ...string) *daemon {
	d.t.Helper()
	address := proctest.Loopback() + ":0"
	if d.Server != nil {
		address = d.Address
	}
	cmd := exec.Command(proctest.Program(d.t), slices.Concat(d.args, []string{"--web.listen-address=" + address}, more)...)
	if d.wrap != nil {
		cmd = d.wrap(cmd)
	}
	if p := proctest.Start(d.t, cmd); d.Server == nil {
		d.Server = proctest.Listening(p)
	} else {
		d.Server = &proctest.Server{Process: p, Address: address}
	}
	return d
}

// checkpointSeq returns the stream sequence number of the newest checkpoint in the data directory
// dir, or 0 if there is no checkpoint. It fails the test if the checkpoint is damaged.
func (d *daemon) checkpointSeq(dir string) int {
	files, err := storage.List(filepath.Join(dir, "checkpoints"))
	if err != nil || len(files) == 0 {
		return 0
	}
	info, err := storage.Inspect(files[0])
	if errors.Is(err, os.ErrNotExist) {
		return 0 // the exporter has just deleted this old checkpoint
	}
	require.NoError(d.t, err)
	return int(info.Header.Seq)
}

// stopAndLoad stops the daemon cleanly and returns its final checkpoint.
func (d *daemon) stopAndLoad() *engine.Checkpoint {
	d.t.Helper()
	require.Equal(d.t, 0, d.Stop(syscall.SIGTERM), d)
	store, err := storage.Open(storage.Config{Dir: filepath.Join(d.storage, "checkpoints"), Rejected: func(e *storage.DamageError) { d.t.Error(e) }})
	require.NoError(d.t, err)
	defer store.Close()
	cp, err := store.Load()
	require.NoError(d.t, err)
	return cp
}
