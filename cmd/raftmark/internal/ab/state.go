package ab

import (
	"context"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/loadgen"
)

// preload writes every key of the workload once, if the workload asks for it.
func (r *runner) preload(ctx context.Context, c Cluster) error {
	if !r.Workload.Preload {
		return nil
	}
	o := r.serialLoad().Options
	o.Workload.Preload = true
	o.Duration = time.Nanosecond
	o.Seed = r.Seed
	generator, err := loadgen.New(o, c.Target(), loadgen.Tee())
	if err != nil {
		return err
	}
	return generator.Run(ctx)
}

// maintain runs the maintenance tasks on a cluster. stop waits for them, and adds them and the disk use to the totals.
func (r *runner) maintain(ctx context.Context, c Cluster) (stop func(*Totals) error) {
	attempts := product.RunTasks(ctx, r.Maintenance, r.clock.Now, func(ctx context.Context, task string) error {
		return c.(Maintainer).Maintain(ctx, task)
	})
	return func(t *Totals) error {
		for _, a := range attempts() {
			if a.Err != nil {
				return fmt.Errorf("maintenance task %s: %w", a.Task, a.Err)
			}
			t.MaintenanceSeconds = append(t.MaintenanceSeconds, (a.To - a.From).Seconds())
		}
		t.Values[metric.DiskUse] = c.DiskBytes() / (1 << 20)
		return nil
	}
}
