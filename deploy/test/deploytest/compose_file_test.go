package deploytest

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

type service struct {
	Image       string
	User        string
	ReadOnly    bool     `yaml:"read_only"`
	CapDrop     []string `yaml:"cap_drop"`
	Security    []string `yaml:"security_opt"`
	Command     []string
	Ports       []string
	Volumes     []string
	Healthcheck struct {
		Test    []string
		Disable bool
	}
	Build       struct{ Context, Dockerfile string }
	Environment map[string]string
	DependsOn   map[string]struct{ Condition string } `yaml:"depends_on"`
	Grace       string                                `yaml:"stop_grace_period"`
	Memory      string                                `yaml:"mem_limit"`
	Restart     string
	Networks    []string
}

func compose(t *testing.T) (services map[string]service, volumes map[string]any) {
	t.Helper()
	var file struct {
		Services map[string]service
		Volumes  map[string]any
	}
	decode(t, filepath.Join(deploy, "compose.yaml"), &file)
	require.NotEmpty(t, file.Services)
	return file.Services, file.Volumes
}

func TestComposeServicesAreHardened(t *testing.T) {
	u := help(t)
	services, volumes := compose(t)
	for name, s := range services {
		t.Run(name, func(t *testing.T) {
			assert.True(t, s.ReadOnly, "read_only")
			assert.Equal(t, []string{"ALL"}, s.CapDrop)
			assert.Equal(t, []string{"no-new-privileges:true"}, s.Security)
			assert.NotContains(t, s.Image, "latest")
			assert.Contains(t, s.Image, ":")
			for _, port := range s.Ports {
				assert.True(t, strings.HasPrefix(port, "127.0.0.1:"), "%s must be published only on loopback", port)
			}
			for _, v := range s.Volumes {
				source, _, _ := strings.Cut(v, ":")
				if !strings.HasPrefix(source, ".") {
					assert.Contains(t, volumes, source)
					continue
				}
				_, err := os.Stat(filepath.Join(deploy, source))
				assert.NoError(t, err)
				assert.True(t, strings.HasSuffix(v, ":ro"), "%s must be mounted read-only", v)
			}
			if strings.HasPrefix(s.Image, "bot-exporter:") {
				u.accepts(t, s.Command)
			}
			if s.Build.Dockerfile != "" {
				_, err := os.Stat(filepath.Join(deploy, s.Build.Context, s.Build.Dockerfile))
				assert.NoError(t, err)
			}
			if name == "nats-volume" { // this service only changes a directory's owner and exits
				return
			}
			assert.NotRegexp(t, `^(|0.*|root.*)$`, s.User, "the service must not run as root")
			assert.True(t, s.Healthcheck.Disable || len(s.Healthcheck.Test) > 1, "no health check")
		})
	}
}

// The images must have the same versions as the tools with which their configuration files are
// tested.
func TestComposeImagesMatchTestedVersions(t *testing.T) {
	services, _ := compose(t)
	pinned := func(tool, module string) string {
		m := regexp.MustCompile(regexp.QuoteMeta(module) + ` v([0-9.]+)`).FindStringSubmatch(read(t, filepath.Join(root, tool)))
		require.NotNil(t, m, module)
		return m[1]
	}
	assert.Equal(t, "nats:"+pinned("go.mod", "nats-server/v2")+"-alpine", services["nats"].Image)
	assert.Equal(t, services["nats"].Image, services["nats-volume"].Image)
	assert.Equal(t, "prom/alertmanager:v"+pinned(".tools/alertmanager/go.mod", "prometheus/alertmanager"), services["alertmanager"].Image)
	// Module v0.317.0 is Prometheus 3.17.0.
	m := regexp.MustCompile(`^0\.(\d)(\d\d)\.(\d+)$`).FindStringSubmatch(pinned(".tools/prometheus/go.mod", "prometheus/prometheus"))
	require.NotNil(t, m)
	assert.Equal(t, "prom/prometheus:v"+m[1]+"."+strings.TrimPrefix(m[2], "0")+"."+m[3], services["prometheus"].Image)
}

func TestComposeFileIsValid(t *testing.T) {
	out := succeeds(t, deploy, proctest.Tool(t, "COMPOSE_SPEC"), "compose.yaml")
	assert.Contains(t, out, "name: bot-exporter")
}
