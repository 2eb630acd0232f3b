package deploytest

import (
	"bytes"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// maintenancePod returns the shipped maintenance pod.
func maintenancePod(t *testing.T) manifest {
	t.Helper()
	return ofKind(t, manifests(t, read(t, deploy+"/kubernetes/maintenance-pod.yaml")), "Pod")
}

// maintenanceArguments returns the arguments of the maintenance pod's bot-exporter container.
func maintenanceArguments(t *testing.T) []string {
	t.Helper()
	first := list(at(maintenancePod(t), "spec", "containers"))[0]
	return arguments(t, first.(manifest))
}

func TestMaintenancePodNeedsNoMorePrivilegesThanTheChart(t *testing.T) {
	conform(t, read(t, deploy+"/kubernetes/maintenance-pod.yaml"))
	pod := maintenancePod(t)
	set := ofKind(t, manifests(t, proctest.Run(t, helm(t, chart, ""))), "StatefulSet")
	allowed := at(set, "spec", "template", "spec")
	assert.Equal(t, at(allowed, "securityContext"), at(pod, "spec", "securityContext"))
	exporter := list(at(allowed, "containers"))[0]
	for _, c := range list(at(pod, "spec", "containers")) {
		assert.Equal(t, at(exporter, "securityContext"), at(c, "securityContext"), at(c, "name"))
	}
}

// The pod's first container must keep running for as long as its standard input is open.
func TestMaintenancePodWaitsForInput(t *testing.T) {
	command := "bot-exporter " + strings.Join(maintenanceArguments(t), " ")
	out := pasted(t, "sleep 2 | timeout 1 "+command+"; echo status $?\n", pathWithProgram(t))
	assert.Contains(t, out, "status 124", "the command must still be running when the timeout ends it")
}

// A backup from a running container is restored onto another volume, with the container of the
// maintenance pod and the command from the manifests' README.
func TestContainerBackup(t *testing.T) {
	const from, claim = "data-bot-exporter-1", "data-bot-exporter-0"
	b := newBroker(t)
	for _, name := range []string{from, claim} {
		podman(t, "volume", "create", name)
		t.Cleanup(func() { podman(t, "volume", "rm", "--force", name) })
	}
	up := func(volume string) *servedContainer {
		return serve(t, exporterImage, []string{"--volume=" + volume + ":/data"}, b.flag(), "--nats.create-stream", "--checkpoint.interval=100ms")
	}
	running := up(from)
	b.publish(t, 500)
	running.waitForCount(t, 500)
	var backup []byte
	running.Until("a checkpoint has everything", func() bool {
		var err error
		backup, err = exec.Command(proctest.Tool(t, "PODMAN"), "exec", running.container.name, "/usr/bin/bot-exporter", "checkpoint", "backup").Output()
		return err == nil && bytes.Contains(backup, []byte("-00000000000000000500.snap"))
	})

	other := up(claim) // this exporter generates its own pseudonymization key
	other.waitForCount(t, 500)
	require.Equal(t, 0, other.Stop(syscall.SIGTERM))
	// Use "podman run", because "podman kube play" cannot keep standard input open.
	const pod = "bot-exporter-maintenance"
	podman(t, slices.Concat([]string{"run", "--detach", "--interactive", "--name=" + pod, "--network=none", "--read-only", "--cap-drop=all",
		"--security-opt=no-new-privileges", "--volume=" + claim + ":/data", exporterImage}, maintenanceArguments(t))...)
	t.Cleanup(func() { podman(t, "rm", "--force", "--ignore", "--time=0", pod) })
	_, command, _ := strings.Cut(block(t, manifestsPage, "checkpoint restore"), " -- ")
	command, _, _ = strings.Cut(command, " < ")
	restore := exec.Command(proctest.Tool(t, "PODMAN"), append([]string{"exec", "--interactive", pod}, strings.Fields(command)...)...)
	restore.Stdin = bytes.NewReader(backup)
	assert.Regexp(t, `^/data/checkpoints/checkpoint-\d+-0*500\.snap\n$`, proctest.Run(t, restore))

	other = up(claim)
	other.waitForCount(t, 500)
	keyID := func(s *servedContainer) string {
		_, page := s.Get("/-/digests")
		return regexp.MustCompile(`"key_id": *"\w+"`).FindString(page)
	}
	assert.NotEmpty(t, keyID(running))
	assert.Equal(t, keyID(running), keyID(other), "the users are the same")
}
