package jetstream

import (
	"errors"
	"fmt"
	"strings"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// API selects the JetStream API that requests go to. The zero value selects the API of the
// connected server in the client's account.
type API struct {
	Domain string // JetStream domain of the stream, if a leaf node and its hub have separate domains
	Prefix string // subject prefix of an API imported from another account; cannot be combined with Domain
}

func (a API) check() error {
	plain := func(s string) bool { return s == "" || literalSubject(s) }
	switch {
	case !plain(a.Domain) || strings.Contains(a.Domain, "."):
		return fmt.Errorf("invalid --nats.jetstream-domain %q: expected a single word such as hub", a.Domain)
	case !plain(a.Prefix):
		return fmt.Errorf("invalid --nats.jetstream-prefix %q: expected a subject without wildcards, such as imported.API", a.Prefix)
	case a.Domain != "" && a.Prefix != "":
		return errors.New("--nats.jetstream-domain and --nats.jetstream-prefix cannot be used together")
	}
	return nil
}

// subject returns the full subject of an API request such as STREAM.INFO.EVENTS.
func (a API) subject(request string) string {
	switch {
	case a.Prefix != "":
		return a.Prefix + "." + request
	case a.Domain != "":
		return "$JS." + a.Domain + ".API." + request
	}
	return jetstream.DefaultAPIPrefix + request
}

// deleteConsumerAsync requests the deletion of a consumer without waiting for the response. If the
// request fails, the server deletes the consumer later because it is inactive.
func (a API) deleteConsumerAsync(nc *nats.Conn, streamName, consumer string) {
	//nolint:errcheck // see above
	nc.PublishRequest(a.subject("CONSUMER.DELETE."+streamName+"."+consumer), nc.NewInbox(), nil)
}

// location returns a phrase such as " in domain hub" for error messages to append to the stream
// name. It returns "" for the default API.
func (a API) location() string {
	switch {
	case a.Prefix != "":
		return " with API prefix " + a.Prefix
	case a.Domain != "":
		return " in domain " + a.Domain
	}
	return ""
}

// Client returns a JetStream client that sends its requests to this API.
func (a API) Client(nc *nats.Conn) (jetstream.JetStream, error) {
	timeout := jetstream.WithDefaultTimeout(requestTimeout)
	switch {
	case a.Prefix != "":
		return jetstream.NewWithAPIPrefix(nc, a.Prefix, timeout)
	case a.Domain != "":
		return jetstream.NewWithDomain(nc, a.Domain, timeout)
	}
	return jetstream.New(nc, timeout)
}
