package receive

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"time"

	"github.com/klauspost/compress/zstd"
	"golang.org/x/sync/semaphore"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/util/textinput"
)

// requestBody reads the decompressed body of an HTTP request and enforces the size limit. It can be
// read only once. Read errors other than io.EOF have the type rejection.
type requestBody struct {
	io.Reader
	limit, remaining int64        // in bytes
	remedy           string       // advice for the sender if the body is too large
	decompressor     decompressor // nil if Reader returns decompressed data
	source           *deadlineReader
	err              error // the first error other than io.EOF, which every later read returns too
}

// openBody returns the body of a request, or the message of a gRPC call. The limit is in bytes and
// applies both before and after decompression.
func openBody(w http.ResponseWriter, r *http.Request, limit int64) (b *requestBody, err error) {
	deadlines := http.NewResponseController(w)
	_ = deadlines.SetWriteDeadline(time.Time{}) // publishing many events can take longer than the write timeout
	source := &deadlineReader{Reader: r.Body, ctx: r.Context(), deadlines: deadlines, idleTimeout: timeoutPerMiB}
	b = &requestBody{Reader: source, limit: limit, remaining: limit, remedy: "send fewer events per request", source: source}
	if isOTLP(r) {
		b.remedy = "send fewer spans per request (OTEL_BSP_MAX_EXPORT_BATCH_SIZE), omit prompts from spans, or increase " +
			"--receive.otlp.max-bytes"
	}
	if isGRPC(r) {
		err = b.openGRPCMessage(r.Header)
		return b, err
	}
	source.Reader = http.MaxBytesReader(w, r.Body, limit)
	b.decompressor, err = decompressorFor(r.Header, "Content-Encoding")
	return b, err
}

// decompress makes later reads return decompressed data. It may wait for its share of blockMemory.
// The caller must call release when it has finished reading, even after an error.
func (b *requestBody) decompress(ctx context.Context, blockMemory *semaphore.Weighted) (release func(), err error) {
	release = func() {}
	if b.decompressor == nil {
		return release, nil
	}
	var waitErr error
	decompressed, err := b.decompressor.open(b.Reader, memoryLimits{window: maxZstdWindow, reserve: func(size int64) error {
		if size > b.limit {
			return b.tooLarge()
		}
		waitErr = blockMemory.Acquire(ctx, size)
		if waitErr == nil {
			release = func() { blockMemory.Release(size) }
		}
		return waitErr
	}})
	switch {
	case waitErr != nil:
		return release, waitErr
	case err != nil:
		return release, b.explain(err, "failed to decompress request body: %s; compress the body with the declared encoding, or "+
			"declare no encoding")
	}
	b.Reader = decompressed
	b.decompressor = nil
	return release, nil
}

// awaitStart waits until a small body has arrived completely, or until the first maxSmallBody bytes
// of a large body have arrived. It reports whether the body is small, both before and after
// decompression.
func (b *requestBody) awaitStart() (small bool, err error) {
	prefix, small, err := readSmall(b)
	b.remaining += int64(len(prefix))
	b.Reader = io.MultiReader(bytes.NewReader(prefix), b.Reader)
	if !small || b.decompressor == nil {
		return small, err
	}
	// Hundreds of requests can be at this point, so they get little memory. If that is not enough, or
	// if the data is corrupt, decompression starts again once the request has a slot for large requests.
	decompressed, err := b.decompressor.open(bytes.NewReader(prefix), smallMemory)
	if err == nil {
		prefix, small, err = readSmall(decompressed)
	}
	small = small && err == nil
	if small {
		b.Reader = bytes.NewReader(prefix)
		b.decompressor = nil
	}
	return small, nil
}

// readSmall reads until the data exceeds maxSmallBody, and reports whether it reached the end.
func readSmall(in io.Reader) (data []byte, complete bool, err error) {
	var prefix bytes.Buffer
	// Grow the buffer in steps, because most bodies have a few hundred bytes and some senders never
	// send the length that they announce.
	for err == nil && prefix.Len() <= maxSmallBody {
		_, err = io.CopyN(&prefix, in, 4<<10)
	}
	if errors.Is(err, io.EOF) {
		return prefix.Bytes(), true, nil
	}
	return prefix.Bytes(), false, err
}

func (b *requestBody) Read(p []byte) (int, error) {
	if b.err != nil {
		return 0, b.err
	}
	n, err := b.Reader.Read(p)
	b.remaining -= int64(n)
	switch {
	case b.remaining < 0:
		b.err = b.tooLarge()
	case err != nil && !errors.Is(err, io.EOF):
		b.err = b.explain(err, "request body is incomplete or corrupt: %s")
	default:
		return n, err
	}
	return 0, b.err
}

func (b *requestBody) tooLarge() error {
	return rejection{status: http.StatusRequestEntityTooLarge, reason: event.TooLarge.String(),
		text: fmt.Sprintf("request body exceeds the limit of %d bytes; %s", b.limit, b.remedy)}
}

// explain converts an error from reading or decompressing the body into a rejection. The format
// describes an error for which there is no more specific text.
func (b *requestBody) explain(err error, format string) error {
	if b.source != nil {
		err = cmp.Or(b.source.err, err) // a decompressor may report a failed read as corrupt data
	}
	switch {
	case errors.As(err, new(rejection)):
		return err
	case errors.As(err, new(*http.MaxBytesError)):
		return b.tooLarge()
	case errors.Is(err, os.ErrDeadlineExceeded):
		return rejection{status: http.StatusServiceUnavailable, reason: event.Malformed.String(),
			text: "timed out reading request body; retry the request"}
	case errors.Is(err, zstd.ErrWindowSizeExceeded), errors.Is(err, zstd.ErrDecoderSizeExceeded):
		return badRequest("failed to decompress request body: the zstd window exceeds 8 MiB; compress without --long and --ultra, " +
			"or use gzip")
	}
	return badRequest(fmt.Sprintf(format, err))
}

// textReader returns the request body as UTF-8 text. The argument must be a buffered reader of b.
// Users often post saved files, so textReader handles the encodings and compression formats that
// package textinput detects.
func (b *requestBody) textReader(in *bufio.Reader) (io.Reader, error) {
	if first, err := in.Peek(1); err != nil || first[0] == '{' || first[0] == '[' {
		return in, nil // if Peek failed, the next read returns the error again
	}
	text, err := textinput.NewLimitedReader(in, maxZstdWindow)
	if err != nil {
		return nil, b.explain(err, "failed to read request body: %s")
	}
	return bufio.NewReader(&requestBody{Reader: text, limit: b.limit, remaining: b.limit, remedy: b.remedy}), nil
}

// readText returns the whole request body as UTF-8 text.
func (r *request) readText() ([]byte, error) {
	in, err := r.body.textReader(bufio.NewReaderSize(r.body, 512))
	if err != nil {
		return nil, err
	}
	var b bytes.Buffer
	b.Grow(int(min(max(r.ContentLength, 0), r.body.limit)) + bytes.MinRead)
	_, err = b.ReadFrom(in)
	return b.Bytes(), err
}

// otlpReader returns the body of an OTLP request and reports whether it is JSON rather than
// protobuf.
func (r *request) otlpReader() (io.Reader, bool, error) {
	if isCloudEvent(r.Request) {
		return nil, false, span.Misrouted("specversion")
	}
	in := bufio.NewReader(r.body)
	first, _ := in.Peek(1) // OTLP protobuf never starts with '{' or '['
	startsLikeJSON := bytes.ContainsAny(first, "{[")
	if !isJSON(r.Request) && !startsLikeJSON {
		return in, false, nil
	}
	text, err := r.body.textReader(in)
	return text, true, err
}

const (
	// timeoutPerMiB is the time that a sender may take to send each MiB of a request.
	timeoutPerMiB = 15 * time.Second
	// idleTimeout is how long a sender may stall while its request occupies one of the limited
	// processing slots. It is short because other requests wait for that slot, and their senders
	// time out after 10 s.
	idleTimeout = 5 * time.Second
)

// deadlineReader extends the read deadline while a request body keeps arriving, because the HTTP
// server's own timeout suits only small requests. Only the time spent in Read counts against the
// sender, not the time that the request waits for a processing slot or for JetStream.
type deadlineReader struct {
	io.Reader
	ctx         context.Context // the request's context, which is also canceled when the receiver stops
	deadlines   *http.ResponseController
	idleTimeout time.Duration // timeout of a single read
	bytesLeft   int           // bytes that remain to be read before timeLeft is reset to timeoutPerMiB
	timeLeft    time.Duration
	eof         bool
	err         error // the first error other than io.EOF
}

func (d *deadlineReader) Read(b []byte) (int, error) {
	if d.eof {
		return 0, io.EOF
	}
	if d.ctx.Err() != nil {
		d.err = cmp.Or(d.err, os.ErrDeadlineExceeded)
	}
	if d.err != nil {
		return 0, d.err
	}
	if d.bytesLeft <= 0 {
		d.bytesLeft = 1 << 20
		d.timeLeft = timeoutPerMiB
	}
	start := time.Now()
	_ = d.deadlines.SetReadDeadline(start.Add(min(d.timeLeft, d.idleTimeout)))
	n, err := d.Reader.Read(b)
	_ = d.deadlines.SetReadDeadline(time.Time{}) // clear the deadline, because its expiry would cancel the request's processing
	d.bytesLeft -= n
	d.timeLeft -= time.Since(start)
	d.eof = errors.Is(err, io.EOF)
	if err == nil || d.eof {
		return n, err
	}
	// An HTTP/2 client resets the stream when its own timeout expires. It then retries, so its events
	// must not be reported as invalid.
	d.err = err
	if d.ctx.Err() != nil && !errors.Is(err, io.ErrUnexpectedEOF) {
		d.err = os.ErrDeadlineExceeded
	}
	return n, d.err
}

// limitDrain sets a short read deadline for a rejected request, because net/http drains some of the
// remaining body before it sends the response.
func (d *deadlineReader) limitDrain() {
	if !d.eof {
		_ = d.deadlines.SetReadDeadline(time.Now().Add(time.Second))
	}
}
