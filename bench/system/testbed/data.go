package testbed

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/system/failover"
	"github.com/raftmark/raftmark/bench/system/nodehost"
	"github.com/raftmark/raftmark/internal/await"
)

// A modification time advances in ticks of the kernel, or in seconds on some file systems. A write is therefore
// repeated, after pauses that grow from probePauseMin to probePauseMax.
const probePauseMin, probePauseMax = 5 * time.Millisecond, 2 * time.Second

// VolatileError reports that the nodes' acknowledged writes do not reach a disk.
type VolatileError struct {
	Verdict  string // as in [result.Storage]; it names no path
	evidence string
}

// Error implements error.
func (e *VolatileError) Error() string {
	return e.evidence + ": keep the data in {{dir}}, or accept volatile storage with -L allow_volatile=true"
}

// CheckData returns a [VolatileError] if a node keeps its data on volatile storage outside of its directory, or if a
// system that is declared durable acknowledges writes without modifying a file on a disk. The caller has called write
// successfully, which is [failover.Target.WaitReady].
func (c *Cluster) CheckData(ctx context.Context, write func(context.Context) error) error {
	first, err := c.findData(ctx)
	if err != nil {
		return err
	}
	if err := volatileFile(first, false); err != nil {
		return err
	}

	// A mapped file is shared memory if the writes reach a disk too.
	mapped := volatileFile(first, true)
	if mapped == nil && !c.opts.Product.Durable {
		return nil
	}

	unmodified := func(before, after nodehost.Data) bool { return after.Modified == before.Modified && !after.Opaque }
	for pause := probePauseMin; pause <= probePauseMax; pause *= 2 {
		if err := await.Pause(ctx, pause); err != nil {
			return err
		}
		if err := write(ctx); err != nil {
			return err
		}
		if now, err := c.findData(ctx); err != nil || !slices.EqualFunc(first, now, unmodified) {
			return err
		}
	}

	if mapped != nil {
		return mapped
	}
	return &VolatileError{
		Verdict: result.StorageUnstable + ": no file on a disk was modified",
		evidence: fmt.Sprintf("system %s is declared durable, but it acknowledged writes and wrote nothing to its "+
			"directories or to an open file on a disk", c.opts.Product.Name),
	}
}

// findData returns where each node writes.
func (c *Cluster) findData(ctx context.Context) ([]nodehost.Data, error) {
	all := make([]nodehost.Data, len(c.nodes))
	err := c.each(func(n *member) (err error) {
		if all[n.at.ID-1], err = nodehost.FindData(ctx, n.at.On, n.pids(), n.at.Dir, failover.ProbeValue); err != nil {
			return fmt.Errorf("find the data of node %d: %w", n.at.ID, err)
		}
		return nil
	})
	return all, err
}

// volatileFile returns a [VolatileError] for the first volatile data file that is mapped, or that is not.
func volatileFile(nodes []nodehost.Data, mapped bool) error {
	for i, data := range nodes {
		for _, file := range data.Volatile {
			if file.Mapped == mapped {
				return &VolatileError{
					Verdict: file.Verdict,
					evidence: fmt.Sprintf("node %d keeps its data in %s, which has %s, so no write would be durable",
						i+1, file.Path, file.Verdict),
				}
			}
		}
	}
	return nil
}
