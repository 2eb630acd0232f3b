package exporter

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
)

const (
	digestInterval    = 65_536 // sequence numbers between two digests
	digestPauseFactor = 9      // pause for 9 times as long as a digest took, so that digests use at most a tenth of a core
	digestsKept       = 16
)

// Digest is a hash of the state right after a given message. Exporters that read the same stream
// with the same configuration and pseudonymization key have equal digests.
type Digest struct {
	Sequence uint64 `json:"sequence"`
	SHA256   string `json:"sha256"`
}

// digester computes a digest of the state at each boundary, which is a sequence number that is a
// multiple of every. Hashing runs in the background, so the engine only waits while the state is
// being frozen. The digester skips boundaries while the engine is catching up, to avoid slowing it
// down, and also skips boundaries that follow the previous digest too closely.
type digester struct {
	every       uint64        // distance between two boundaries
	pauseFactor time.Duration // pause after a digest, as a multiple of the time that the digest took
	next        uint64        // next boundary; guarded by Engine.mu
	wg          sync.WaitGroup

	mu         sync.Mutex
	busy       bool
	notBefore  time.Time // earliest time of the next digest
	generation int       // incremented by reset, so that a digest of the old state is discarded when it completes
	list       []Digest
}

// skipTo sets the next boundary to the first boundary after seq.
func (d *digester) skipTo(seq uint64) { d.next = seq - seq%d.every + d.every }

// reset discards the digests of the previous state.
func (d *digester) reset() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.generation++
	d.list = nil
}

// compute starts hashing the state for the last boundary at or before seq, unless wanted is false
// or the digester is busy or pausing. The set must not contain any message after that boundary.
func (d *digester) compute(seq uint64, set *collectors.Set, wanted bool) {
	d.skipTo(seq)
	boundary, start := seq-seq%d.every, time.Now()
	d.mu.Lock()
	defer d.mu.Unlock()
	if !wanted || d.busy || start.Before(d.notBefore) {
		return
	}
	d.busy = true
	generation, sections := d.generation, set.Sections()
	d.wg.Go(func() {
		sum := digestOf(sections)
		d.mu.Lock()
		defer d.mu.Unlock()
		d.busy, d.notBefore = false, time.Now().Add(d.pauseFactor*time.Since(start))
		if d.generation == generation {
			d.list = append(d.list, Digest{boundary, sum})
			d.list = slices.Delete(d.list, 0, max(0, len(d.list)-digestsKept))
		}
	})
}

func digestOf(sections []codec.Section) string {
	hash := sha256.New()
	w := codec.NewWriter(hash)
	for _, s := range sections {
		if collectors.IsOptionalSection(s.Name) {
			continue
		}
		w.String(s.Name)
		w.Uint(s.Version)
		s.Write(w)
	}
	_ = w.Flush() // writing to a hash cannot fail
	return hex.EncodeToString(hash.Sum(nil))
}

func (d *digester) all() []Digest {
	d.mu.Lock()
	defer d.mu.Unlock()
	return append([]Digest{}, d.list...) // never nil, which JSON would encode as null
}

// Digests lists an engine's digests, oldest first. Digests from two engines are comparable only if
// all the other fields are equal.
type Digests struct {
	Stream   string            `json:"stream"`
	Created  time.Time         `json:"created"`
	Epoch    uint64            `json:"epoch"`
	Subjects []string          `json:"subjects"` // subject filter; empty for the whole stream
	KeyID    string            `json:"key_id"`
	Version  int               `json:"state_version"`
	Config   map[string]string `json:"configuration"`
	Digests  []Digest          `json:"digests"`
}

// Digests returns the latest digests.
func (e *Engine) Digests() Digests {
	e.mu.Lock()
	defer e.mu.Unlock()
	at := e.position
	return Digests{
		at.Stream, at.Created, at.Epoch, append([]string{}, at.Subjects...), e.cfg.KeyID, collectors.StateVersion,
		e.active.CountingSettings(), e.digests.all(),
	}
}

// digestCollector exports the retained digests as metrics. Each digest is assigned to one of a
// fixed number of slots, so that new digests do not create new series.
type digestCollector struct {
	engine          *Engine
	value, sequence *prometheus.Desc
}

func newDigestCollector(e *Engine) *digestCollector {
	desc := func(d *metric.Def) *prometheus.Desc { return prometheus.NewDesc(d.Name, d.Help, d.LabelNames(), nil) }
	return &digestCollector{e, desc(self.Digest), desc(self.DigestSequence)}
}

// Describe implements prometheus.Collector.
func (c *digestCollector) Describe(ch chan<- *prometheus.Desc) { ch <- c.value; ch <- c.sequence }

// Collect implements prometheus.Collector.
func (c *digestCollector) Collect(ch chan<- prometheus.Metric) {
	slots := map[uint64]Digest{}
	for _, d := range c.engine.digests.all() { // if boundaries were skipped, two digests may share a slot, and the later wins
		slots[d.Sequence/c.engine.digests.every%digestsKept] = d
	}
	basis := c.engine.digestBasis()
	for slot, d := range slots {
		bits, err := strconv.ParseUint(d.SHA256[:12], 16, 64) // 48 bits, which a float64 represents exactly
		if err != nil {
			panic("BUG: a digest is no hexadecimal number: " + err.Error())
		}
		label := strconv.FormatUint(slot, 10)
		ch <- prometheus.MustNewConstMetric(c.value, prometheus.GaugeValue, float64(bits), basis, label)
		ch <- prometheus.MustNewConstMetric(c.sequence, prometheus.GaugeValue, float64(d.Sequence), basis, label)
	}
}

// digestBasis returns a short hash of everything that must be equal for two digests to be
// comparable.
func (e *Engine) digestBasis() string {
	e.mu.Lock()
	at, fingerprint := e.position, e.fingerprint
	e.mu.Unlock()
	sum := sha256.Sum256(fmt.Appendf(nil, "%d %q %d %d %q %q %s",
		collectors.StateVersion, at.Stream, at.Created.UnixNano(), at.Epoch, at.Subjects, e.cfg.KeyID, fingerprint))
	return hex.EncodeToString(sum[:4])
}
