package jetstream

import "time"

// requestTimeout is the timeout for one request or for connecting. It is a variable because the tests
// extend it, together with defaultTiming.
var requestTimeout = 5 * time.Second

// timing holds the timeouts and intervals of a Source or a Lease, so that tests can override them.
type timing struct {
	request        time.Duration // timeout for one request or for connecting
	cleanup        time.Duration // timeout for deleting a consumer, which would otherwise expire
	origin         time.Duration // timeout for requesting information about an upstream stream
	expiry         time.Duration // lifetime of a pull request on the server
	heartbeat      time.Duration // heartbeat interval of an idle pull request; at most half of expiry
	inactive       time.Duration // the server deletes a consumer after this long without pull requests
	settle         time.Duration // time allowed for replicas to converge after a leader change
	outage         time.Duration // how long a server may fail requests before the client switches to another server
	clusterStartup time.Duration // how long to wait for cluster servers that start at the same time as the exporter
	margin         time.Duration // how long a list waits for messages with earlier stored times
	survey         time.Duration // how often a list verifies each stream
	round          time.Duration // interval at which a waiting list fetches messages and asks the leaders
}

var defaultTiming = timing{
	request: requestTimeout, expiry: 10 * time.Second, heartbeat: 2 * time.Second, settle: 4 * time.Second, outage: 5 * time.Second,
	clusterStartup: 30 * time.Second, cleanup: 2 * time.Second, origin: time.Second, inactive: 30 * time.Second,
	margin: quorumSilence, // a leader that has lost its replicas is trusted for that long
	round:  time.Second, survey: 10 * time.Second,
}

// silence returns how long the server may send nothing before the consumer is considered dead.
func (t timing) silence() time.Duration { return 2*t.heartbeat + t.heartbeat/4 }

// poll returns the interval between retries.
func (t timing) poll() time.Duration { return t.settle / 16 }
