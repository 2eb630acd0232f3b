package natstest

import (
	"fmt"
	"net/url"
	"slices"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/stretchr/testify/require"
)

// Cluster is a cluster of in-process servers, named n0, n1 and so on.
type Cluster struct {
	Servers []*Server

	t     testing.TB
	links map[route]*link
}

// route identifies the connection between two servers by their indexes.
type route struct{ from, to int }

// StartCluster starts a cluster. It does not wait until the servers have elected a leader.
func StartCluster(t testing.TB, size int) *Cluster {
	t.Helper()
	c := &Cluster{t: t, links: map[route]*link{}}
	// The servers advertise a link without a target, so that they cannot bypass the other links.
	deadEnd := newLink(t).listener.Addr().String()
	for from := range size {
		var routes []*url.URL
		for to := range size {
			if from != to {
				l := newLink(t)
				c.links[route{from, to}] = l
				routes = append(routes, &url.URL{Scheme: "nats", Host: l.listener.Addr().String()})
			}
		}
		s := Start(t, func(o *server.Options) {
			o.ServerName = fmt.Sprintf("n%d", from)
			o.Cluster = server.ClusterOpts{Name: "test", Host: o.Host, Port: server.RANDOM_PORT, Advertise: deadEnd}
			o.Routes = routes
		})
		s.Options.Cluster.Port = s.NATS().ClusterAddr().Port // keep the port across restarts
		c.Servers = append(c.Servers, s)
	}
	for r, l := range c.links {
		l.setTarget(c.Servers[r.to].NATS().ClusterAddr().String())
	}
	return c
}

// URLs returns the client addresses of all servers.
func (c *Cluster) URLs() (urls []string) {
	for _, s := range c.Servers {
		urls = append(urls, s.URL())
	}
	return urls
}

// Named returns the server with the given name.
func (c *Cluster) Named(name string) *Server {
	c.t.Helper()
	i := slices.IndexFunc(c.Servers, func(s *Server) bool { return s.Options.ServerName == name })
	require.GreaterOrEqual(c.t, i, 0, "no server is named %q", name)
	return c.Servers[i]
}

// Cut partitions a server from the other servers. Clients can still reach every server.
func (c *Cluster) Cut(s *Server) { c.cut(s, true) }

// Rejoin reverses [Cluster.Cut].
func (c *Cluster) Rejoin(s *Server) { c.cut(s, false) }

func (c *Cluster) cut(s *Server, off bool) {
	for r, l := range c.links {
		if c.Servers[r.from] == s || c.Servers[r.to] == s {
			l.cut(off)
		}
	}
}
