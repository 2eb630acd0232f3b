package jetstream

import (
	"cmp"

	"github.com/bot-exporter/bot-exporter/exporter/partition"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// AreReserved reports whether the subjects all lie within the default subjects of events and partitions.
//
// Any other subject may carry an application's requests. A stream acknowledges each message on its reply subject, so the
// requester would take the acknowledgment for the application's response.
func AreReserved(subjects ...string) bool {
	return len(subjects) > 0 && coversAll([]string{"bot.events.>", partition.DefaultPrefix + ".>"}, subjects)
}

// CapturesAPI reports whether a stream on the subjects would store the exporter's own requests to JetStream or their replies. Reading
// such a stream would keep adding messages to it.
func CapturesAPI(subjects []string, api API, inboxPrefix string) bool {
	own := []string{api.subject(">"), cmp.Or(inboxPrefix, "_INBOX") + ".>"}
	return len(unmatchedFilters(own, subjects)) < len(own)
}

// missingStreamAdvice suggests creating the stream only if that cannot disturb other applications.
func missingStreamAdvice(o *Options) string {
	const otherDomain = "or set --nats.jetstream-domain if it is in another JetStream domain"
	if o.MappingIsConfigured {
		return "name your bots' stream with --nats.stream, " + otherDomain + "; if your bots use core NATS, add --nats.create-stream " +
			"and --nats.subjects"
	}
	if AreReserved(o.Subjects...) {
		return "name your stream with --nats.stream (and your mapping, if any, with --mapping.file), create the stream with " +
			"serve --nats.create-stream, " + otherDomain
	}
	return "name an existing stream with --nats.stream, " + otherDomain + "; a new stream would answer any requests on its " +
		"subjects before your bots do, so " + stream.MappingAdvice
}
