package result

import "time"

// Manifest is the content of manifest.json. It records how a result was produced, in enough detail to reproduce it.
type Manifest struct {
	// Published is set in the copy that publish wrote into a site, and never in an original.
	Published bool   `json:"published,omitempty"`
	Schema    string `json:"schema"` // "raftmark.manifest/1"
	// CSV is the version of the CSV files. Older results have 0, which means 1.
	CSV         int               `json:"csv_version"`
	Name        string            `json:"name"` // the name of the scenario
	Started     time.Time         `json:"started"`
	Finished    time.Time         `json:"finished"`
	Interrupted bool              `json:"interrupted"`
	Command     []string          `json:"command"` // without the output directory; secrets are redacted
	Seed        uint64            `json:"seed"`
	Version     string            `json:"version"` // the raftmark version
	Commit      string            `json:"commit"`
	Dirty       bool              `json:"dirty"`  // the build had uncommitted changes
	Labels      map[string]string `json:"labels"` // from --label
	Environment Environment       `json:"environment"`
	// Values is the version of the fillers random and text. It is absent up to 0.6.0, whose values repeated each other.
	Values int `json:"values_version,omitempty"`
	// Links is the version of the link emulation. It is absent up to 0.6.0, whose jitter and reordering biased delays.
	Links int `json:"links_version,omitempty"`
	// SuspectAfterMs is how long a reply may be overdue before the client looks for another leader. It is absent up to
	// 0.6.0, which used 100 for raftmark's own nodes, 250 with a system file, and 1,000 for other targets.
	SuspectAfterMs int64 `json:"suspect_after_ms,omitempty"`
	// Durability is the durability class of each arm.
	Durability map[string]Durability `json:"durability"`
	// Storage is the storage verdict from calibration.json.
	Storage string `json:"storage"`
	// FaultPorts is set if the nodes of any arm were started with --enable-faults.
	FaultPorts bool `json:"fault_ports"`
	// Hosts lists the hosts of the nodes and of the load generator, if the placement is remote.
	Hosts []Host `json:"hosts,omitempty"`
	// Programs has the SHA-256 of each executable that the scenario key program names.
	Programs map[string]string `json:"programs,omitempty"`
	// Builds has the build that each of the Programs reported. Version, Commit and Dirty then describe only the benchmark.
	Builds map[string]Build `json:"builds,omitempty"`
	// Service lists the servers, if the placement is service.
	Service []Server `json:"service,omitempty"`
	// Endpoint is the address in front of the servers that received the load, if any.
	Endpoint string `json:"endpoint,omitempty"`
	// Systems has one entry per arm, if the systems under test were defined by system files.
	Systems []System `json:"systems,omitempty"`
}

// ValuesVersion is the current Manifest.Values. It changes with the compressibility of a filler.
const ValuesVersion = 2

// LinksVersion is the current Manifest.Links. It changes with the delay that jitter or reordering gives a packet.
const LinksVersion = 2

// provisional reports whether the benchmark was still running when it wrote m.
func (m *Manifest) provisional() bool { return m.Interrupted && m.Finished.IsZero() }

// Build identifies the sources of a raftmark executable.
type Build struct {
	Version string `json:"version"`
	Commit  string `json:"commit"` // empty if unknown
	Dirty   bool   `json:"dirty"`  // the build had uncommitted changes
}

// Server is one server of a cluster that the benchmark did not start.
type Server struct {
	Node    uint64 `json:"node"`
	Address string `json:"address"`
	// Program is the name and version that the server reported, such as "redis 7.2.4".
	Program string `json:"program,omitempty"`
}

// Host is one machine of a multi-host benchmark.
type Host struct {
	Name        string      `json:"name"` // as given to --hosts
	Node        uint64      `json:"node"` // the node ID; 0 for the load generator
	Environment Environment `json:"environment"`
	Network     HostNetwork `json:"network"`
	// Machine identifies the running kernel, so hosts that share a kernel have the same value. It is empty if unknown.
	Machine string `json:"machine,omitempty"`
	// Program is the hash of the executable that ran on the host, in hexadecimal.
	Program string `json:"program"`
	// ClockBoundUs is the maximum error of the host's timestamps relative to the load generator's clock.
	ClockBoundUs float64 `json:"clock_bound_us"`
	// RoundTripUs is the round-trip time of one byte over TCP between the load generator and this host.
	RoundTripUs Quantiles `json:"round_trip_us"`
	FsyncUs     Quantiles `json:"fsync_us"` // as in Calibration
	Storage     Storage   `json:"storage"`  // as in Calibration
	// RoundTripsUs has the median round trip to each host of the manifest. It is absent in results of 0.5.0.
	RoundTripsUs []float64 `json:"round_trips_us,omitempty"`
	// JitterUs is the maximum by which the median of this host's probes to another exceeded their minimum.
	JitterUs float64 `json:"jitter_us,omitempty"`
	// FromLoadBitsPerS and ToLoadBitsPerS are the bandwidths of one TCP connection with the load generator's host.
	FromLoadBitsPerS float64 `json:"from_load_bits_per_s,omitempty"`
	ToLoadBitsPerS   float64 `json:"to_load_bits_per_s,omitempty"`
	// Usage is absent if the host was not observed during a measurement.
	Usage *HostUsage `json:"usage,omitempty"`
	// Notes holds warnings about the host, for display. They are also among the findings.
	Notes []string `json:"notes,omitempty"`
}

// HostUsage is the mean use of a host's resources during the measurements.
type HostUsage struct {
	// CPUPercent is the share of the host's CPUs that its node or the load generator used. OthersPercent is that of the
	// processes outside the benchmark.
	CPUPercent    float64 `json:"cpu_percent"`
	OthersPercent float64 `json:"others_percent"`
	// ReceivedBitsPerS and SentBitsPerS count all traffic of the network interface that the benchmark uses.
	ReceivedBitsPerS float64 `json:"received_bits_per_s"`
	SentBitsPerS     float64 `json:"sent_bits_per_s"`
}

// HostNetwork holds the network settings of a host. A setting that the system does not report is empty or 0.
type HostNetwork struct {
	Congestion    string `json:"congestion"` // TCP congestion control
	ReceiveBuffer int64  `json:"receive_buffer_max"`
	SendBuffer    int64  `json:"send_buffer_max"`
	MTU           int    `json:"mtu"`
}

// Environment describes the machine and the software that produced a result.
type Environment struct {
	OS          string `json:"os"`
	Kernel      string `json:"kernel"`
	Arch        string `json:"arch"`
	CPUModel    string `json:"cpu_model"`
	CPUs        int    `json:"cpus"`
	GOMAXPROCS  int    `json:"gomaxprocs"`
	MemoryBytes uint64 `json:"memory_bytes"`
	// CPUQuota is the cgroup CPU limit, in CPUs. It equals CPUs if there is no limit, and is 0 in older results.
	CPUQuota float64 `json:"cpu_quota"`
	// ThrottledPercent is the percentage of quota periods in which the quota was exhausted.
	ThrottledPercent float64 `json:"throttled_percent"`
	// MemoryLimitBytes is the cgroup memory limit. It is 0 if there is none, and in older results.
	MemoryLimitBytes uint64  `json:"memory_limit_bytes"`
	Filesystem       string  `json:"filesystem"` // file system of the data directory
	GoVersion        string  `json:"go_version"`
	TimerSlackUs     int64   `json:"timer_slack_us"` // the nodes' timer slack; 0 is the OS default
	Virtual          string  `json:"virtualization"`
	StealPercent     float64 `json:"steal_percent"` // CPU steal time during the benchmark
	Placement        string  `json:"placement"`     // where the nodes ran, such as process
	// Niceness is the nice value of the load generator and of the local nodes. It is absent if the nodes ran elsewhere,
	// and in older results, whose node processes had the generator's value plus 10.
	Niceness *int `json:"niceness,omitempty"`
	// Cgo is enabled or disabled, as in the build of raftmark. It is empty in older results.
	Cgo string `json:"cgo,omitempty"`
	// SMT is on if a core runs several of the CPUs (simultaneous multithreading), or else off. It is empty if unknown.
	SMT string `json:"smt,omitempty"`
	// Governor lists the frequency governors of the CPUs, such as powersave. It is empty if the host reports none.
	Governor string `json:"governor,omitempty"`
}

// Timestamps in the record files are microseconds on the arm's clock, which is derived from the host's monotonic clock.
