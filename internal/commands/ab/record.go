package ab

// Block is the record of three fresh clusters. It is the statistical unit.
type Block struct {
	// Seconds is the block's duration, including the start of its clusters.
	Seconds float64 `json:"seconds"`
	// Serial has one client that only writes, so that each operation is one commit.
	Serial Phase `json:"serial"`
	// Concurrent has Options.Clients clients and the whole workload.
	Concurrent Phase `json:"concurrent"`
}

// Phase is the record of one load.
type Phase struct {
	Rounds []Round      `json:"rounds"`
	Totals [arms]Totals `json:"totals"`
}

// Round has one turn of each arm.
type Round struct {
	Order [arms]Arm  `json:"order"`
	Turns [arms]Turn `json:"turns"`
}

// Turn is a short closed loop on one cluster.
type Turn struct {
	OK      int     `json:"ok"`
	Failed  int     `json:"failed,omitempty"`
	Seconds float64 `json:"seconds"`
	// P50Us is the median service time. A failed operation counts as its timeout.
	P50Us float64 `json:"p50_us"`
}

// throughput counts half an operation if there was none, so that its logarithm is finite.
func (t Turn) throughput() float64 { return max(0.5, float64(t.OK)) / t.Seconds }

// Totals are the measurements of one arm that cover a whole phase.
type Totals struct {
	// Values are keyed by metric name. Counts are per successful operation.
	Values map[string]float64 `json:"values"`
	Stages []Stage            `json:"stages,omitempty"`
}

// operations returns the number of an arm's successful and failed operations.
func (p *Phase) operations(arm Arm) (ok, failed int) {
	for _, r := range p.Rounds {
		ok, failed = ok+r.Turns[arm].OK, failed+r.Turns[arm].Failed
	}
	return ok, failed
}
