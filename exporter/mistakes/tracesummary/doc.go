// Package tracesummary describes what receivers have found in the traces of each service, and derives warnings from it.
//
// A receiver may see only a part of a service's spans, because a load balancer spreads the requests and only one receiver assembles
// the turns. A [Summary] therefore holds counts and evidence instead of conclusions. A [Board] merges the summaries of all receivers,
// and then decides which warnings apply. The status pages, the receiver's log and the check command all use a Board.
//
// Receivers publish their summaries to the event stream, because that is the only place to which they may write and from which
// exporters may read. A summary is a header of a tick (see event.TickHeader), so an exporter that does not know the header neither
// counts nor rejects the message. Summaries are not part of the KPI state or of checkpoints, and contain no IDs of users or chats.
package tracesummary
