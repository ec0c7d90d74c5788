package check

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// fakeKubectl simulates a StatefulSet "db" with three pods and the target revision "new". It keeps its state in files
// in the current directory. An evicted pod is recreated immediately, with the state in the file "replacement". The
// script does not enforce the disruption budget.
const fakeKubectl = `#!/bin/sh
[ "$1 $2" = "--context test" ] || exit 9
shift 2
case $* in
"get statefulset db "*namespace*) echo orders ;;
"get statefulset db "*) echo 2,2,1,3,new ;;
"get poddisruptionbudget db "*) cat budget ;;
"get pod "*) cat "$3" ;;
"create --raw /api/v1/namespaces/orders/pods/"*"/eviction -f -")
	pod=$(basename "$(dirname "$3")")
	printf '%s ' "$pod" >>evicted
	cp replacement "$pod" ;;
*) exit 9 ;;
esac
`

func TestRolloutNeverStopsASecondPod(t *testing.T) {
	// A pod's state is its UID, revision, readiness and deletion timestamp.
	const (
		outdated, updated               = "uid,old,True,", "uid,new,True,"
		outdatedUnready, updatedUnready = "uid,old,False,", "uid,new,False,"
		terminating                     = "uid,old,True,2026-01-01T00:00:00Z"
		missing                         = ""
	)

	for name, c := range map[string]struct {
		pods                [3]string
		replacement, budget string
		evicted             string
		wantSuccess         bool
	}{
		"healthy":                  {[3]string{outdated, outdated, outdated}, updated, "1", "db-3 db-2 db-1 ", true},
		"rollout is resumed":       {[3]string{outdated, outdated, updated}, updated, "1", "db-2 db-1 ", true},
		"the update repairs a pod": {[3]string{outdatedUnready, outdated, outdated}, updated, "1", "db-1 db-3 db-2 ", true},
		"a pod stays down":         {[3]string{outdatedUnready, outdated, outdated}, updatedUnready, "1", "db-1 ", false},
		"a pod is missing":         {[3]string{missing, outdated, outdated}, updated, "1", "", false},
		"a pod is terminating":     {[3]string{terminating, outdated, outdated}, updated, "1", "", false},
		"two pods are down":        {[3]string{outdatedUnready, outdatedUnready, outdated}, updated, "1", "", false},
		"the update breaks a pod":  {[3]string{outdated, outdated, outdated}, updatedUnready, "1", "db-3 ", false},
		"no disruption budget":     {[3]string{outdated, outdated, outdated}, updated, "", "", false},
	} {
		dir := t.TempDir()
		for file, text := range map[string]string{
			"kubectl":     fakeKubectl,
			"db-1":        c.pods[0],
			"db-2":        c.pods[1],
			"db-3":        c.pods[2],
			"replacement": c.replacement,
			"budget":      c.budget,
			"evicted":     "",
		} {
			// Write the files before the parallel tests start: a script cannot be executed while a forked process has it open
			// for writing.
			if err := os.WriteFile(filepath.Join(dir, file), []byte(text), 0o700); err != nil {
				t.Fatal(err)
			}
		}

		t.Run(name, func(t *testing.T) {
			t.Parallel()
			script, err := filepath.Abs("../rollout")
			if err != nil {
				t.Fatal(err)
			}
			cmd := exec.CommandContext(t.Context(), script, "db", "--context", "test")
			cmd.Dir = dir
			cmd.Env = append(os.Environ(), "PATH="+dir+":"+os.Getenv("PATH"), "ROLLOUT_TIMEOUT=1")
			out, err := cmd.CombinedOutput()
			if (err == nil) != c.wantSuccess || (!c.wantSuccess && !strings.Contains(string(out), "rollout: ")) {
				t.Errorf("rollout: got error %v, want success = %v; output:\n%s", err, c.wantSuccess, out)
			}
			if evicted, err := os.ReadFile(filepath.Join(dir, "evicted")); err != nil || string(evicted) != c.evicted {
				t.Errorf("got evicted pods %q (read error: %v), want %q; output:\n%s", evicted, err, c.evicted, out)
			}
		})
	}
}
