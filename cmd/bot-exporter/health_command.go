package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/alecthomas/kingpin/v2"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/cmd/internal/httpclient"
)

func healthCommand(app *kingpin.Application) (string, cli.Command) {
	const defaultURL = "http://127.0.0.1:9850"
	cmd := app.Command("health", "Check that a running exporter is ready, for containers without other tools. Exit code 1 if it is not.")
	address := cmd.Arg("url", "Address of the exporter, or a whole URL to check; without a path it is /-/ready. Any status but 200 is a "+
		"failure. Default: where an exporter with the same environment listens.").
		Envar("BOT_EXPORTER_WEB_LISTEN_ADDRESS").Default(defaultURL).String()
	file := cmd.Flag("http.config.file", "HTTP client configuration as of Prometheus: tls_config with ca_file, cert_file, key_file and "+
		"server_name, basic_auth. Empty for none.").String()
	timeout := cmd.Flag("timeout", "How long to wait for an answer.").Default("3s").Duration()
	return cmd.FullCommand(), func(ctx context.Context, std cli.Stdio) (int, error) {
		target, err := url.Parse(exporterURL(*address))
		if err != nil || target.Host == "" {
			return 2, fmt.Errorf("%q is not a URL; it must look like %s", httpclient.StripCredentials(*address), defaultURL)
		}
		if target.Path == "" || target.Path == "/" {
			target.Path = "/-/ready"
		}
		client, err := httpclient.New("http.config.file", *file)
		if err != nil {
			return 2, err
		}
		return 0, checkHealth(ctx, client, target.String(), *timeout, std.Out)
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

func checkHealth(ctx context.Context, client *http.Client, address string, timeout time.Duration, out io.Writer) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, http.NoBody)
	if err != nil {
		return err
	}
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(io.LimitReader(response.Body, 4<<10))
	if err != nil {
		return err
	}
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", response.Status, text)
	}
	_, err = out.Write(text)
	return err
}
