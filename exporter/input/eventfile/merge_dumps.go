package eventfile

import (
	"bufio"
	"bytes"
	"cmp"
	"io"
	"regexp"

	"github.com/bot-exporter/bot-exporter/exporter/input/spool"
)

var dumpStart = regexp.MustCompile(`^\{"Subject":"[^"]*","Reply":"\$JS\.ACK\.`)

// IsDump reports whether a file starts with a message that "nats sub --dump" has read from a stream.
func IsDump(prefix []byte) bool { return dumpStart.Match(prefix) }

// MergeDumps copies the dumps of several streams, and interleaves their messages by stored time. Each stream keeps its own order, even
// if its clock was set back, so the dump of a single stream is copied unchanged.
func MergeDumps(to io.Writer, from io.Reader) error {
	var sorter spool.Sorter
	defer sorter.Close()         //nolint:errcheck // only a temporary file is closed
	latest := map[string]int64{} // the latest stored time of each stream so far
	var stream string
	in := bufio.NewScanner(from)
	in.Split(splitDump)
	for in.Scan() {
		_, rest, _ := bytes.Cut(in.Bytes(), []byte(`,"Reply":"`))
		reply, _, _ := bytes.Cut(rest, []byte(`"`))
		if name, stored := parseReply(string(reply)); stored != 0 { // Any other text stays with the preceding message.
			stream = name
			latest[stream] = max(latest[stream], stored)
		}
		if err := sorter.Add(spool.Key{latest[stream]}, in.Bytes()); err != nil {
			return err
		}
	}
	out := bufio.NewWriter(to)
	err := sorter.Each(func(_ spool.Key, text []byte) error {
		_, err := out.Write(text)
		return err
	})
	return cmp.Or(err, out.Flush(), in.Err())
}

// splitDump is a [bufio.SplitFunc] that returns each message with its terminator, and a long message in several pieces.
func splitDump(data []byte, atEOF bool) (int, []byte, error) {
	if end := bytes.IndexAny(data, "\x00\n"); end >= 0 {
		return end + 1, data[:end+1], nil
	}
	if len(data) == bufio.MaxScanTokenSize || atEOF && len(data) > 0 {
		return len(data), data, nil
	}
	return 0, nil, nil
}
