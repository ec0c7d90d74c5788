package result

// System describes an arm's system under test, as defined by a system file (a YAML description of a server).
type System struct {
	Arm     string `json:"arm"`
	Name    string `json:"name"`
	Title   string `json:"title"`
	Version string `json:"version,omitempty"` // version of the program that the benchmark started
	File    string `json:"file"`              // the copy of the system file in the result directory
	// HostVersions has the version on each remote host, in the order of Manifest.Hosts. If they differ, Version lists
	// all of them.
	HostVersions []string `json:"host_versions,omitempty"`
	// Vars has the effective value of each variable of the file.
	Vars map[string]string `json:"vars,omitempty"`
	// Promise is the durability guarantee that the system file states for an acknowledged write. It is empty for servers
	// that were already running.
	Promise string `json:"promise,omitempty"`
	// Features, Tuning and FlushBytes come from the file's key "disclose": what the system offers or lacks, what helps
	// it in a benchmark, and how much data it buffers before it flushes its state.
	Features   string   `json:"features,omitempty"`
	Tuning     []string `json:"tuning,omitempty"`
	FlushBytes int64    `json:"flush_bytes,omitempty"`
	EntryBytes int      `json:"entry_bytes,omitempty"` // what an entry takes in that buffer in addition to its value
	// Routing names the nodes that received the load: leader, follower, all, any (whichever node served first),
	// endpoint, or pinned (every node, without failover, in a safety search).
	// It is empty if the result does not record it.
	Routing string `json:"routing,omitempty"`
	// LeaderUnknown is set if faults targeted the nodes in turn instead of the leader.
	LeaderUnknown bool `json:"leader_unknown,omitempty"`
	FUSE          bool `json:"fuse,omitempty"` // the data directories were on FUSE disks
	Lab           bool `json:"lab,omitempty"`  // the nodes ran in the emulated network
	// Driver names the client driver. Its latency and maximum rate were measured against a no-op server.
	Driver        string  `json:"driver"`
	DriverP50Us   float64 `json:"driver_p50_us"`
	DriverP99Us   float64 `json:"driver_p99_us"`
	DriverMaxPerS float64 `json:"driver_max_per_s"`
	DriverCovers  string  `json:"driver_covers"` // what the driver measurements include
}

// SystemFile returns the name of a system file's copy in the result directory.
func SystemFile(system string) string { return "system-" + system + ".yaml" }

// WriteSystemFile stores a system file, with its secrets redacted.
func (w *Writer) WriteSystemFile(system string, text []byte) error {
	return w.writeYAML(SystemFile(system), text)
}
