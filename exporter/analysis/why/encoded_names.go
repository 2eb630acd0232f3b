package why

import (
	"context"
	"net/url"
	"slices"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/lookback"
	"github.com/bot-exporter/bot-exporter/exporter/input"
)

// readDecoded is like readSample, but reads again if a name in the scope matches only after URL decoding. The alerts encode the
// names in their commands, because their templates cannot quote for a shell.
func readDecoded(ctx context.Context, in *input.Events, q *Question, scope Scope, request lookback.Request) (casesRead, error) {
	read, err := readSample(ctx, in, q, scope, request)
	isRepeatable := in.File == nil || in.File.Repeatable()
	if err != nil || !scope.mayBeEncoded || !isRepeatable {
		return read, err
	}
	if !read.cases.Seen() {
		bots, allBots := read.set.Bots()
		channels, allChannels := read.set.Channels()
		scope.Bot = resolveName(scope.Bot, bots, allBots)
		scope.Channel = resolveName(scope.Channel, channels, allChannels)
	}
	if scope.Bot != read.cases.Bot || scope.Channel != read.cases.Channel {
		if read, err = readSample(ctx, in, q, scope, request); err != nil {
			return read, err
		}
	}
	// The segments are known only once the bot and the channel match.
	scope.Segment = resolveName(scope.Segment, read.cases.Names(chats.Segment), true)
	if scope.Segment == read.cases.Segment {
		return read, nil
	}
	return readSample(ctx, in, q, scope, request)
}

// resolveName returns the decoded name if the events can have that name, and do not have the literal name.
func resolveName(name string, known []string, isComplete bool) string {
	decoded, err := url.QueryUnescape(name)
	isAbsent := isComplete && !slices.Contains(known, decoded)
	if err != nil || isAbsent || slices.Contains(known, name) {
		return name
	}
	return decoded
}
