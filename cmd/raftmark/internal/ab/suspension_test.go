package ab

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"sync"
	"testing"

	"github.com/raftmark/raftmark/internal/need"
)

// suspendingCluster stops this process for a moment while the first block is measured.
type suspendingCluster struct {
	Cluster
	suspend func() error
}

func (c suspendingCluster) Counts(context.Context) (map[string]float64, error) {
	return nil, c.suspend()
}

// The test is not parallel, because it stops the whole process.
func TestSuspendedBlockIsDiscarded(t *testing.T) {
	need.FullSuite(t)
	script := fmt.Sprintf("kill -STOP %[1]d; sleep 0.5; kill -CONT %[1]d", os.Getpid())
	suspend := sync.OnceValue(exec.CommandContext(t.Context(), "sh", "-c", script).Run)

	base := &fakeBuild{fsyncsPerWrite: 1}
	candidate := &fakeBuild{fsyncsPerWrite: 1}
	o := shortRunOptions(t, base.start, func(ctx context.Context, dir string) (Cluster, error) {
		c, err := candidate.start(ctx, dir)
		if candidate.clustersStarted.Load() == 1 {
			c = suspendingCluster{Cluster: c, suspend: suspend}
		}
		return c, err
	})
	result, err := Run(t.Context(), o)

	if started := int(candidate.clustersStarted.Load()); err != nil || len(result.Blocks) != started-1 {
		t.Errorf("got %d blocks of %d and error %v, want all but the first", len(result.Blocks), started, err)
	}
}
