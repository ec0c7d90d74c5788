package result

// NodeSettings holds the values that some nodes of an arm reported at the start of a run.
type NodeSettings struct {
	Nodes []uint64 `json:"nodes"` // the nodes that reported these values in any run
	// Config has the effective settings, by their keys in a node's configuration file. It omits most zeros.
	Config map[string]string `json:"config"`
	// Runtime has Go's runtime variables, such as GOMAXPROCS, and the UDP socket's buffers and offloads. An absent value
	// was not reported.
	Runtime map[string]string `json:"runtime,omitempty"`
}
