package deploytest

import (
	"context"
	"encoding/base64"
	"fmt"
	"net/http"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// endpoint is the URL and token of the receiver Service.
type endpoint struct{ url, token string }

// post sends one message event for a user.
func (e endpoint) post(ctx context.Context, client *http.Client, user string, number int) (status int, text string) {
	body := fmt.Sprintf(`{"specversion":"1.0","id":"%s-%d","source":"/b","type":"bot.message.user","data":{"bot":"shop","channel":"web","chat":"c-%[1]s","user":"u-%[1]s"}}`, user, number)
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, e.url, strings.NewReader(body))
	if err != nil {
		return 0, err.Error()
	}
	req.Header.Set("Authorization", "Bearer "+e.token)
	return proctest.Do(client, req)
}

// enableReceivers upgrades the installation to run the given number of receivers.
func (i *installation) enableReceivers(replicas int) (to endpoint) {
	i.t.Helper()
	i.upgrade(fmt.Sprintf("receiver.enabled=true,receiver.existingSecret=bot-exporter-receiver,receiver.replicas=%d", replicas))
	token, err := base64.StdEncoding.DecodeString(i.kubectl(i.t, "get", "secret/bot-exporter-receiver", "--namespace=bots", "--output=jsonpath={.data.prometheus}"))
	require.NoError(i.t, err)
	return endpoint{"http://" + i.kubectl(i.t, "get", "service/bot-exporter-receiver", "--namespace=bots", "--output=jsonpath={.spec.clusterIP}") + ":4318/", string(token)}
}

// createSecrets creates the Secrets as the chart's README describes.
func (i *installation) createSecrets() {
	i.t.Helper()
	i.paste("echo secret > password\n" + block(i.t, chartPage, "secret generic nats-exporter"))
	i.paste(block(i.t, chartPage, "secret generic bot-exporter-receiver"))
}

// upgrade runs "helm upgrade" with the given --set values.
func (i *installation) upgrade(values string) {
	i.t.Helper()
	i.paste("helm upgrade bot-exporter deploy/helm/bot-exporter --namespace bots --wait --reuse-values --set " + values)
}

// During rollouts and node drains, every request must get either a success or a retryable 503. Only
// killing a pod may drop a connection. Each event must be counted once.
func TestClusterReceiverRollout(t *testing.T) {
	const rollouts, least = 5, 10000
	i := newInstallation(t)
	i.paste(block(t, chartPage, "helm install"))
	i.createSecrets()
	to := i.enableReceivers(2)
	var sent, again atomic.Int64
	var last, killing atomic.Bool
	var silent sync.Map // unexpected responses, keyed by event ID
	var sending sync.WaitGroup
	for sender := range 8 {
		user, client := strconv.Itoa(sender), &http.Client{Transport: &http.Transport{DisableKeepAlives: sender%2 == 0}}
		sending.Go(func() {
			for e := 0; (!last.Load() || sent.Load() < least) && t.Context().Err() == nil; {
				switch status, text := to.post(t.Context(), client, user, e); status {
				case http.StatusAccepted:
					sent.Add(1)
					e++
				case http.StatusServiceUnavailable:
					again.Add(1)
				default:
					if killing.Load() && status == 0 {
						again.Add(1)
						continue
					}
					silent.Store(fmt.Sprintf("%s-%d", user, e), fmt.Sprintf("%d %s", status, text))
				}
			}
		})
	}
	for range rollouts {
		i.kubectl(t, "rollout", "restart", "deployment/bot-exporter-receiver", "--namespace=bots")
		i.kubectl(t, "rollout", "status", "deployment/bot-exporter-receiver", "--namespace=bots")
	}
	drain := proctest.Start(t, exec.Command("kubectl", "drain", "node", "--pod-selector=app.kubernetes.io/name=bot-exporter-receiver", "--delete-emptydir-data"))
	proctest.Until(t, "the node is drained", func() bool {
		i.kubectl(t, "uncordon", "node") // the replacement pod needs the cluster's only node
		return !drain.Running()
	}, drain.String)
	i.kubectl(t, "uncordon", "node")
	i.kubectl(t, "rollout", "status", "deployment/bot-exporter-receiver", "--namespace=bots")
	killing.Store(true)
	pods := strings.Fields(i.kubectl(t, "get", "pods", "--namespace=bots", "--selector=app.kubernetes.io/name=bot-exporter-receiver", "--output=name"))
	i.kubectl(t, "delete", pods[0], "--namespace=bots", "--force")
	i.kubectl(t, "rollout", "status", "deployment/bot-exporter-receiver", "--namespace=bots")
	proctest.Until(t, "the old receiver pods have terminated", func() bool {
		return len(strings.Fields(i.kubectl(t, "get", "pods", "--namespace=bots", "--selector=app.kubernetes.io/name=bot-exporter-receiver", "--output=name"))) == 2
	}, nil)
	last.Store(true)
	sending.Wait()
	t.Logf("%d events, %d retries", sent.Load(), again.Load())
	silent.Range(func(event, why any) bool { return assert.Fail(t, "expected status 202 or 503", "%s: %s", event, why) })
	i.sent += int(sent.Load())
	i.waitForCount(1)
}
