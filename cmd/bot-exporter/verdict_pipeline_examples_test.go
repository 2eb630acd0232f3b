package main

import (
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"
)

// pipelineExample decodes the YAML block of the release guide that contains the given text.
func pipelineExample(t *testing.T, text string, into any) {
	t.Helper()
	page, err := os.ReadFile("../../deploy/docs/how-to/check-a-release.md")
	require.NoError(t, err)
	for _, block := range regexp.MustCompile("(?s)```yaml\n(.*?) *```").FindAllStringSubmatch(string(page), -1) {
		if strings.Contains(block[1], text) {
			require.NoError(t, yaml.Unmarshal([]byte(block[1]), into))
			return
		}
	}
	require.Failf(t, "missing example", "no YAML block contains %q", text)
}

// requireWaitsWithin checks that args are a valid command line that waits for a verdict, and that
// the command reaches its own deadline before the pipeline's time limit.
func requireWaitsWithin(t *testing.T, args []string, limit time.Duration) {
	t.Helper()
	app, _ := newApp()
	_, err := app.Parse(args)
	require.NoError(t, err)
	value := func(flag string) string { return app.GetCommand("verdict").GetFlag(flag).Model().Value.String() }
	require.Equal(t, "wait", value("too-few"))
	timeout, err := time.ParseDuration(value("wait-timeout"))
	require.NoError(t, err)
	require.Less(t, timeout, limit)
}

func TestGitHubActionsExampleWaitsForAVerdict(t *testing.T) {
	var jobs map[string]struct {
		Minutes int `yaml:"timeout-minutes"`
		Steps   []struct{ Run string }
	}
	pipelineExample(t, "runs-on:", &jobs)
	job := jobs["verdict"]
	require.Len(t, job.Steps, 1)
	_, args, _ := strings.Cut(job.Steps[0].Run, " IMAGE ")
	requireWaitsWithin(t, strings.Fields(args), time.Duration(job.Minutes)*time.Minute)
}

func TestArgoRolloutsExampleWaitsForAVerdictWithoutRetries(t *testing.T) {
	type job struct {
		BackoffLimit *int `yaml:"backoffLimit"`
		Seconds      int  `yaml:"activeDeadlineSeconds"`
		Template     struct {
			Spec struct{ Containers []struct{ Args []string } }
		}
	}
	var template struct {
		Spec struct {
			Metrics []struct {
				Provider struct{ Job struct{ Spec job } }
			}
		}
	}
	file, err := os.ReadFile("../../deploy/kubernetes/verdict.yaml")
	require.NoError(t, err)
	require.NoError(t, yaml.Unmarshal(file, &template))
	require.Len(t, template.Spec.Metrics, 1)
	spec := template.Spec.Metrics[0].Provider.Job.Spec
	require.Equal(t, new(0), spec.BackoffLimit)
	require.Len(t, spec.Template.Spec.Containers, 1)
	requireWaitsWithin(t, spec.Template.Spec.Containers[0].Args, time.Duration(spec.Seconds)*time.Second)
}
