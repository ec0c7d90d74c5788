package run

import (
	"context"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/bench/internal/audit"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// BeginPreload starts the phase in which g writes the keys. After end, the cluster counts as ready, so that a node that
// led only during the preload is not a leader of the measurement.
func (r *Run) BeginPreload(ctx context.Context, g *loadgen.Generator) (end func()) {
	r.Begin(observe.PhasePreload)
	endProgress := r.Progress.Preload(g.Counters)
	return func() {
		endProgress()
		r.markReady(ctx)
	}
}

// awaitPreload waits until the generator has written all keys, or has exited. It returns false in the latter case.
func (r *Run) awaitPreload(ctx context.Context, ended chan error) (loaded bool, err error) {
	if !scenario.Preloads(r.Scenario) {
		return true, nil
	}

	defer r.BeginPreload(ctx, r.generator)()
	for !loaded && err == nil && len(ended) == 0 {
		err = await.Pause(ctx, await.Every)
		from, _ := r.window.Window() // the generator sets its window after the preload
		loaded = from > 0 && from < loadgen.Forever
	}
	return loaded, err
}

// maintain runs the scenario's maintenance tasks periodically. stop waits for those in progress, and records them all.
func (r *Run) maintain(ctx context.Context) (stop func()) {
	tasks, _ := product.ParseTasks(r.Scenario.Load.Maintenance)
	attempts := product.RunTasks(ctx, tasks, r.Clock.Now, r.Cluster.Maintain)
	return func() {
		reported := map[string]bool{}
		for _, a := range attempts() {
			note := fmt.Sprintf("%s took %v", a.Task, (a.To - a.From).Round(time.Millisecond))
			if a.Err != nil {
				note += " and failed"
			}
			r.AddAction(observe.Action{At: a.From, Kind: result.EventMaintenance, Note: note})
			if a.Err == nil || reported[a.Task] || ctx.Err() != nil {
				continue
			}
			reported[a.Task] = true
			values := finding.Values{"task": a.Task, finding.Detail: a.Err}
			if faults := audit.Injected(r.observed.Actions); len(faults) > 0 && faults[0].At < a.To {
				values[finding.AfterFault] = true
			}
			r.Report(finding.MaintenanceFailed, values)
		}
	}
}

// measureUsage records the memory and the disk space of each node, if the nodes run on this host.
func (r *Run) measureUsage() {
	for _, u := range r.Cluster.Usage() {
		r.observed.usage = append(r.observed.usage,
			result.NodeUsage{Run: r.Number, Node: u.ID, PeakMemoryBytes: u.PeakMemoryBytes, DiskBytes: u.DiskBytes})
	}
}

// peakUsage returns the maxima over the nodes in one run, or in all runs if run is 0.
func peakUsage(all []result.NodeUsage, run int) (memory, disk float64) {
	for _, u := range all {
		if run == 0 || u.Run == run {
			memory = max(memory, u.PeakMemoryBytes)
			disk = max(disk, u.DiskBytes)
		}
	}
	return memory, disk
}
