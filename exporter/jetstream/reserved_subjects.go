package jetstream

import (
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

// missingStreamAdvice suggests creating the stream only if that cannot disturb other applications.
func missingStreamAdvice(subjects []string) string {
	const otherDomain = "or set --nats.jetstream-domain if it is in another JetStream domain"
	if AreReserved(subjects...) {
		return "create the stream, for example with serve --nats.create-stream, " + otherDomain
	}
	return "name an existing stream with --nats.stream, " + otherDomain + "; a new stream would answer any requests on its " +
		"subjects before your bots do, so " + stream.BridgeAdvice
}
