package daemon

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/nats-io/nats.go"
	toolkit "github.com/prometheus/exporter-toolkit/web"
	"go.yaml.in/yaml/v3"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/exporter/receive"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
	"github.com/bot-exporter/bot-exporter/exporter/web"
)

// receiver takes events over HTTP, for the command receive and for the daemon.
type receiver struct {
	web       *toolkit.FlagConfig
	tokens    *string
	prices    *string
	telemetry func() int64 // bytes of a request
	chats     *[]string    // assistants whose chats are counted from traces
	human     *[]string    // tools that ask for a person

	addressFlag, configFlag, tokensFlag string // by which errors name them

	listeners []net.Listener // of listen

	handler atomic.Pointer[receive.Receiver] // set by serve
}

// warnings returns the current warnings about the tokens file and the price list, or nil before the receiver has started.
func (r *receiver) warnings() []string {
	if handler := r.handler.Load(); handler != nil {
		return handler.Warnings()
	}
	return nil
}

const receiveAddress = "127.0.0.1:4318" // the port of OTLP over HTTP

// add adds the flags that the command and the daemon have, the latter with a prefix.
func (r *receiver) add(c cli.FlagSet, prefix string) {
	r.tokens = c.Flag(prefix+"tokens-file", "File with one token per line; lines that start with # are comments. Senders authenticate "+
		"with the header Authorization: Bearer TOKEN. Create tokens with openssl rand -hex 32; a weak token works but causes a warning. "+
		"Changes apply immediately.").String()
	most := c.Flag(prefix+"otlp.max-bytes", "Most bytes of a request of OpenTelemetry, also unpacked. One of CloudEvents has at most 4MB.").
		Default("64MB").Bytes()
	r.prices = c.Flag(prefix+"prices.file", "File with the prices of models, by which to compute the cost of calls that come without one: "+
		"model_prices_and_context_window.json of LiteLLM, or one like it. It is read again when it changes. Models with "+
		"an implausible price are skipped with a warning.").String()
	r.telemetry = func() int64 { return int64(*most) }
	r.chats = c.Flag(prefix+"chats", "Assistant whose chats to count from its traces; repeatable. Others ask for it themselves, by "+
		"bot.chats=true in OTEL_RESOURCE_ATTRIBUTES. One that sends events of its chats, too, would count twice.").Strings()
	r.human = c.Flag(prefix+"chats.human-tool", "Tool by which agents ask for a person, which counts as a request for a human; repeatable. "+
		"Without it, these usual names do.").Default(traces.HumanTools...).Strings()
	r.tokensFlag = "--" + prefix + "tokens-file"
}

// addReceiveFlags adds those by which the daemon takes events, too.
func addReceiveFlags(c cli.FlagSet) (on *bool, r *receiver) {
	on = c.Flag("receive", "Also take events over HTTP, as the command receive does. Only with --nats.embedded.").Bool()
	r = &receiver{
		web: &toolkit.FlagConfig{
			WebListenAddresses: c.Flag("receive.listen-address",
				"Addresses, host:port, on which to take events; repeatable. Any but a loopback address needs --receive.tokens-file, or a login in "+
					"--receive.web.config.file.").
				Default(receiveAddress).Strings(),
			WebSystemdSocket: new(bool),
			WebConfigFile: c.Flag("receive.web.config.file", "File as for --web.config.file, with TLS and logins of those who send events.").
				String(),
		},
		addressFlag: "--receive.listen-address", configFlag: "--receive.web.config.file",
	}
	r.add(c, "receive.")
	return on, r
}

// subjectsBelow returns what the subjects to publish on begin with.
func subjectsBelow(pattern string) (string, error) {
	subject, ok := strings.CutSuffix(pattern, ".>")
	if !ok || strings.Contains(subject, "*") {
		return "", fmt.Errorf("--nats.subjects=%s must end in its only wildcard, as bot.events.> does: bot, channel and person follow there",
			pattern)
	}
	return subject, nil
}

// listen opens the addresses. Whoever sends from then on waits for serve.
func (r *receiver) listen() error {
	*r.web.WebListenAddresses = cli.SplitList(*r.web.WebListenAddresses)
	login, err := r.login()
	special := *r.web.WebSystemdSocket || slices.ContainsFunc(*r.web.WebListenAddresses,
		func(a string) bool { return strings.HasPrefix(a, "vsock://") })
	switch {
	case err != nil:
		return err
	case special && login:
		return nil // the toolkit listens there
	case *r.web.WebSystemdSocket:
		return fmt.Errorf("--web.systemd-socket may be open to others: give %s too, or basic_auth_users in %s", r.tokensFlag, r.configFlag)
	}
	for _, address := range *r.web.WebListenAddresses {
		listen, where := web.ListenLoopback, r.addressFlag+" without "+r.tokensFlag+", or basic_auth_users in "+r.configFlag
		if login {
			listen, where = func(address string) (net.Listener, error) { return net.Listen("tcp", address) }, r.addressFlag
		}
		l, err := listen(address)
		if err != nil {
			r.close()
			if errors.Is(err, syscall.EADDRINUSE) {
				return fmt.Errorf("%s=%s is in use; does bot-exporter run already?", r.addressFlag, address)
			}
			return fmt.Errorf("%s: %w", where, err)
		}
		r.listeners = append(r.listeners, l)
	}
	return nil
}

func (r *receiver) close() {
	for _, l := range r.listeners {
		_ = l.Close()
	}
}

// login reports whether everybody who sends must log in.
func (r *receiver) login() (bool, error) {
	var file struct {
		Users map[string]string `yaml:"basic_auth_users"`
		TLS   struct {
			Clients string `yaml:"client_auth_type"`
		} `yaml:"tls_server_config"`
	}
	if *r.web.WebConfigFile != "" {
		text, err := os.ReadFile(*r.web.WebConfigFile)
		if err == nil {
			err = yaml.Unmarshal(text, &file)
		}
		if err != nil {
			return false, fmt.Errorf("%s: %w", r.configFlag, err)
		}
	}
	if *r.tokens != "" && len(file.Users) > 0 {
		return false, fmt.Errorf("%s and the basic_auth_users of %s exclude each other: a request has room for one of them", r.tokensFlag,
			r.configFlag)
	}
	return *r.tokens != "" || len(file.Users) > 0 || file.TLS.Clients == "RequireAndVerifyClientCert", nil
}

// drainTimeout is for requests under way at the end: a large one waits for thousands of messages to be on disk.
const drainTimeout = 15 * time.Second

// answerTimeout is for telling the others that they have to send again.
const answerTimeout = 3 * time.Second

// serve takes events until the context ends, and nobody sends any more.
func (r *receiver) serve(ctx context.Context, nc *nats.Conn, c receive.Config) error {
	c.Tokens, c.Prices, c.MaxTelemetry = *r.tokens, *r.prices, r.telemetry()
	c.Chats.Bots, c.Chats.HumanTools = cli.SplitList(*r.chats), cli.SplitList(*r.human)
	handler, err := receive.New(nc, c)
	if err != nil {
		return err
	}
	r.handler.Store(handler)
	open := &lingering{Receiver: handler, told: ctx, came: make(chan struct{})}
	ctx, stop := context.WithCancel(context.WithoutCancel(ctx))
	defer context.AfterFunc(open.told, func() {
		open.wait()
		stop()
	})()
	var counting sync.WaitGroup
	counting.Go(func() { handler.Run(ctx) })
	defer counting.Wait()
	defer stop()
	if r.listeners == nil {
		return untilEnd(ctx, web.NewServer(open, c.Log), func(s *http.Server) error { return toolkit.ListenAndServe(s, r.web, c.Log) })
	}
	ended := make(chan error)
	for _, l := range r.listeners { // each has a server of its own: exporter-toolkit changes it before it serves
		go func() {
			ended <- untilEnd(ctx, web.NewServer(open, c.Log), func(s *http.Server) error { return toolkit.Serve(l, s, r.web, c.Log) })
		}()
	}
	for range r.listeners {
		err = errors.Join(err, <-ended)
	}
	return err
}

// untilEnd serves until the context ends, and finishes the requests under way.
func untilEnd(ctx context.Context, server *http.Server, serve func(*http.Server) error) error {
	requests, refuse := context.WithCancel(context.Background())
	defer refuse()
	begin := server.BaseContext
	server.BaseContext = func(l net.Listener) context.Context {
		begin(l)
		return requests
	}
	stopped := make(chan struct{})
	stop := context.AfterFunc(ctx, func() {
		defer close(stopped)
		defer time.AfterFunc(drainTimeout, refuse).Stop()
		grace, done := context.WithTimeout(context.Background(), drainTimeout+answerTimeout)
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
