package turns

import "time"

// keepAliveRun is how long a paused cluster runs when its pause reaches the limit. That is enough for its nodes to
// exchange keep-alives, and for a disk operation that has finished meanwhile to be noticed.
const keepAliveRun = 20 * time.Millisecond

// Pausable is a cluster whose processes can be stopped while it waits for its turn, so that it takes no CPU time from
// the cluster under load. Its methods are never called concurrently.
type Pausable interface {
	// Pause and Resume send SIGSTOP and SIGCONT to all nodes.
	Pause()
	Resume()
	// PauseMax returns how long the nodes can be paused before one of their wall-clock timeouts expires.
	PauseMax() time.Duration
}

// Waiting pauses the clusters that wait for their turn. It is not safe for concurrent use.
type Waiting struct {
	clusters []Pausable
	resume   []func() // nil for a cluster that runs
}

// NewWaiting returns a Waiting for clusters that are running. The caller must call [Waiting.ResumeAll]. Without
// clusters, its methods do nothing.
func NewWaiting(clusters []Pausable) *Waiting {
	return &Waiting{clusters: clusters, resume: make([]func(), len(clusters))}
}

// RunOnly pauses all other clusters, and then resumes the given one.
func (w *Waiting) RunOnly(cluster int) {
	if len(w.clusters) == 0 {
		return
	}

	for i, c := range w.clusters {
		if i != cluster && w.resume[i] == nil {
			w.resume[i] = keepPaused(c)
		}
	}
	w.run(cluster)
}

// ResumeAll lets all clusters run.
func (w *Waiting) ResumeAll() {
	for i := range w.clusters {
		w.run(i)
	}
}

// KeepAlive lets all clusters run briefly. After the next [Waiting.RunOnly], none of them needs to run again for as
// long as possible.
func (w *Waiting) KeepAlive() {
	w.ResumeAll()
	time.Sleep(keepAliveRun)
}

func (w *Waiting) run(cluster int) {
	if resume := w.resume[cluster]; resume != nil {
		w.resume[cluster] = nil
		resume()
	}
}

// keepPaused pauses a cluster until resume is called. A wait of any length is possible, because the cluster runs for
// keepAliveRun whenever its pause reaches the limit.
func keepPaused(c Pausable) (resume func()) {
	wanted := make(chan struct{})
	running := make(chan struct{})
	isWantedWithin := func(d time.Duration) bool {
		select {
		case <-wanted:
			return true
		case <-time.After(d):
			return false
		}
	}

	c.Pause()
	go func() {
		defer close(running)
		for {
			hasTurn := isWantedWithin(c.PauseMax())
			c.Resume()
			if hasTurn || isWantedWithin(keepAliveRun) {
				return
			}
			c.Pause()
		}
	}()

	return func() {
		close(wanted)
		<-running
	}
}
