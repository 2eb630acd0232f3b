package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/alecthomas/kingpin/v2"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/cmd/internal/httpclient"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
	"github.com/bot-exporter/bot-exporter/exporter/web"
)

func healthCommand(app *kingpin.Application) (string, cli.Command) {
	const defaultURL = "http://127.0.0.1:9850"
	cmd := app.Command("health", "Check whether a running exporter is ready.\n\n"+
		"Use this command as a health check in containers that have no HTTP client such as curl. If all recent events were "+
		"rejected, the exporter is still ready, and the command prints a warning to standard error.\n\n"+
		"Exits with 1 if the exporter is unreachable or responds with a status other than 200.")
	address := cmd.Arg("url", "Address (host:port) or URL of the exporter. If the URL has no path, /-/ready is requested. If you omit "+
		"this argument, the address in BOT_EXPORTER_WEB_LISTEN_ADDRESS is used, or else http://127.0.0.1:9850.").
		Envar("BOT_EXPORTER_WEB_LISTEN_ADDRESS").Default(defaultURL).String()
	file := cmd.Flag("http.config.file", "HTTP client configuration file in the Prometheus format. Use it to set basic_auth, or "+
		"tls_config with ca_file, cert_file, key_file and server_name.").PlaceHolder("FILE").String()
	timeout := cmd.Flag("timeout", "How long to wait for a response.").Default("3s").Duration()
	return cmd.FullCommand(), func(ctx context.Context, std console.Stdio) (int, error) {
		target, err := url.Parse(exporterURL(*address))
		if err != nil || target.Host == "" {
			return 2, fmt.Errorf("invalid URL %q: expected a URL such as %s", httpclient.StripCredentials(*address), defaultURL)
		}
		if target.Path == "" || target.Path == "/" {
			target.Path = "/-/ready"
		}
		client, err := httpclient.New("http.config.file", *file)
		if err != nil {
			return 2, err
		}
		if err := checkHealth(ctx, client, target.String(), *timeout, std); err != nil {
			return 1, err
		}
		return 0, nil
	}
}

// exporterURL turns a --web.listen-address value into a URL. For example, ":9850" becomes
// "http://:9850", which the HTTP client treats as the local machine. If the value is a list, the
// first TCP address is used. Any other text, such as a complete URL, is returned unchanged.
func exporterURL(text string) string {
	for _, address := range cli.SplitList(strings.Fields(text)) {
		if cli.CheckAddress("", address) == nil {
			return "http://" + address
		}
	}
	return text
}

func checkHealth(ctx context.Context, client *http.Client, address string, timeout time.Duration, std console.Stdio) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, http.NoBody)
	if err != nil {
		return err
	}
	response, err := client.Do(request)
	if err != nil {
		return explainRequestError(address, timeout, err)
	}
	defer response.Body.Close()
	if warning := response.Header.Get(web.WarningHeader); warning != "" {
		std.Warn(warning)
	}
	const maxResponseBytes = 4 << 10
	text, err := io.ReadAll(io.LimitReader(response.Body, maxResponseBytes))
	if err != nil {
		return err
	}
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", response.Status, text)
	}
	_, err = std.Out.Write(text)
	return err
}

// explainRequestError adds a remedy to the error for a request that got no response.
func explainRequestError(address string, timeout time.Duration, err error) error {
	if request := (*url.Error)(nil); errors.As(err, &request) {
		err = request.Err // A url.Error would repeat the address.
	}
	remedy := "check the URL, and if the exporter uses TLS, use https:// and set tls_config in --http.config.file"
	var op *net.OpError
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		err = fmt.Errorf("no response within %s", timeout)
		remedy = "check the address and any firewall, or increase --timeout"
	case errors.As(err, &op) && op.Op == "dial":
		err = op.Err
		remedy = "check that the exporter is running, or pass its address as an argument"
	}
	return fmt.Errorf("failed to reach the exporter at %s: %w; %s", httpclient.StripCredentials(address), err, remedy)
}
