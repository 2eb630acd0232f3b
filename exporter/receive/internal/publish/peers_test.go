package publish

import (
	"sync/atomic"
	"testing"
	"time"

	natsserver "github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/receivetest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func TestReceiversFindEachOtherWithThePermissionsOfABot(t *testing.T) {
	server := natstest.Start(t, func(o *natsserver.Options) {
		o.NoAuthUser = "admin"
		o.Users = []*natsserver.User{{Username: "admin"}, {Username: "bot", Permissions: &natsserver.Permissions{
			Publish:   &natsserver.SubjectPermission{Allow: []string{"bot.events.>"}},
			Subscribe: &natsserver.SubjectPermission{Allow: []string{"_INBOX_bot.>"}},
		}}}
	})
	broker := receivetest.Connect(t, server.URL())
	var clock atomic.Int64
	start := func() *Peers {
		nc, err := nats.Connect(server.URL(), nats.UserInfo("bot", ""), nats.CustomInboxPrefix("_INBOX_bot"))
		require.NoError(t, err)
		t.Cleanup(nc.Close)
		p, err := newPeers(nc, "bot.events", func() time.Time { return time.Unix(0, clock.Load()) })
		require.NoError(t, err)
		require.NoError(t, nc.Flush())
		return p
	}
	announce := func(from, to *Peers, bot string) {
		from.AnnounceCalls(bot)
		proctest.Until(t, "the announcement arrives", func() bool { return to.HadCalls(bot, 0) }, nil)
	}

	first, second := start(), start()
	announce(first, second, "shop")
	announce(second, first, "bank")
	require.False(t, first.HadCalls("shop", 0), "only this receiver has calls of the bot")

	third := start()
	announce(third, first, "shop")
	announce(first, third, "shop") // a new receiver does not have to wait for the interval

	sent := first.nc.Stats().OutMsgs
	first.AnnounceCalls("shop")
	require.Equal(t, sent, first.nc.Stats().OutMsgs, "the next announcement is not due")

	clock.Add(int64(peerTimeout))
	require.False(t, first.HadCalls("bank", 0), "the announcement has expired")
	require.True(t, first.HadCalls("bank", time.Second), "a run has started before that")
	announce(second, first, "bank")
	require.Empty(t, broker.Messages("BOT_EVENTS"))
}
