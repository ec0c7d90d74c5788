package result

// NodeUsage is the resource usage of one node at the end of a steady phase. It is measured only if the benchmark starts
// the nodes on its own host. A value that was not measured is 0. With the axis program, memory omits mapped files.
type NodeUsage struct {
	Run             int     `json:"run"`
	Node            uint64  `json:"node"`
	PeakMemoryBytes float64 `json:"peak_memory_bytes"` // the peak resident set size since the node started
	DiskBytes       float64 `json:"disk_bytes"`        // the space allocated to the files in the node's directory
}
