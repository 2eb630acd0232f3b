package inputfile

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"

	"github.com/bot-exporter/bot-exporter/exporter/input/chatlog/rows"
	"github.com/bot-exporter/bot-exporter/exporter/input/eventfile"
	"github.com/bot-exporter/bot-exporter/exporter/mapping"
)

// maxPipeLookahead limits how much of a pipe is kept in memory while searching for the first event.
const maxPipeLookahead = 64 << 20

var startsWithJSON = regexp.MustCompile(`\A\s*[{\[]`)

// isMapped reports whether the mapping applies to a file whose prefix contains JSON. The bots' own messages can resemble a chat log or
// traces, so the mapping applies to such a file if it yields any event.
func (f *File) isMapped(ctx context.Context, prefix []byte) (mapped bool, err error) {
	switch {
	case !rows.IsTable(prefix) && !isTraces(prefix):
		return true, nil
	case len(f.ChatLog.Columns) > 0:
		return false, nil
	case f.TestsMapping && f.RequiresMapping && startsWithJSON.Match(prefix):
		return true, nil
	}
	decoder := mapping.NewDecoder(f.Config.Mapping, f.Config.Events)
	if f.IsRegular() {
		mapped, err = eventfile.YieldsEvent(f.unread, decoder)
		err = errors.Join(err, f.input.Close(), f.openContent(ctx))
	} else {
		var consumed bytes.Buffer
		mapped, err = eventfile.YieldsEvent(io.TeeReader(io.LimitReader(f.unread, maxPipeLookahead), &consumed), decoder)
		f.unread = bufio.NewReader(io.MultiReader(&consumed, f.unread))
	}
	return mapped, err
}

// checkUnusedMapping refuses a chat log or a file of traces if the command line names a mapping for it, because the file probably
// has the bots' own messages, and would be misread. For the exporter's mapping, it only says why the file is read without it.
func (f *File) checkUnusedMapping(prefix []byte) error {
	if f.Config.Mapping == nil || len(f.ChatLog.Columns) > 0 {
		return nil
	}
	reason := "it does not start with JSON; if the file has your bots' own messages, save them as JSON without other text"
	if startsWithJSON.Match(prefix) {
		reason = "the mapping yields no valid event from it; if the file has your bots' own messages, " +
			"run the check command with --mapping.file to see why"
	}
	if f.RequiresMapping {
		return fmt.Errorf("--mapping.file does not fit the file, because %s; to read a chat log or traces, omit the flag", reason)
	}
	f.Std.Warn(fmt.Sprintf("reading %s without the mapping, because %s", DisplayName(f.Name), reason))
	return nil
}
