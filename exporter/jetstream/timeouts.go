package jetstream

import "time"

const requestTimeout = 5 * time.Second // timeout for one request or for connecting

// timing holds the timeouts and intervals of a Source, so that tests can override them.
type timing struct {
	request        time.Duration // timeout for one request or for connecting
	expiry         time.Duration // lifetime of a pull request on the server
	heartbeat      time.Duration // heartbeat interval of an idle pull request; at most half of expiry
	settle         time.Duration // time allowed for replicas to converge after a leader change
	outage         time.Duration // how long a server may fail requests before the client switches to another server
	clusterStartup time.Duration // how long to wait for cluster servers that start at the same time as the exporter
}

var defaultTiming = timing{
	request: requestTimeout, expiry: 10 * time.Second, heartbeat: 2 * time.Second, settle: 4 * time.Second, outage: 5 * time.Second,
	clusterStartup: 30 * time.Second,
}

// silence returns how long the server may send nothing before the consumer is considered dead.
func (t timing) silence() time.Duration { return 2*t.heartbeat + t.heartbeat/4 }

// poll returns the interval between retries.
func (t timing) poll() time.Duration { return t.settle / 16 }
