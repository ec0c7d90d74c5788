package ab

import "github.com/raftmark/raftmark/loadgen/connpool"

// Block holds the measurements from one set of three newly started clusters. It is the unit of statistical analysis.
type Block struct {
	// Seconds is the block's duration, including the start of its clusters.
	Seconds float64 `json:"seconds"`
	// Serial is the phase with a single write-only client, in which each operation is one commit.
	Serial Phase `json:"serial"`
	// Concurrent is the phase in which Options.Clients clients run the full workload.
	Concurrent Phase `json:"concurrent"`
	// Open is the open-loop phase. Its only round runs on all clusters at once, and its totals also have the metrics that
	// cover the whole block. It is empty in results of earlier releases.
	Open Phase `json:"open,omitzero"`
	// Rate is the offered rate of Open, in operations per second and cluster.
	Rate float64 `json:"rate,omitempty"`
	// PausedSeconds is how long the host was paused or its disk stalled during the block.
	PausedSeconds float64 `json:"paused_seconds,omitempty"`
}

func (b *Block) phases() []*Phase { return []*Phase{&b.Serial, &b.Concurrent, &b.Open} }

// Phase holds the measurements of all three clusters under one load.
type Phase struct {
	Rounds []Round      `json:"rounds"`
	Totals [arms]Totals `json:"totals"`

	measured [arms][]operation // until [Block.reduce]
}

// Round holds one [Turn] per cluster.
type Round struct {
	Order [arms]Arm  `json:"order"`
	Turns [arms]Turn `json:"turns"`
}

// Turn is the result of a short run against one cluster.
type Turn struct {
	OK      int     `json:"ok"`
	Failed  int     `json:"failed,omitempty"`
	Seconds float64 `json:"seconds"`
	// P50Us is the median latency. The latency of a failed operation is taken to be its timeout.
	P50Us float64 `json:"p50_us"`
	// Connections is absent in results of earlier releases.
	Connections connpool.Usage `json:"connections,omitzero"`
}

// throughput returns operations per second. It counts at least 0.5 operations, so that the logarithm is finite.
func (t Turn) throughput() float64 { return max(0.5, float64(t.OK)) / t.Seconds }

// Totals are the measurements of one cluster that cover a whole phase.
type Totals struct {
	// Values are keyed by metric name. Counts are per successful operation.
	Values map[string]float64 `json:"values"`
	Stages []Stage            `json:"stages,omitempty"`
	// Whole is set if Values omits pauses of the host. It has the affected metrics with those pauses.
	Whole map[string]float64 `json:"whole,omitempty"`
	// MaintenanceSeconds has the duration of each maintenance task.
	MaintenanceSeconds []float64 `json:"maintenance_seconds,omitempty"`
}

// seconds returns the total duration of a cluster's turns.
func (p *Phase) seconds(arm Arm) (total float64) {
	for _, r := range p.Rounds {
		total += r.Turns[arm].Seconds
	}
	return total
}

// operations returns the number of a cluster's successful and failed operations.
func (p *Phase) operations(arm Arm) (ok, failed int) {
	for _, r := range p.Rounds {
		ok += r.Turns[arm].OK
		failed += r.Turns[arm].Failed
	}
	return ok, failed
}
