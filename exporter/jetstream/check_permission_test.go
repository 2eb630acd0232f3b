package jetstream

import (
	"context"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
)

func TestCheckPermissionReportsOnlyItsOwnViolation(t *testing.T) {
	t.Parallel()
	nc := client(t, serveDenying(t, "denied.probe"))
	for range 2 {
		require.ErrorIs(t, CheckPermission(t.Context(), nc, nats.NewMsg("denied.probe")), nats.ErrPermissionViolation)
	}
	sub, err := nc.SubscribeSync("allowed.probe")
	require.NoError(t, err)
	for reply, want := range map[string]string{"": "^_INBOX", "mine": "^mine$"} {
		require.NoError(t, CheckPermission(t.Context(), nc, &nats.Msg{Subject: "allowed.probe", Reply: reply}))
		m, err := sub.NextMsg(testTimeout)
		require.NoError(t, err)
		require.Regexp(t, want, m.Reply)
	}
}

func TestCheckPermissionFollowsSubjectMappings(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.StartWithConfig(t, `mappings {"a.*": "b.$1"}
no_auth_user: bot
authorization {users: [{user: bot, password: x, permissions {publish {deny: ["b.>"]}}}]}`))
	require.ErrorIs(t, CheckPermission(t.Context(), nc, nats.NewMsg("a.probe")), nats.ErrPermissionViolation)
}

func TestTimeoutIsReplacedByTheViolationThatCausedIt(t *testing.T) {
	t.Parallel()
	nc := client(t, serveDenying(t, ">"))
	s := newSource(t, nc)
	require.Equal(t, ErrSilence, s.explain(ErrSilence))
	for _, denied := range []string{"$JS.API.STREAM.INFO.EV", "$JS.API.CONSUMER.CREATE.EV.c", "$JS.API.CONSUMER.MSG.NEXT.EV.c", "_INBOX.a"} {
		violation := CheckPermission(t.Context(), nc, nats.NewMsg(denied))
		require.Error(t, violation)
		for _, timeout := range []error{context.DeadlineExceeded, ErrSilence} {
			require.EqualError(t, s.explain(timeout), "the NATS user lacks a required permission: "+violation.Error())
		}
		require.Equal(t, ErrOrder, s.explain(ErrOrder))
	}
}

func TestDeadlineOfTheCallerIsNotBlamedOnAnEarlierViolation(t *testing.T) {
	t.Parallel()
	const denied = "$JS.API.CONSUMER.MSG.NEXT.EV.other"
	nc := client(t, serveDenying(t, denied))
	create(t, nc)
	r := newReader(t, nc)
	require.NoError(t, r.open(t.Context()))
	require.Error(t, CheckPermission(t.Context(), nc, nats.NewMsg(denied)))
	expired, cancel := context.WithTimeout(t.Context(), 0)
	defer cancel()

	_, err := r.source.Next(expired)

	require.Equal(t, context.DeadlineExceeded, err)
}

func TestRecordedConnectionErrorTakesPrecedenceOverAnEarlierViolation(t *testing.T) {
	t.Parallel()
	nc := client(t, serveDenying(t, "denied"))
	require.Error(t, CheckPermission(t.Context(), nc, nats.NewMsg("denied")))
	failed := new(LastError)
	require.ErrorIs(t, notConnectedError(nc, failed), nats.ErrPermissionViolation)

	failed.Set(nats.ErrAuthExpired)

	require.ErrorIs(t, notConnectedError(nc, failed), nats.ErrAuthExpired)
}

func TestSilentImportedAPISuggestsStreamResponses(t *testing.T) {
	t.Parallel()
	s, err := NewSource(client(t, natstest.Start(t)), Options{Stream: streamName, API: API{Prefix: "bots"}})
	require.NoError(t, err)
	require.EqualError(t, s.explain(ErrSilence),
		ErrSilence.Error()+"; check that the account that exports bots sets response_type: stream on the export")
	require.Equal(t, context.DeadlineExceeded, s.explain(context.DeadlineExceeded))
}

func TestPermissionsNameTheStreamAndTheInbox(t *testing.T) {
	t.Parallel()
	toPublish, toSubscribe := Permissions(API{Prefix: "p"}, "EV", "")
	require.Equal(t, []string{
		"p.STREAM.INFO.EV", "p.CONSUMER.CREATE.EV.>", "p.CONSUMER.MSG.NEXT.EV.>", "p.CONSUMER.DELETE.EV.>", "p.STREAM.MSG.GET.EV",
	}, toPublish)
	require.Equal(t, []string{"_INBOX.>"}, toSubscribe)
	_, toSubscribe = Permissions(API{}, "EV", "mine")
	require.Equal(t, []string{"mine.>"}, toSubscribe)
}
