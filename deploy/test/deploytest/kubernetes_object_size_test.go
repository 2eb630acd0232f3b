package deploytest

import (
	"encoding/json"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

const (
	maxAnnotations = 256 << 10 // total size of an object's annotations
	maxRules       = 512 << 10 // size of a PrometheusRule that the Prometheus Operator accepts
	maxObject      = 1 << 20   // size of a ConfigMap or Secret; etcd allows 1.5 MiB for other objects
)

// Client-side apply stores a JSON copy of each object in an annotation. Objects that are too large
// for that must request server-side apply, and every object must fit into etcd.
func TestObjectsFitKubernetesSizeLimits(t *testing.T) {
	all := manifests(t, render(t, read(t, "testdata/everything.yaml")))
	all = append(all, manifests(t, succeeds(t, ".", proctest.Tool(t, "KUSTOMIZE"), filepath.Join(deploy, "kubernetes")))...)
	for _, m := range all {
		last, err := json.Marshal(m)
		require.NoError(t, err)
		name := at(m, "metadata", "name")
		assert.Less(t, len(last), maxObject, name)
		if at(m, "kind") == "PrometheusRule" {
			assert.Less(t, len(last), maxRules, name)
		}
		if len(last) > maxAnnotations-4096 { // leave space for the annotations of other tools
			assert.Equal(t, "ServerSideApply=true", at(m, "metadata", "annotations", "argocd.argoproj.io/sync-options"), "%s has %d bytes", name, len(last))
		}
	}
}

// The rules can be installed with "helm template | kubectl apply".
func TestChartRulesFitClientSideApply(t *testing.T) {
	all := manifests(t, render(t, "{prometheusRule: {enabled: true, optionalRecordingRules: true}, serviceMonitor: {enabled: true}}"))
	for _, m := range all {
		last, err := json.Marshal(m)
		require.NoError(t, err)
		assert.Less(t, len(last), maxAnnotations-4096, at(m, "metadata", "name"))
	}
}
