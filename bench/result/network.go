package result

// Network holds the statistics of the network emulator for one run. The emulator carries the packets between nodes and
// clients in the network lab, a set of network namespaces.
type Network struct {
	Run int `json:"run"`
	// Wire names the network emulator. It is always "relay", a child process of the benchmark.
	Wire string `json:"wire"`
	// ConfiguredRTTUs is the configured round-trip time of the slowest link between nodes.
	ConfiguredRTTUs float64   `json:"configured_rtt_us"`
	RTTUs           Quantiles `json:"rtt_us"`             // round-trip time measured before the load
	Packets         int64     `json:"packets"`            // packets delivered
	Bytes           int64     `json:"bytes"`              // bytes delivered
	LostByChance    int64     `json:"lost_by_chance"`     // dropped by the configured random loss
	LostToQueue     int64     `json:"lost_to_full_queue"` // dropped by a link's full queue
	LostToCut       int64     `json:"lost_to_cut"`        // dropped by a partition
	LostByWire      int64     `json:"lost_by_wire"`       // dropped unintentionally by the emulator
	CalmS           float64   `json:"calm_s"`             // the length of the fault-free phase
	CalmElections   int       `json:"calm_elections"`     // spurious elections in that phase
	LateUs          Lateness  `json:"late_us"`            // the emulator's extra delay in the steady phase
	CPUSeconds      float64   `json:"cpu_s"`              // CPU time of the emulator
}

// Lateness summarizes a distribution of delays, in microseconds.
type Lateness struct {
	P50 float64 `json:"p50"`
	P99 float64 `json:"p99"`
	Max float64 `json:"max"`
}
