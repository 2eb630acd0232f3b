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

// endpoint is where a cluster takes events over HTTP.
type endpoint struct{ url, token string }

// post sends an event of a user.
func (e endpoint) post(ctx context.Context, client *http.Client, user string, number int) (status int, text string) {
	body := fmt.Sprintf(`{"specversion":"1.0","id":"%s-%d","source":"/b","type":"bot.message.user","data":{"bot":"shop","channel":"web","chat":"c-%[1]s","user":"u-%[1]s"}}`, user, number)
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, e.url, strings.NewReader(body))
	if err != nil {
		return 0, err.Error()
	}
	req.Header.Set("Authorization", "Bearer "+e.token)
	return proctest.Do(client, req)
}

// receives adds receivers to an installation.
func (i *installation) receives(replicas int) (to endpoint) {
	i.t.Helper()
	i.upgrade(fmt.Sprintf("receiver.enabled=true,receiver.existingSecret=bot-exporter-receiver,receiver.replicas=%d", replicas))
	token, err := base64.StdEncoding.DecodeString(i.kubectl(i.t, "get", "secret/bot-exporter-receiver", "--namespace=bots", "--output=jsonpath={.data.prometheus}"))
	require.NoError(i.t, err)
	return endpoint{"http://" + i.kubectl(i.t, "get", "service/bot-exporter-receiver", "--namespace=bots", "--output=jsonpath={.spec.clusterIP}") + ":4318/", string(token)}
}

// secrets makes those of the chart's page.
func (i *installation) secrets() {
	i.t.Helper()
	i.paste("echo secret > password\n" + block(i.t, chartPage, "secret generic bot-exporter-receiver"))
}

// upgrade changes values of the chart.
func (i *installation) upgrade(values string) {
	i.t.Helper()
	i.paste("helm upgrade bot-exporter deploy/helm/bot-exporter --namespace bots --wait --reuse-values --set " + values)
}

// While receivers are replaced and their node is drained, those who send hear of it at most by being told to send again. Only where one is
// killed may an answer be missing. Each event counts once.
func TestClusterReceiverRollout(t *testing.T) {
	const rollouts, least = 5, 10000
	i := newInstallation(t)
	i.paste(block(t, chartPage, "helm install"))
	i.secrets()
	to := i.receives(2)
	var sent, again atomic.Int64
	var last, killing atomic.Bool
	var silent sync.Map // events, and why there was no answer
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
		i.kubectl(t, "uncordon", "node") // it is the only one: the next pod has no other place
		return !drain.Running()
	}, drain.String)
	i.kubectl(t, "uncordon", "node")
	i.kubectl(t, "rollout", "status", "deployment/bot-exporter-receiver", "--namespace=bots")
	killing.Store(true)
	pods := strings.Fields(i.kubectl(t, "get", "pods", "--namespace=bots", "--selector=app.kubernetes.io/name=bot-exporter-receiver", "--output=name"))
	i.kubectl(t, "delete", pods[0], "--namespace=bots", "--force")
	i.kubectl(t, "rollout", "status", "deployment/bot-exporter-receiver", "--namespace=bots")
	proctest.Until(t, "the last receivers have ended", func() bool {
		return len(strings.Fields(i.kubectl(t, "get", "pods", "--namespace=bots", "--selector=app.kubernetes.io/name=bot-exporter-receiver", "--output=name"))) == 2
	}, nil)
	last.Store(true)
	sending.Wait()
	t.Logf("%d events, %d of them sent again", sent.Load(), again.Load())
	silent.Range(func(event, why any) bool { return assert.Fail(t, "no answer", "%s: %s", event, why) })
	i.sent += int(sent.Load())
	i.counts(1)
}
