package result

// OpenPoint is the result of an open loop at one rate, after a closed loop. Each latency is a response time, and the
// median over the runs. Runs that did not sustain the rate rank as the slowest. A latency is 0 if it is unknown.
type OpenPoint struct {
	OfferedPerS  float64  `json:"offered_per_s"`
	AchievedPerS float64  `json:"achieved_per_s"`
	P50Us        float64  `json:"p50_us"`
	P99Us        float64  `json:"p99_us"`
	P999Us       *float64 `json:"p999_us"` // null if the sample is too small
	N            int      `json:"n"`       // the sample size
	NotOK        int64    `json:"not_ok"`  // failed, unknown or shed
	// Runs counts the runs that offered the rate. It is 0 in older results.
	Runs int `json:"runs,omitempty"`
	// Held counts the runs in which the system kept up. In one process, the generator must also have been on time.
	Held int `json:"held,omitempty"`
	// Disturbed is set if a host was busy, or the load's own host or link was saturated. The latencies are upper bounds.
	Disturbed bool `json:"disturbed,omitempty"`
	// Inflated is the lowest percentile that send lag inflated, such as "p99". In one process, it is set only if the run
	// has no other flaw.
	Inflated string `json:"inflated,omitempty"`
	// Why is a human-readable explanation for the first run that Held does not count.
	Why string `json:"why,omitempty"`
	// TailMax is the maximum ratio of P999Us to P99Us, or 0 for no limit.
	TailMax float64 `json:"tail_max,omitempty"`
	// Work is the background work during the measurement and its warm-up. It is null if the system does not report it.
	Work *OpenWork `json:"work,omitempty"`
}

// OpenWork counts the background work of all nodes.
type OpenWork struct {
	LogFlushes     int64 `json:"log_flushes"`     // memtable flushes in log storage
	LogMerges      int64 `json:"log_merges"`      // LSM compactions in log storage, including moves
	StateFlushes   int64 `json:"state_flushes"`   // memtable flushes in the state machines
	StateMerges    int64 `json:"state_merges"`    // LSM compactions in the state machines
	LogCompactions int64 `json:"log_compactions"` // truncations of the Raft log
	SnapshotsSent  int64 `json:"snapshots_sent"`  // snapshots sent to lagging followers
}

// Tail returns the ratio of the p99.9 to the p99, or nil if the sample is too small.
func (p OpenPoint) Tail() *float64 {
	if p.P999Us == nil || p.P99Us <= 0 {
		return nil
	}
	tail := *p.P999Us / p.P99Us
	return &tail
}

// Cliff reports whether Tail exceeds TailMax.
func (p OpenPoint) Cliff() bool {
	tail := p.Tail()
	return p.TailMax > 0 && tail != nil && *tail > p.TailMax
}

// Valid reports whether most runs sustained the rate. If not, the latencies mainly reflect a growing queue.
func (p OpenPoint) Valid() bool { return 2*p.Held > p.Runs || p.Runs == 0 }
