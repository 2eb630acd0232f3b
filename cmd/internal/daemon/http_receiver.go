package daemon

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/coreos/go-systemd/v22/activation"
	"github.com/nats-io/nats.go"
	toolkit "github.com/prometheus/exporter-toolkit/web"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/receive"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
	"github.com/bot-exporter/bot-exporter/exporter/web"
)

// receiver holds the flags and the listeners of the HTTP event receiver. Both the receive command
// and serve --receive use it.
type receiver struct {
	web           *toolkit.FlagConfig
	tokens        *string
	prices        *string
	maxOTLPBytes  func() int64        // maximum size of an OTLP request
	chatBots      *[]string           // bots whose chat events are derived from traces
	handoverTools *[]string           // tools whose calls count as handover requests
	attributes    span.AttributeNames // the user's own attribute names, as given in the flags

	listeners []net.Listener // open sockets; nil until the listen method has run

	handler atomic.Pointer[receive.Receiver] // HTTP handler for events; nil until the serve method has run
}

// warnings returns the receiver's current warnings, or nil before the receiver has started.
func (r *receiver) warnings() []string {
	if handler := r.handler.Load(); handler != nil {
		return handler.Warnings()
	}
	return nil
}

// spanSummary describes the state of the span stream, or returns an empty string before the receiver has started.
func (r *receiver) spanSummary() string {
	if handler := r.handler.Load(); handler != nil {
		return handler.SpanSummary()
	}
	return ""
}

// rejectedReads counts the rejected GET and HEAD requests by reason, or returns nil before the receiver has started.
func (r *receiver) rejectedReads() map[string]float64 {
	if handler := r.handler.Load(); handler != nil {
		return handler.RejectedReads()
	}
	return nil
}

const defaultReceiveAddress = "127.0.0.1:4318" // 4318 is the standard OTLP/HTTP port.

// Names of the flags that messages refer to.
const (
	addressFlag   = "receive.listen-address"
	webConfigFlag = "receive.web.config.file"
	tokensFlag    = "receive.tokens-file"
)

// addFlags adds the receiver flags that the receive and serve commands share.
func (r *receiver) addFlags(c cli.FlagSet) {
	r.web = &toolkit.FlagConfig{WebSystemdSocket: new(bool)}
	r.web.WebListenAddresses = c.Flag(addressFlag, "Address (host:port) on which to accept events. Can be repeated. An address other "+
		"than loopback requires authentication, which you configure with --receive.tokens-file or --receive.web.config.file.").
		Default(defaultReceiveAddress).Strings()
	r.web.WebConfigFile = c.Flag(webConfigFlag, "File that configures TLS and basic authentication for the event receiver. It is a "+
		"Prometheus web configuration file.").PlaceHolder("FILE").String()
	r.tokens = c.Flag(tokensFlag, "File that lists the accepted authentication tokens, one per line. Lines that start with # "+
		"are comments. Clients send a token in the header \"Authorization: Bearer TOKEN\". Generate tokens with \"openssl rand "+
		"-hex 32\". A weak token is accepted but causes a warning. Changes "+
		"to the file take effect immediately.").PlaceHolder("FILE").String()
	maxBytes := c.Flag("receive.otlp.max-bytes",
		"Maximum size of an OTLP request, before and after decompression. CloudEvents requests are always limited to 4MB.").
		Default("64MB").Bytes()
	r.prices = c.Flag("receive.prices.file", "Price list that is used to calculate the cost of LLM calls that do not report a cost. "+
		"The file must have the format of LiteLLM's model_prices_and_context_window.json. It is reloaded when it changes. Models "+
		"with an implausible price are skipped with a warning.").PlaceHolder("FILE").String()
	r.maxOTLPBytes = func() int64 { return int64(*maxBytes) }
	r.chatBots = c.Flag("receive.chats", "Name of a bot whose chats are counted from its OpenTelemetry traces. Can be repeated. "+
		"Alternatively, set bot.chats=true in the bot's OTEL_RESOURCE_ATTRIBUTES. Do not enable this for a bot that also sends "+
		"chat events, because its chats would be counted twice.").PlaceHolder("BOT").Strings()
	r.handoverTools = c.Flag("receive.chats.human-tool",
		"Name of a tool that AI agents call to hand a chat over to a human agent. When chats are counted from traces, a call to this "+
			"tool counts as a handover request. Can be repeated. Setting "+
			"this flag replaces the default names.").Default(turns.HandoverTools...).Strings()
	const attributeHelp = " It takes precedence over the built-in attribute names. To read a member of an attribute that contains " +
		"JSON, append a dot and the member's name. Can be repeated, in order of precedence."
	c.Flag("receive.chats.conversation-attribute", "Span attribute that contains the conversation ID."+attributeHelp).
		PlaceHolder("NAME").StringsVar(&r.attributes.Conversation)
	c.Flag("receive.chats.user-attribute", "Span attribute that contains the user ID."+attributeHelp).
		PlaceHolder("NAME").StringsVar(&r.attributes.User)
	c.Flag("receive.version-attribute", "Span or resource attribute that contains the bot's version, which the verdict and why "+
		"commands use."+attributeHelp).PlaceHolder("NAME").StringsVar(&r.attributes.Version)
	c.Flag("receive.segment-attribute", "Span or resource attribute that contains the segment, such as a customer, a plan or a "+
		"region. It must not identify a person."+attributeHelp).PlaceHolder("NAME").StringsVar(&r.attributes.Segment)
}

// addReceiveFlags adds --receive and the related flags of the serve command.
func addReceiveFlags(c cli.FlagSet) (on *bool, r *receiver) {
	on = c.Flag("receive", "Also accept events over HTTP, like the receive command. Requires --nats.embedded.").Bool()
	r = &receiver{}
	r.addFlags(c)
	return on, r
}

// subjectPrefix returns the prefix of the subjects that the receiver publishes to. For the pattern
// "bot.events.>", it returns "bot.events".
func subjectPrefix(pattern string) (string, error) {
	subject, ok := strings.CutSuffix(pattern, ".>")
	if !ok || strings.Contains(subject, "*") {
		return "", fmt.Errorf("--nats.subjects=%s must end in .> and contain no other wildcard, as in bot.events.>, because the receiver "+
			"appends the bot, channel and user to the subject",
			pattern)
	}
	return subject, nil
}

// listen opens the receiver's sockets. Clients can connect from then on, but get no response until
// the serve method runs. Without authentication, only loopback addresses are allowed.
func (r *receiver) listen() error {
	*r.web.WebListenAddresses = cli.SplitList(*r.web.WebListenAddresses)
	authenticated, err := r.requiresAuth()
	toolkitSocket := *r.web.WebSystemdSocket || slices.ContainsFunc(*r.web.WebListenAddresses,
		func(a string) bool { return strings.HasPrefix(a, "vsock://") })
	switch {
	case err != nil:
		return err
	case toolkitSocket && authenticated:
		return nil // The serve method opens systemd and vsock sockets.
	case *r.web.WebSystemdSocket:
		return fmt.Errorf("--web.systemd-socket requires authentication, because other hosts may be able to reach the socket; set --%s, or "+
			"add basic_auth_users to --%s", tokensFlag, webConfigFlag)
	}
	for _, address := range *r.web.WebListenAddresses {
		listen := web.ListenLoopback
		if authenticated {
			listen = func(address string) (net.Listener, error) { return net.Listen("tcp", address) }
		}
		l, err := listen(address)
		if err != nil {
			r.close()
			return r.listenError(address, err)
		}
		r.listeners = append(r.listeners, l)
	}
	return nil
}

// listenOnSystemdSockets takes over the sockets of systemd's socket activation. exporter-toolkit could do
// that too, but it would not let web.DetectTLS wrap them.
func (r *receiver) listenOnSystemdSockets() error {
	listeners, err := activation.Listeners()
	if err != nil {
		return err
	}
	listeners = slices.DeleteFunc(listeners, func(l net.Listener) bool { return l == nil }) // nil stands for a datagram socket
	if len(listeners) == 0 {
		return errors.New("no socket activation file descriptors found; start the receiver from a systemd socket unit, or remove " +
			"--web.systemd-socket")
	}
	r.listeners = listeners
	return nil
}

// listenError explains why the receiver cannot listen on an address. An error that does not come
// from the network means that [web.ListenLoopback] rejected the address. Its text is replaced,
// because the remedy for the receiver is to configure authentication.
func (r *receiver) listenError(address string, err error) error {
	switch {
	case errors.Is(err, syscall.EADDRINUSE):
		return fmt.Errorf("--%s=%s is already in use; check whether bot-exporter is already running, or choose another address",
			addressFlag, address)
	case errors.As(err, new(net.Error)) && !strings.HasPrefix(address, "vsock://"):
		return fmt.Errorf("--%s: %w", addressFlag, err)
	default:
		return fmt.Errorf("--%s=%s requires authentication, because it is not a loopback address; set --%s, or add basic_auth_users to --%s",
			addressFlag, address, tokensFlag, webConfigFlag)
	}
}

func (r *receiver) close() {
	for _, l := range r.listeners {
		_ = l.Close()
	}
}

// requiresAuth reports whether every request must be authenticated by a token, basic authentication
// or a verified client certificate.
func (r *receiver) requiresAuth() (bool, error) {
	file, err := readWebConfig(*r.web.WebConfigFile)
	if err != nil {
		return false, fmt.Errorf("--%s: %w", webConfigFlag, err)
	}
	if *r.tokens != "" && len(file.Users) > 0 {
		return false, fmt.Errorf("--%s cannot be combined with basic_auth_users in --%s, because both use the Authorization header; remove "+
			"one of them", tokensFlag, webConfigFlag)
	}
	return *r.tokens != "" || file.authenticates(), nil
}

// drainTimeout is how long in-flight requests may take during shutdown. It is long because a large
// request waits for thousands of messages to reach the disk.
const drainTimeout = 15 * time.Second

// abortTimeout is how long shutdown continues after drainTimeout, so that the clients of aborted
// requests receive a response that tells them to retry.
const abortTimeout = 3 * time.Second

// receiverConfig returns the part of a receiver's configuration that must agree with the exporter.
func receiverConfig(cfg config.Config, source jetstream.Options, subject string, log *slog.Logger) receive.Config {
	session := cfg.KPIs.Session
	chats := receive.ChatConfig{API: source.API, EventStream: source.Stream, MaxPast: session.MaxPast, MaxFuture: session.MaxFuture}
	return receive.Config{Events: cfg.Events, Subject: subject, Log: log, Chats: chats}
}

// applyFlags copies the values of the --receive.* flags to c.
func (r *receiver) applyFlags(c *receive.Config) {
	c.Tokens = *r.tokens
	c.Prices = *r.prices
	c.MaxOTLPBytes = r.maxOTLPBytes()
	c.Chats.Bots = cli.SplitList(*r.chatBots)
	c.Chats.HandoverTools = cli.SplitList(*r.handoverTools)
	c.Attributes = span.AttributeNames{
		Conversation: cli.SplitNames(r.attributes.Conversation), User: cli.SplitNames(r.attributes.User),
		Version: cli.SplitNames(r.attributes.Version), Segment: cli.SplitNames(r.attributes.Segment),
	}
}

// serve accepts events until ctx is canceled and clients have stopped sending.
func (r *receiver) serve(ctx context.Context, nc *nats.Conn, c receive.Config) error {
	r.applyFlags(&c)
	c.Stopping = ctx.Done()
	if r.listeners == nil && *r.web.WebSystemdSocket {
		if err := r.listenOnSystemdSockets(); err != nil {
			return err
		}
	}
	handler, err := receive.New(nc, c)
	if err != nil {
		return err
	}
	r.handler.Store(handler)
	lingering := &lingeringReceiver{Receiver: handler, stopping: ctx, requests: make(chan struct{})}
	ctx, stop := context.WithCancel(context.WithoutCancel(ctx))
	defer context.AfterFunc(lingering.stopping, func() {
		lingering.wait()
		stop()
	})()
	var background sync.WaitGroup
	background.Go(func() { handler.Run(ctx) })
	defer background.Wait()
	defer stop()
	if r.listeners == nil { // exporter-toolkit opens vsock sockets itself.
		return serveAndDrain(ctx, web.NewServer(lingering, c.Log), func(s *http.Server) error { return toolkit.ListenAndServe(s, r.web, c.Log) })
	}
	ended := make(chan error)
	// Create one http.Server per listener, because exporter-toolkit modifies the server that it is
	// given.
	for _, l := range r.listeners {
		go func() {
			serve := func(s *http.Server) error { return toolkit.Serve(web.DetectTLS(l), s, r.web, c.Log) }
			ended <- serveAndDrain(ctx, web.NewServer(lingering, c.Log), serve)
		}()
	}
	for range r.listeners {
		err = errors.Join(err, <-ended)
	}
	return err
}

// serveAndDrain runs a server until ctx is canceled, and then waits for in-flight requests. It
// cancels the requests that are still running after drainTimeout.
func serveAndDrain(ctx context.Context, server *http.Server, serve func(*http.Server) error) error {
	requests, abort := context.WithCancel(context.Background())
	defer abort()
	baseContext := server.BaseContext
	server.BaseContext = func(l net.Listener) context.Context {
		baseContext(l)
		return requests
	}
	stopped := make(chan struct{})
	stop := context.AfterFunc(ctx, func() {
		defer close(stopped)
		defer time.AfterFunc(drainTimeout, abort).Stop()
		grace, done := context.WithTimeout(context.Background(), drainTimeout+abortTimeout)
		defer done()
		if server.Shutdown(grace) != nil {
			_ = server.Close()
		}
	})
	err := serve(server)
	if !stop() {
		<-stopped
	}
	if errors.Is(err, http.ErrServerClosed) {
		err = nil
	}
	return err
}
