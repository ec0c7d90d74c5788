package tidy

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func repositoryFile(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// TestWorkflowRunsEveryCIStep checks that the GitHub workflow takes its jobs from the script .ci/run, and that
// the jobs cover every step of that script.
func TestWorkflowRunsEveryCIStep(t *testing.T) {
	workflow := repositoryFile(t, ".github/workflows/ci.yml")
	for _, want := range []string{
		"jobs=$(.ci/run --jobs)\n",
		"steps: ${{ fromJSON(needs.plan.outputs.jobs) }}\n",
		"run: .ci/run ${{ matrix.steps }}\n",
	} {
		if !strings.Contains(workflow, want) {
			t.Errorf("ci.yml does not derive its jobs from .ci/run: want %q", want)
		}
	}

	out, err := exec.CommandContext(t.Context(), "bash", filepath.Join(root, ".ci", "run"), "--jobs").Output()
	if err != nil {
		t.Fatal(err)
	}

	var jobs, definedSteps []string
	if err := json.Unmarshal(out, &jobs); err != nil {
		t.Fatalf("%s: %v", out, err)
	}

	stepPattern := regexp.MustCompile(`(?m)^step_(\w+)\(\)`)
	for _, step := range stepPattern.FindAllStringSubmatch(repositoryFile(t, ".ci/run"), -1) {
		definedSteps = append(definedSteps, step[1])
	}

	jobSteps := slices.Compact(slices.Sorted(strings.FieldsSeq(strings.Join(jobs, " "))))
	slices.Sort(definedSteps)
	if len(definedSteps) == 0 || !slices.Equal(jobSteps, definedSteps) {
		t.Errorf("the workflow's jobs run the steps %v, want all steps that .ci/run defines: %v", jobSteps, definedSteps)
	}
}

// TestWorkflowsInstallTheLatestPatchOfGo checks that no workflow uses setup-go's go-version-file option. That option
// installs exactly the version in go.mod, but goreleaser needs a later patch release.
func TestWorkflowsInstallTheLatestPatchOfGo(t *testing.T) {
	minorVersion := regexp.MustCompile(`(?m)^go (\d+\.\d+)`).FindStringSubmatch(repositoryFile(t, "go.mod"))[1]
	latestPatchPattern := regexp.MustCompile(`go-version: "` + regexp.QuoteMeta(minorVersion) + `"\s+check-latest: true`)
	for _, name := range []string{"ci.yml", "release.yml", "scheduled.yml"} {
		workflow := repositoryFile(t, ".github/workflows/"+name)
		got := len(latestPatchPattern.FindAllString(workflow, -1))
		want := strings.Count(workflow, "actions/setup-go@")
		if got != want || want == 0 {
			t.Errorf("%s: only %d of %d setup-go steps install the latest patch release of Go %s", name, got, want, minorVersion)
		}
	}
}
