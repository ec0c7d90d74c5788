package agent

import (
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/host/child"
	"github.com/raftmark/raftmark/bench/host/hostinfo"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/need"
)

// startPod connects to an agent in a fake pod, and returns the client and the pod's directory. Deleting the pod sends
// the given signal to its processes.
func startPod(t *testing.T, signal string) (*Client, string) {
	t.Helper()
	executable, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	podsDir := t.TempDir()
	clients, err := ReachAll(t.Context(), []Host{{Name: "pod/a", Address: "127.0.0.1"}}, Options{
		Program: executable,
		Kubectl: fmt.Sprintf("env SIGNAL=%s sh testdata/kubectl.sh %s %s", signal, podsDir, executable),
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(clients[0].Close)
	return clients[0], filepath.Join(podsDir, "a")
}

// After a pod is deleted, its replacement runs a new agent and still has the data that the previous agent stored.
func TestClientReconnectsToReplacementPod(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	// SIGTERM gives the agent time to delete its data, which it must not do.
	for _, signal := range []string{"KILL", "TERM"} {
		t.Run(signal, func(t *testing.T) { testPodReplacement(t, signal) })
	}
}

func testPodReplacement(t *testing.T, signal string) {
	c, _ := startPod(t, signal)
	if err := c.ExpectReturn(t.Context()); err != nil {
		t.Fatal(err)
	}

	name := path.Join(c.Hello().Dir, "data")
	if err := c.Write(name, []byte("stored")); err != nil {
		t.Fatal(err)
	}

	failure := result.NewFinding(finding.GeneratorLate, 0, nil)
	c.before = busy{1000 * time.Hour, hostinfo.Changes{StealPercent: 40, Events: []result.Finding{failure}}}
	unresponsiveProcess := startProcess(t, c, roleUnresponsive)
	startTime := c.clock.Now()
	requestedAt, completedAt, err := c.Delete(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if requestedAt < startTime || completedAt < requestedAt || completedAt > c.clock.Now() {
		t.Errorf("got deletion request at %v and completion at %v, want them in that order and after the start at %v",
			requestedAt, completedAt, startTime)
	}

	<-unresponsiveProcess.Done()
	// The pod's processes exit asynchronously. An exited process has no command line, even before it is reaped.
	if exited, err := await.Until(t.Context(), time.Minute, func() bool {
		cmdline, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", unresponsiveProcess.Pid()))
		return len(cmdline) == 0
	}); !exited {
		t.Errorf("a process of the deleted pod is still running: %v", err)
	}
	if _, err := c.Read(name); !errors.Is(err, product.ErrHostLost) || !c.Deleted() {
		t.Errorf("reading from the deleted pod: got %v, want %v", err, product.ErrHostLost)
	}

	h := c.host
	h.Dir = c.Hello().Dir
	discardedClient, err := startAgent(t.Context(), h, c.options,
		nil) // a discarded connection must not delete the data either
	if err != nil {
		t.Fatal(err)
	}

	discardedClient.Close()
	newClient, err := c.Return(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer newClient.Close()

	if got, err := newClient.Read(name); err != nil || string(got) != "stored" || newClient.Deleted() {
		t.Errorf("reading from the replacement pod: got %q and error %v, want the stored data", got, err)
	}
	facts, err := newClient.Facts()
	if err != nil || len(facts.Findings) != 2 {
		t.Fatalf("got the findings %v and error %v, want the two of the deleted pod", facts.Findings, err)
	}
	stealNote := "warning: CPU steal time was 40.0% (host " + newClient.Name() + ")"
	if h := facts.Host; h.Environment.StealPercent < 39 || h.Notes[0] != stealNote {
		t.Errorf("got CPU steal %v percent and notes %q, want those of the deleted pod", h.Environment.StealPercent, h.Notes)
	}
	f := facts.Findings[1]
	if !failure.Severity.Fails() || f.Code != failure.Code || f.Severity != result.SeverityWarning {
		t.Errorf("got %+v, want %+v as a warning", f, failure)
	}

	startProcess(t, newClient, roleNode)
	newClient.Close()
	if _, err := os.Stat(c.Hello().Dir); !os.IsNotExist(err) {
		t.Errorf("stat of the session directory after Close: got %v, want it removed", err)
	}
}

// ExpectReturn rejects a pod that Kubernetes would not replace after deletion, or whose data would be lost.
func TestPodWithoutReplacementIsRejected(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	c, pod := startPod(t, "KILL")
	const statefulSetOwner = `"metadata": {"ownerReferences": [{"kind": "StatefulSet"}]}`

	for _, r := range []struct{ json, want string }{
		{`{"metadata": {"ownerReferences": [{"kind": "ReplicaSet"}]}}`, "does not belong to a StatefulSet"},
		{`{` + statefulSetOwner + `}`, "deleted with the pod"},
		{`{` + statefulSetOwner + `, "spec": {"volumes": [{"name": "data", "emptyDir": {}}], ` +
			`"containers": [{"volumeMounts": [` +
			`{"name": "data", "mountPath": "` + pod + `"}]}]}}`, "put it on a persistent volume"},
		{`{garbled`, "get the pod"},
	} {
		if err := os.WriteFile(filepath.Join(pod, "json"), []byte(r.json), 0o600); err != nil {
			t.Fatal(err)
		}
		err := c.ExpectReturn(t.Context())
		if err == nil || !strings.HasPrefix(err.Error(), "host pod/a: ") || !strings.Contains(err.Error(), r.want) {
			t.Errorf("pod manifest %s: got error %v, want an error that contains %s", r.json, err, r.want)
		}
	}

	if err := c.ExpectReturn(t.Context()); err == nil {
		t.Fatal("ExpectReturn accepted a pod that would not be replaced")
	}
	c.options.Kubectl = "sh -c echo>&2;false"
	if _, _, err := c.Delete(t.Context()); err == nil || !strings.Contains(err.Error(), "host pod/a: delete the pod: ") {
		t.Errorf("Delete with a failing kubectl: got %v, want an error that names the pod", err)
	}
	if _, err := c.Start(child.Spec{Args: []string{roleNode}, Log: path.Join(c.Hello().Dir, "log")}); err != nil {
		t.Errorf("starting a process after the failed deletion: %v", err)
	}
}
