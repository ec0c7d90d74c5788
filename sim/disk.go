package sim

import "time"

// disk is the state of a server's simulated disk.
type disk struct {
	syncing int           // writes covered by the sync in progress; 0 if idle
	stalled time.Duration // no sync completes before this time
	failing bool          // the next sync fails
}

// startSync starts a sync of all pending writes, unless one is in progress.
func (w *world) startSync(n *node) {
	d := &n.disk
	if d.syncing > 0 || len(n.Disk.Writes) == 0 {
		return
	}
	d.syncing = len(n.Disk.Writes)

	if w.crashAt(n) {
		return
	}

	p := &w.plan.disk
	took := p.syncMin + expDuration(w.diskRand, p.syncMean)
	if w.diskRand.Float64() < p.slow && !w.healed {
		took *= 50
	}
	if w.healed {
		took = p.syncMin
	}
	w.later(n, max(took, d.stalled-w.now), event{kind: eventSynced})
}

// synced completes a sync: its writes become durable, and the messages that waited for them are sent.
func (w *world) synced(n *node) {
	if n.disk.failing {
		w.syncFailed(n)
		return
	}

	count := n.disk.syncing
	n.disk.syncing = 0
	for range count {
		recovering := n.Disk.Recovering()
		done, ok := w.Persist(&n.Node)
		if !ok {
			return
		}
		if recovering && !n.Disk.Recovering() {
			w.cov.Recoveries++
		}
		if done.ID == 0 {
			continue
		}
		w.cov.Syncs++
		n.Core.Synced(done.ID)
	}

	if w.crashAt(n) {
		return
	}

	w.turn(n)
	w.startSync(n)
	w.startApply(n) // a restore may have been waiting for the log reset
}

// syncFailed handles a failed sync. The server stops at once without a retry (fail-stop), and the writes may or may not
// be durable.
func (w *world) syncFailed(n *node) {
	w.cov.DiskErrors++
	w.Tracef("%d  disk fails", n.ID)
	w.crash(n, w.diskRand.IntN(n.disk.syncing+1), false)
	w.restartLater(n)
}
