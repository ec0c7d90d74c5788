package launch

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/raftmark/raftmark/internal/need"
)

func TestPreflightRefusesWhatTheHostWouldNotMeasure(t *testing.T) {
	dir := need.Tmpfs(t)
	slow := filepath.Join(dir, "slow.yaml")
	if err := os.WriteFile(slow, []byte("name: slow\nsync_delay: 5ms\nallow_volatile: true\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("TMPDIR", slow) // it is not a directory, so no FUSE disk can be mounted there

	for _, c := range []struct {
		scenario, system string
		axes             []string
		refused          bool
	}{
		{DefaultScenario, "", nil, true},
		{DefaultScenario, "raftmark", nil, true},
		{DefaultScenario, "raftmark", []string{"allow_volatile=true"}, false},
		{slow, "", nil, false},
		{slow, "raftmark", nil, true},
	} {
		p, err := NewPlan(c.scenario, c.system, c.axes)
		if err != nil {
			t.Fatal(err)
		}
		if err := p.Preflight(t.Context(), dir); (err != nil) != c.refused {
			t.Errorf("%+v: got error %v", c, err)
		}
	}
}
