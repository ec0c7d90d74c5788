package tidy

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// runAction runs the step of action.yml in a job that has its own Go settings. goScript replaces the go command.
func runAction(t *testing.T, goScript string) (output string, ok bool) {
	t.Helper()
	s := newSandbox(t)
	s.script("go", goScript)
	s.script("raftmark", `echo "ab: $GOTOOLCHAIN,$GOWORK,$GOARCH,$GOFLAGS"`)

	action, err := filepath.Abs(root)
	if err != nil {
		t.Fatal(err)
	}

	env := strings.Fields("GOTOOLCHAIN=local GOWORK=/job/go.work GOARCH=386 GOFLAGS=-mod=vendor GITHUB_OUTPUT=output " +
		"AB_BASE=old AB_NEW=new AB_BUDGET=1m AB_SCENARIO=ab AB_SYSTEM= AB_BUILD= AB_IGNORE= AB_MAX_REGRESSION=")
	env = append(env, "PATH="+s.dir+":"+os.Getenv("PATH"), "RUNNER_TEMP="+s.dir, "GITHUB_ACTION_PATH="+action)
	return s.run("env", append(env, "bash", filepath.Join(action, ".github", "ab.sh"))...)
}

func TestActionAppliesTheJobsGoSettingsOnlyToTheBuildsUnderTest(t *testing.T) {
	got, ok := runAction(t, `
		if [ "$1" = env ]; then exec printenv "$2"; fi
		echo "build: $GOTOOLCHAIN,$GOWORK,$GOARCH,$GOFLAGS"
		while [ "${1:?}" != -o ]; do shift; done
		cp raftmark "$2"`)

	const want = "build: auto,off,,-trimpath -buildvcs=false\nab: local,/job/go.work,386,-mod=vendor\n"
	if !ok || got != want {
		t.Errorf("got %q (success: %v), want %q", got, ok, want)
	}
}

func TestActionNamesTheMinimumGoVersion(t *testing.T) {
	got, ok := runAction(t, "echo") // Go 1.20 prints an empty line for a variable that it does not know
	if want := "needs Go 1.21 or later"; ok || !strings.Contains(got, want) {
		t.Errorf("got %q (success: %v), want a failure with %q", got, ok, want)
	}
}
