package jetstream

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// ensure creates the stream if it is missing. A cluster that is still starting may have too few
// servers for the default of three replicas. In that case, ensure returns an error so that the
// caller retries. If servers are still missing after s.timing.clusterStartup (30 s by default), it
// falls back to a single replica.
func (s *Source) ensure(ctx context.Context) error {
	settings := *s.opts.Create
	settings.API = s.opts.API
	settings.MaxEventSize = s.opts.MaxEventSize
	settings.IsForMapping = s.opts.MappingIsConfigured
	created, err := EnsureStream(ctx, s.nc, settings)
	if errors.Is(err, ErrFewServers) {
		if s.fewServersSince.IsZero() {
			s.fewServersSince = time.Now()
		}
		if time.Since(s.fewServersSince) < s.timing.clusterStartup {
			return err
		}
		s.opts.Logger.Warn("too few NATS servers are available; creating the stream with a single replica", "stream", settings.Name, "err", err)
		settings.Replicas = 1
		created, err = EnsureStream(ctx, s.nc, settings)
	}
	overlaps := errors.Is(err, &jetstream.APIError{ErrorCode: codeOverlap})
	if overlaps && s.opts.MappingIsConfigured {
		return fmt.Errorf("%w; %s", err, s.overlapRemedy(ctx))
	}
	if overlaps {
		return fmt.Errorf("%w; if that stream already has events in the exporter's schema, read it with --nats.stream; %s",
			err, stream.MappingAdvice)
	}
	if err != nil || !created {
		return err
	}
	domain := s.opts.API.Domain
	if info, err := s.info(ctx); err == nil {
		domain = info.Domain
		settings.Subjects = info.Config.Subjects
	}
	s.opts.Logger.Info("created stream", "stream", settings.Name, "subjects", settings.Subjects, "domain", domain)
	if strings.Contains(settings.Name, ",") {
		s.opts.Logger.Warn("created one stream with a comma in its name; if you meant a list of streams, delete this stream, remove "+
			"--nats.create-stream, and set --mapping.file", "stream", settings.Name)
	}
	if s.opts.OnCreate != nil {
		s.opts.OnCreate()
	}
	if domain != "" && s.opts.API == (API{}) {
		s.opts.Logger.Warn("created the stream in the connected server's JetStream domain; "+
			"if events are published to a different domain, delete the stream and set --nats.jetstream-domain",
			"stream", settings.Name, "domain", domain)
	}
	return nil
}

// overlapRemedy says how to read the streams that already store a mapping's subjects.
func (s *Source) overlapRemedy(ctx context.Context) string {
	names := StreamsOn(ctx, s.js, s.opts.Create.Subjects)
	if len(names) < 2 {
		return "to read that stream, name it with --nats.stream"
	}
	return "to read these streams, set --nats.stream=" + strings.Join(names, ",")
}
