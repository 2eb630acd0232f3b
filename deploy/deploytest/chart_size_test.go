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
	maxAnnotations = 256 << 10 // of an object, together
	maxObject      = 1 << 20   // of a ConfigMap or Secret; etcd takes 1.5 MiB of anything
)

// Client-side apply keeps an object in an annotation of it, as JSON. What does not fit there says that it goes server-side,
// and all of it fits into the cluster.
func TestObjectsFit(t *testing.T) {
	all := manifests(t, render(t, read(t, "testdata/everything.yaml")))
	all = append(all, manifests(t, succeeds(t, ".", proctest.Tool(t, "KUSTOMIZE"), filepath.Join(deploy, "kubernetes")))...)
	for _, m := range all {
		last, err := json.Marshal(m)
		require.NoError(t, err)
		name := at(m, "metadata", "name")
		assert.Less(t, len(last), maxObject, name)
		if len(last) > maxAnnotations-4096 { // other tools have annotations, too
			assert.Equal(t, "ServerSideApply=true", at(m, "metadata", "annotations", "argocd.argoproj.io/sync-options"), "%s has %d bytes", name, len(last))
		}
	}
}
