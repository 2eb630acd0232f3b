package daemon

import (
	"fmt"
	"net"
	"os"
	"slices"
	"strings"

	"github.com/alecthomas/kingpin/v2"
	toolkit "github.com/prometheus/exporter-toolkit/web"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/exporter/receive"
)

// separateReceiver is the receiver of the receive command. Its environment may be shared with the serve command, and released
// versions of receive do not read the BOT_EXPORTER_RECEIVE_* variables. A variable that is meant for serve must therefore not stop
// the receiver, so the receiver ignores a variable that it cannot use.
type separateReceiver struct {
	*receiver
	flags          *cli.ReceiverFlags
	defaultAddress string
}

// addSeparateReceiverFlags adds the receiver's flags, with their old names, to the receive command.
func addSeparateReceiverFlags(cmd *kingpin.CmdClause, defaultAddress string) *separateReceiver {
	r := &separateReceiver{receiver: &receiver{}, defaultAddress: defaultAddress}
	r.addFlags(cmd, defaultAddress)
	r.flags = cli.AddOldReceiverFlags(cmd)
	r.web.WebSystemdSocket = cmd.Flag("web.systemd-socket", "Accept events on the sockets of a systemd socket unit instead of "+
		"--receive.listen-address (Linux only). Requires authentication.").Bool()
	return r
}

// configureAndListen reads the receiver's settings and opens its sockets.
func (r *separateReceiver) configureAndListen(warn cli.WarnFunc) error {
	reason := ""
	if cli.IsTrue(os.Getenv("BOT_EXPORTER_RECEIVE")) {
		reason = "BOT_EXPORTER_RECEIVE is set, so the variable belongs to the receiver inside the exporter"
	}
	if err := r.flags.ResolveWithoutVariables(reason, warn); err != nil {
		return err
	}
	if r.fromVariable(pricesFlag) {
		if _, err := receive.PriceWarnings(*r.prices); err != nil {
			warn("ignoring BOT_EXPORTER_RECEIVE_PRICES_FILE: " + err.Error())
			*r.prices = ""
		}
	}
	if err := r.checkFilesAndListen(); err != nil {
		return r.listenWithoutVariables(err, warn)
	}
	r.warnIfMoved(warn)
	return nil
}

func (r *separateReceiver) fromVariable(flag string) bool { return len(r.flags.Variables(flag)) > 0 }

// checkFilesAndListen validates the files that variables name, which the receiver would otherwise read only when it starts serving.
func (r *separateReceiver) checkFilesAndListen() error {
	if r.fromVariable(tokensFlag) {
		if _, err := receive.TokenWarnings(*r.tokens); err != nil {
			return err
		}
	}
	if r.fromVariable(webConfigFlag) {
		if err := toolkit.Validate(*r.web.WebConfigFile); err != nil {
			return fmt.Errorf("--%s: %w", webConfigFlag, err)
		}
	}
	return r.listen()
}

// listenWithoutVariables tries again after listening failed with cause. It drops the variables for the address, the tokens and the
// web configuration together, so that the receiver never opens the variable's address with only a part of its protection.
func (r *separateReceiver) listenWithoutVariables(cause error, warn cli.WarnFunc) error {
	variables := strings.Join(r.flags.Variables(addressFlag, tokensFlag, webConfigFlag), " and ")
	if variables == "" {
		return cause
	}
	if r.fromVariable(addressFlag) {
		*r.web.WebListenAddresses = []string{r.defaultAddress}
	}
	if r.fromVariable(tokensFlag) {
		*r.tokens = ""
	}
	if r.fromVariable(webConfigFlag) {
		*r.web.WebConfigFile = ""
	}
	if r.listen() != nil {
		return fmt.Errorf("%w (using %s)", cause, variables)
	}
	text := fmt.Sprintf("ignoring %s: %s", variables, cause)
	if authenticated, _ := r.requiresAuth(); !authenticated { // listen has already checked the error
		text += "; the receiver listens only on loopback and requires no authentication"
	}
	warn(text)
	return nil
}

// warnIfMoved warns if a variable has moved the receiver away from the default address, which its senders may still use.
func (r *separateReceiver) warnIfMoved(warn cli.WarnFunc) {
	addresses := *r.web.WebListenAddresses
	if !r.fromVariable(addressFlag) || *r.web.WebSystemdSocket || slices.ContainsFunc(addresses, r.includesDefaultAddress) {
		return
	}
	warn(fmt.Sprintf("BOT_EXPORTER_RECEIVE_LISTEN_ADDRESS makes the receiver listen on %s instead of %s; to choose the address "+
		"without this warning, use --%s", strings.Join(addresses, " and "), r.defaultAddress, addressFlag))
}

// includesDefaultAddress reports whether a socket on the address accepts connections to the default address.
func (r *separateReceiver) includesDefaultAddress(address string) bool {
	defaultHost, defaultPort, _ := net.SplitHostPort(r.defaultAddress)
	host, port, _ := net.SplitHostPort(address) // The port of an invalid address is empty.
	return port == defaultPort && slices.Contains([]string{"", "0.0.0.0", "::", "localhost", defaultHost}, host)
}
