package jetstream

import (
	"context"
	"errors"

	"github.com/nats-io/nats.go"
)

// CheckPermission tests whether the connection may publish to a subject, by publishing m. It
// returns the server's permission violation, or nil if publishing is allowed.
//
// An ordinary request would just time out, because the server reports violations on the connection
// and not in a reply. CheckPermission flushes the connection instead, which is enough because the
// server reports the violation before it answers the flush.
func CheckPermission(ctx context.Context, nc *nats.Conn, m *nats.Msg) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	before := nc.LastError()
	if m.Reply == "" {
		m.Reply = nc.NewInbox() // nothing subscribes to this inbox
	}
	if err := nc.PublishMsg(m); err != nil {
		return err
	}
	if err := nc.FlushWithContext(ctx); err != nil {
		return err
	}
	if now := nc.LastError(); errors.Is(now, nats.ErrPermissionViolation) && now != before { //nolint:errorlint // must be a new error
		return now
	}
	return nil
}

// CheckPermission returns an error if an API request such as STREAM.INFO.EVENTS is not permitted.
// It finds out by sending the request with an empty body, and ignores the response.
func (a API) CheckPermission(ctx context.Context, nc *nats.Conn, request string) error {
	return CheckPermission(ctx, nc, nats.NewMsg(a.subject(request)))
}
