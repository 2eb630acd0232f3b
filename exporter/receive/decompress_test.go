package receive

import (
	"bufio"
	"bytes"
	"compress/flate"
	"compress/gzip"
	"compress/zlib"
	"context"
	"encoding/binary"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/klauspost/compress/snappy"
	"github.com/klauspost/compress/zstd"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/semaphore"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// compressionFormat is a format that senders use, with the name under which they declare it.
type compressionFormat struct {
	encoding  string
	newWriter func(io.Writer) (io.WriteCloser, error)
}

var compressionFormats = map[string]compressionFormat{
	"gzip":          {"gzip", func(w io.Writer) (io.WriteCloser, error) { return gzip.NewWriter(w), nil }},
	"zstd":          {"zstd", func(w io.Writer) (io.WriteCloser, error) { return zstd.NewWriter(w, zstd.WithEncoderConcurrency(1)) }},
	"deflate":       {"deflate", func(w io.Writer) (io.WriteCloser, error) { return zlib.NewWriter(w), nil }},
	"zlib":          {"zlib", func(w io.Writer) (io.WriteCloser, error) { return zlib.NewWriter(w), nil }},
	"raw deflate":   {"deflate", func(w io.Writer) (io.WriteCloser, error) { return flate.NewWriter(w, flate.BestSpeed) }},
	"snappy":        {"snappy", func(w io.Writer) (io.WriteCloser, error) { return snappy.NewBufferedWriter(w), nil }},
	"snappy frames": {"x-snappy-framed", func(w io.Writer) (io.WriteCloser, error) { return snappy.NewBufferedWriter(w), nil }},
	"snappy block":  {"snappy", func(w io.Writer) (io.WriteCloser, error) { return &snappyBlockWriter{to: w}, nil }},
}

type snappyBlockWriter struct {
	bytes.Buffer
	to io.Writer
}

func (w *snappyBlockWriter) Close() error {
	_, err := w.to.Write(snappy.Encode(nil, w.Bytes()))
	return err
}

func (f compressionFormat) compress(t testing.TB, text string) string {
	t.Helper()
	var b bytes.Buffer
	w, err := f.newWriter(&b)
	require.NoError(t, err)
	_, err = io.WriteString(w, text)
	require.NoError(t, err)
	require.NoError(t, w.Close())
	return b.String()
}

func TestCompressedRequestsAreAcceptedUpToTheLimit(t *testing.T) {
	const limit = 4 * maxSmallBody
	span := strings.NewReplacer("RESOURCE", `{"key": "service.name", "value": {"stringValue": "shop"}}`, "SPAN", "").Replace(oneSpan)
	for name, format := range testutil.SampleMap(2, compressionFormats) {
		t.Run(name, func(t *testing.T) {
			r := newReceiver(t, Config{MaxOTLPBytes: limit})
			post := func(path, body string) *httptest.ResponseRecorder {
				return r.post(path, body, "Content-Type", jsonType, "Content-Encoding", format.encoding)
			}
			padded := func(size int) string { return format.compress(t, span+strings.Repeat(" ", size-len(span))) }
			require.Equal(t, http.StatusAccepted, post("/", format.compress(t, customEvent)).Code)
			for _, size := range []int{len(span), maxSmallBody, maxSmallBody + 1, limit} {
				resp := post("/v1/traces", padded(size))
				require.Equal(t, http.StatusOK, resp.Code, "%d bytes: %s", size, resp.Body)
			}
			require.Len(t, r.Stored(), 2, "the event and the span")
			require.Equal(t, http.StatusRequestEntityTooLarge, post("/v1/traces", padded(limit+1)).Code)
			whole := padded(len(span))
			require.Equal(t, http.StatusBadRequest, post("/v1/traces", whole[:len(whole)-3]).Code, "truncated")
			require.Equal(t, http.StatusBadRequest, post("/v1/traces", whole+"trailing data").Code, "trailing data")
			require.Equal(t, http.StatusBadRequest, post("/v1/traces", span).Code, "not compressed")
			require.True(t, r.Handler.(*Receiver).server.blockMemory.TryAcquire(maxLargestBlocks*DefaultMaxOTLPBytes), "memory is released")
		})
	}
}

func TestUnsupportedEncodingListsTheAlternatives(t *testing.T) {
	resp := newReceiver(t, Config{}).post("/v1/traces", "data", "Content-Encoding", "lz4")
	require.Equal(t, http.StatusUnsupportedMediaType, resp.Code)
	require.Contains(t, resp.Body.String(), `unsupported Content-Encoding "lz4"; use gzip, zstd, deflate, snappy or no compression`)
	require.Equal(t, "gzip,zstd,deflate,snappy,identity", resp.Header().Get("Accept-Encoding"))
}

// A few bytes can announce a large zstd window or Snappy block.
func TestAnnouncedMemoryIsLimited(t *testing.T) {
	r := newReceiver(t, Config{})
	for name, c := range map[string]struct {
		encoding, body string
		status         int
		text           string
	}{
		"zstd window":         {"zstd", "\x28\xb5\x2f\xfd\x00\x98\x09\x00\x00x", http.StatusBadRequest, "the zstd window exceeds 8 MiB"},
		"zstd single segment": {"zstd", "\x28\xb5\x2f\xfd\xa0\x00\x00\x00\x02\x09\x00\x00x", http.StatusBadRequest, "window exceeds 8 MiB"},
		"large block":         {"snappy", string(binary.AppendUvarint(nil, 1<<30)), http.StatusRequestEntityTooLarge, "exceeds the limit"},
		"block without data":  {"snappy", string(binary.AppendUvarint(nil, 60<<20)), http.StatusBadRequest, "corrupt input"},
	} {
		t.Run(name, func(t *testing.T) {
			resp := r.post("/v1/traces", c.body, "Content-Encoding", c.encoding)
			require.Equal(t, c.status, resp.Code)
			require.Contains(t, resp.Body.String(), c.text)
		})
	}
}

func TestSnappyBlockMayBeLargerThanItsContent(t *testing.T) {
	content := make([]byte, 4096)
	_, err := rand.NewChaCha8([32]byte{}).Read(content)
	require.NoError(t, err)
	block := snappy.Encode(nil, content)
	require.Greater(t, len(block), len(content))

	decompressed, err := openSnappy(bufio.NewReader(bytes.NewReader(block)), smallMemory)
	require.NoError(t, err)
	got, err := io.ReadAll(decompressed)
	require.NoError(t, err)
	require.Equal(t, content, got)
}

func TestSnappyBlocksShareAMemoryBudget(t *testing.T) {
	const size = 1 << 20
	block, budget := compressionFormats["snappy block"].compress(t, strings.Repeat(" ", size)), semaphore.NewWeighted(size)
	open := func(ctx context.Context) (func(), error) {
		return (&requestBody{Reader: strings.NewReader(block), limit: size, decompressor: openSnappy}).decompress(ctx, budget)
	}
	release, err := open(t.Context())
	require.NoError(t, err)
	require.False(t, budget.TryAcquire(1), "the block uses the whole budget")
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	_, err = open(canceled)
	require.Equal(t, context.Canceled, err, "a request that gives up waiting is not the sender's fault")
	release()
	require.True(t, budget.TryAcquire(size))
}

// A request counts as small only if it is small after decompression and needs little memory for it.
func TestOnlyCheapDecompressionHappensBeforeASlotIsAcquired(t *testing.T) {
	for name, c := range map[string]struct {
		body  string
		small bool
	}{
		"small":        {compressionFormats["zstd"].compress(t, customEvent), true},
		"large":        {compressionFormats["zstd"].compress(t, strings.Repeat(" ", 2*maxSmallBody)), false},
		"large window": {"\x28\xb5\x2f\xfd\x00\x68\x09\x00\x00x", false}, // one byte, with a window of 8 MiB
	} {
		t.Run(name, func(t *testing.T) {
			b := &requestBody{Reader: strings.NewReader(c.body), limit: maxBody, remaining: maxBody, decompressor: openZstd}
			small, err := b.awaitStart()
			require.NoError(t, err)
			require.Equal(t, c.small, small)
			_, err = b.decompress(t.Context(), nil)
			require.NoError(t, err)
			_, err = io.ReadAll(b)
			require.NoError(t, err)
		})
	}
}
