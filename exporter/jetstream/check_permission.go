package jetstream

import (
	"context"
	"errors"
	"strings"

	"github.com/nats-io/nats.go"
)

// CheckPermission tests whether the connection may publish to a subject, by publishing m. It
// returns the server's permission violation, or nil if publishing is allowed.
//
// An ordinary request would just time out, because the server reports violations on the connection
// and not in a reply. CheckPermission flushes the connection instead, which is enough because the
// server reports the violation before it answers the flush.
func CheckPermission(ctx context.Context, nc *nats.Conn, m *nats.Msg) error {
	// The server names the subject after its mappings, which may replace a prefix.
	lastToken := m.Subject[strings.LastIndexByte(m.Subject, '.')+1:]
	return checkPermission(ctx, nc, m, lastToken)
}

// CheckPermission returns an error if an API request such as STREAM.INFO.EVENTS is not permitted.
// It finds out by sending the request with an empty body, and ignores the response.
func (a API) CheckPermission(ctx context.Context, nc *nats.Conn, request string) error {
	return checkPermission(ctx, nc, nats.NewMsg(a.subject(request)), request)
}

func checkPermission(ctx context.Context, nc *nats.Conn, m *nats.Msg, subjectSuffix string) error {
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
	return newViolation(nc, before, subjectSuffix)
}

// newViolation returns the connection's last error if it has replaced the error before, and is a
// permission violation for a subject with the given suffix. Otherwise it returns nil. The subject
// matters because other goroutines use the connection too.
func newViolation(nc *nats.Conn, before error, subjectSuffix string) error {
	last := nc.LastError()
	if last == before || !errors.Is(last, nats.ErrPermissionViolation) { //nolint:errorlint // must be a new error
		return nil
	}
	if !strings.Contains(last.Error(), subjectSuffix+`"`) {
		return nil
	}
	return last
}
