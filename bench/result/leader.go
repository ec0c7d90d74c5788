package result

// RunLeader records where the leader was in one run: during the steady phase, or throughout a run that has none.
type RunLeader struct {
	Run int `json:"run"`
	// Nodes lists the leaders in order. It has several entries if leadership moved.
	Nodes []uint64 `json:"nodes"`
	// QuorumRTTUs is the round trip from the first leader to its nearest quorum, in the network lab or between hosts.
	QuorumRTTUs float64 `json:"quorum_rtt_us,omitempty"`
}
