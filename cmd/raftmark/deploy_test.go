package main

import (
	"os"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/raftmark/raftmark/internal/exit"
)

// podArguments returns the container arguments of a manifest in deploy/kubernetes, expanded for node 2.
func podArguments(t *testing.T, file string) []string {
	t.Helper()
	text, err := os.ReadFile("../../deploy/kubernetes/" + file)
	if err != nil {
		t.Fatal(err)
	}

	var manifest struct {
		Spec struct {
			Template struct {
				Spec struct{ Containers []struct{ Args []string } }
			}
		}
	}
	if err := yaml.Unmarshal(text, &manifest); err != nil {
		t.Fatalf("%s: %v", file, err)
	}

	containers := manifest.Spec.Template.Spec.Containers
	if len(containers) != 1 || len(containers[0].Args) == 0 {
		t.Fatalf("%s: no container with arguments", file)
	}

	args := containers[0].Args
	for i := range args {
		args[i] = strings.ReplaceAll(args[i], "$(ID)", "2")
	}
	return args
}

// The test appends one invalid flag to the command of each Kubernetes manifest. That flag must be the only error.
func TestManifestsUseValidFlags(t *testing.T) {
	for _, c := range []struct{ file, invalidFlag, want string }{
		{"serve/node.yaml", "--heartbeat=1s", "heartbeat: 1s, want less than election_min 150ms"},
		{"load/job.yaml", "--keys=0", "--keys = 0: want above 0"},
	} {
		args := append(podArguments(t, c.file), c.invalidFlag)
		code, _, stderr := runInProcess(t.Context(), args...)
		if code != int(exit.UsageError) || !strings.Contains(stderr, c.want) || strings.Count(stderr, "want") != 1 {
			t.Errorf("%s: got exit code %d and error %q, want a usage error with only the message %q", c.file, code, stderr,
				c.want)
		}
	}
}
