package jetstream

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

const permissionAdvice = "allow the NATS user to publish to $JS.API.STREAM.INFO"

func TestOriginIsCheckedAgainAfterASlowReply(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	createMirror(t, api(t, nc))
	source := newSource(t, nc)
	check, _ := openWithReports(t, source, stream.Position{})
	checkWithTimeout := func() Report {
		source.timing.origin = -time.Second // every reply comes too late
		defer func() { source.timing = longTiming }()
		return check()
	}

	slow := reasons(checkWithTimeout(), "mirror")
	require.Contains(t, slow, "(1 not checked); NATS did not answer in time")
	require.NotContains(t, slow, permissionAdvice)

	require.NoError(t, api(t, nc).DeleteStream(t.Context(), "ORIGIN"))
	next := check()
	require.Contains(t, reasons(next, "origin"), "no longer exists")
	require.NotContains(t, reasons(next, "mirror"), "not checked")

	require.Contains(t, reasons(checkWithTimeout(), "origin"), "no longer exists", "a slow reply does not clear a warning")
}

// serveDenying starts a server on which clients may not publish to the subject.
func serveDenying(t *testing.T, subject string) *natstest.Server {
	t.Helper()
	return natstest.Start(t, func(o *server.Options) {
		denied := &server.SubjectPermission{Deny: []string{subject}}
		o.Users, o.NoAuthUser = []*server.User{{Username: "bot", Permissions: &server.Permissions{Publish: denied}}}, "bot"
	})
}

func TestForbiddenOriginIsQueriedOncePerConnection(t *testing.T) {
	t.Parallel()
	n := serveDenying(t, "$JS.API.STREAM.INFO.ORIGIN")
	var w watcher
	nc := dial(t, Config{URLs: []string{n.URL()}, Observer: w.observer()})
	createMirror(t, api(t, nc))
	source := newSource(t, nc)
	source.timing.origin = shortTimeout
	check, _ := openWithReports(t, source, stream.Position{})
	requireErrorEventually(t, permissionAdvice, func() error { return errors.New(reasons(check(), "mirror")) })
	violation := nc.LastError()

	require.Contains(t, reasons(check(), "mirror"), permissionAdvice)
	require.Same(t, violation, nc.LastError(), "the request is not repeated")

	n.Options.Users[0].Permissions = nil
	n.Restart()
	proctest.Until(t, "the client has reconnected", func() bool { return w.get().connected > 1 }, nil)
	waitReachable(t, nc)
	source.timing = longTiming
	require.NotContains(t, reasons(check(), "mirror"), "not checked")
}

// A missing permission for one subject must not be blamed for a slow reply on another subject, even
// if one stream's name starts with the other's.
func TestViolationIsAttributedOnlyToItsSubject(t *testing.T) {
	t.Parallel()
	const forbidden = "STREAM.INFO." + streamName + "_ORIGIN"
	nc := client(t, serveDenying(t, "$JS.API."+forbidden))
	require.ErrorIs(t, API{}.CheckPermission(t.Context(), nc, forbidden), nats.ErrPermissionViolation)

	require.Equal(t, context.DeadlineExceeded, newSource(t, nc).explain(context.DeadlineExceeded))
	require.NoError(t, newViolation(nc, nil, "STREAM.INFO."+streamName))
	require.NoError(t, newViolation(nc, nc.LastError(), forbidden), "the violation is old")
	require.Error(t, newViolation(nc, nil, forbidden))
}
