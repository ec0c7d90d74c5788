package script

import (
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
)

func TestScriptRunsWhileOtherProcessesStart(t *testing.T) {
	var spawner sync.WaitGroup
	t.Cleanup(spawner.Wait)
	spawner.Go(func() {
		for t.Context().Err() == nil {
			_ = exec.CommandContext(t.Context(), "true").Run()
		}
	})
	path := filepath.Join(t.TempDir(), "script")
	for range 200 {
		Write(t, path, "echo ran")
		if out, err := exec.Command(path).Output(); err != nil || string(out) != "ran\n" {
			t.Fatalf("got output %q and error %v, want %q", out, err, "ran\n")
		}
	}
}
