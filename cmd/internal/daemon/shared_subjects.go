package daemon

import (
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

// mayShare reports whether other applications may use the subjects. A partition's subjects exist only for the exporter.
func (d *daemon) mayShare(subjects ...string) bool {
	return !d.cfg.Partition.Enabled() && !jetstream.AreReserved(subjects...)
}

// warnAboutCapturedSubjects is called after the exporter has created its stream. A stream that already existed may belong to
// someone else, so the exporter must not suggest deleting it.
func (d *daemon) warnAboutCapturedSubjects() {
	if !d.mayShare(d.source.Subjects...) {
		return
	}
	d.log.Warn("created a stream on subjects that other applications may use; it stores their messages, and answers their requests "+
		"before your bots do, even after the exporter has stopped",
		"subjects", d.source.Subjects, "undo", removeStreamCommand(d.source), "advice", stream.MappingAdvice)
}

func removeStreamCommand(source jetstream.Options) string {
	command := "nats stream rm " + console.ShellQuote(source.Stream)
	if source.API.Domain != "" {
		command += " --js-domain=" + console.ShellQuote(source.API.Domain)
	}
	if source.API.Prefix != "" {
		command += " --js-api-prefix=" + console.ShellQuote(source.API.Prefix)
	}
	return command
}

func (d *daemon) warnAboutSharedTickSubject() {
	subject := jetstream.TickSubject(d.source.Subjects)
	switch {
	case d.tick == 0:
	case d.source.MappingIsInEffect():
		d.log.Warn("--nats.tick is ignored with a mapping, because your bots' subscribers would receive the ticks")
	case d.mayShare(subject):
		d.log.Warn("publishing ticks to a subject that other applications may use; if they cannot skip empty messages, remove --nats.tick",
			"subject", subject, "advice", stream.MappingAdvice)
	}
}
