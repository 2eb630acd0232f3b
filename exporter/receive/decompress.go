package receive

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/klauspost/compress/flate"
	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/snappy"
	"github.com/klauspost/compress/zlib"
	"github.com/klauspost/compress/zstd"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

const (
	// acceptedEncodings is the value of the response headers that list the supported compression formats.
	acceptedEncodings = "gzip,zstd,deflate,snappy,identity"
	// maxZstdWindow limits the memory that zstd may use to decompress a request. The zstd specification
	// recommends this limit.
	maxZstdWindow = 8 << 20
	// maxLargestBlocks is how many Snappy blocks of the maximum request size fit into the memory that
	// all requests share. Unlike the other formats, a block cannot be decompressed as a stream.
	maxLargestBlocks = 2
)

// decompressor returns a reader for the decompressed contents of in.
type decompressor func(in *bufio.Reader, limits memoryLimits) (io.Reader, error)

// memoryLimits restricts the formats in which the sender decides how much memory decompression needs.
type memoryLimits struct {
	window  uint64                 // maximum size of a zstd window in bytes
	reserve func(size int64) error // called with the decompressed size of a Snappy block before the block is read
}

// smallMemory is enough to decompress a small request.
var smallMemory = memoryLimits{window: maxSmallBody, reserve: func(size int64) error {
	if size > maxSmallBody {
		return snappy.ErrTooLarge
	}
	return nil
}}

// decompressorFor returns the decompressor for the encoding in the named header, or nil if the header
// declares no compression.
func decompressorFor(h http.Header, name string) (decompressor, error) {
	switch encoding := h.Get(name); strings.ToLower(encoding) {
	case "", "identity":
		return nil, nil
	case "gzip", "x-gzip":
		return openGzip, nil
	case "zstd":
		return openZstd, nil
	case "deflate", "zlib":
		return openDeflate, nil
	case "snappy", "x-snappy-framed":
		return openSnappy, nil
	default:
		return nil, rejection{status: http.StatusUnsupportedMediaType, reason: event.Malformed.String(),
			text: fmt.Sprintf("unsupported %s %.32q; use gzip, zstd, deflate, snappy or no compression", name, encoding)}
	}
}

// open returns a reader for the decompressed contents of in. The reader fails if in continues after
// the compressed data.
func (d decompressor) open(in io.Reader, limits memoryLimits) (io.Reader, error) {
	buffered := bufio.NewReader(in)
	decompressed, err := d(buffered, limits)
	if err != nil {
		return nil, err
	}
	return io.MultiReader(decompressed, endOfInput{buffered}), nil
}

// endOfInput is an empty reader that returns an error if its input is not empty.
type endOfInput struct{ in *bufio.Reader }

func (e endOfInput) Read([]byte) (int, error) {
	if _, err := e.in.Peek(1); err != nil {
		return 0, err
	}
	return 0, errors.New("unexpected data after the compressed data")
}

func openGzip(in *bufio.Reader, _ memoryLimits) (io.Reader, error) { return gzip.NewReader(in) }

func openZstd(in *bufio.Reader, limits memoryLimits) (io.Reader, error) {
	// With a concurrency of 1, the decoder starts no goroutines and need not be closed.
	return zstd.NewReader(in, zstd.WithDecoderMaxWindow(limits.window), zstd.WithDecoderConcurrency(1))
}

// openDeflate reads the zlib format, which is what "deflate" means in HTTP and gRPC. It also reads
// raw DEFLATE data, which some clients send under that name.
func openDeflate(in *bufio.Reader, _ memoryLimits) (io.Reader, error) {
	// A zlib header names compression method 8 and is a multiple of 31 (RFC 1950, section 2.2).
	if header, err := in.Peek(2); err == nil && header[0]&0x0f == 8 && binary.BigEndian.Uint16(header)%31 == 0 {
		return zlib.NewReader(in)
	}
	return flate.NewReader(in), nil
}

// snappyStreamMagic starts Snappy's framing format. No valid block starts with these bytes.
const snappyStreamMagic = "\xff\x06\x00\x00sNaPpY"

// openSnappy reads Snappy's framing format or a single block. The OpenTelemetry Collector calls both
// "snappy": it sends frames over gRPC, and over HTTP it sends a block or frames, depending on its version.
func openSnappy(in *bufio.Reader, limits memoryLimits) (io.Reader, error) {
	start, _ := in.Peek(len(snappyStreamMagic)) // if Peek failed, the next read returns the error again
	if string(start) == snappyStreamMagic {
		return snappy.NewReader(in), nil
	}
	size, err := snappy.DecodedLen(start)
	if err != nil {
		return nil, err
	}
	if err := limits.reserve(int64(size)); err != nil {
		return nil, err
	}
	// The reference encoder expands incompressible data by at most this much.
	block, err := io.ReadAll(io.LimitReader(in, 32+int64(size)+int64(size)/6))
	if err != nil {
		return nil, err
	}
	// At best, three bytes encode 64. The check keeps a short request from causing a large allocation.
	if size/64 > len(block)/3 {
		return nil, snappy.ErrCorrupt
	}
	decompressed, err := snappy.Decode(nil, block)
	return bytes.NewReader(decompressed), err
}
