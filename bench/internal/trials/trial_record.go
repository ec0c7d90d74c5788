package trials

import (
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/internal/observe"
)

// trialRecord is the raw record of a trial. Timestamps use the host's clock, until Record moves them to the run's.
type trialRecord struct {
	kind     string
	number   int    // 1-based, per arm and fault kind
	node     uint64 // the target node; the leader if the fault affects all nodes; 0 for none
	term     uint64 // the term before the fault
	wait     time.Duration
	draws    []float64     // see electionDraws; nil if the nodes keep their own
	from     time.Duration // start of the settle phase
	command  time.Duration
	inject   time.Duration
	heal     time.Duration
	caughtUp time.Duration // when polling showed that all nodes had caught up
	recover  time.Duration // when polling showed that clients were served again
	end      time.Duration
	injected bool
	note     string // describes the fault's random choices
	silent   bool   // the nodes report no events
	inTurn   bool   // targets are chosen round-robin because the leader is unknown
	seen     int    // leader changes observed by polling; set only if silent is true
	gaveUp   bool   // no new leader answered within trial.recover

	sparedLeader bool             // see fault.Injection
	newLeader    uint64           // the node that took over during the fault, or 0
	watchFrom    time.Duration    // the start of the observation window
	baseline     observe.Baseline // against which the recovery was judged; zero for that of the steady phase
	waited       time.Duration    // the host's clock minus the run's
}

// omitWait moves the timestamps to the run's clock, which omits the time that the run has waited for its turns.
func (t *trialRecord) omitWait(waited time.Duration) {
	t.waited = waited
	for _, at := range []*time.Duration{
		&t.from, &t.command, &t.inject, &t.watchFrom, &t.heal, &t.caughtUp, &t.recover, &t.end,
	} {
		if *at > 0 {
			*at -= waited
		}
	}
}

func (t *trialRecord) traits() faultkind.Traits {
	return faultkind.TraitsOf(t.kind).OfTrial(t.sparedLeader)
}
