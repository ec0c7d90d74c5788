package observe

import "time"

// Action records an operation that the benchmark performed on the cluster, such as killing a node.
type Action struct {
	At   time.Duration // on the clock of the operations with which it is stored
	Node uint64
	Kind string
	Note string
}
