package connpool

import "fmt"

// Usage describes how operations shared the connections to a server. It is zero if the client does not tell.
type Usage struct {
	// Max is the maximum number of connections to one server that had requests in flight at the same time.
	Max int `json:"max"`
	// DepthMean and DepthMax summarize the requests in flight on the connection of an operation, when it was sent.
	// They include that operation, so 1 means no pipelining.
	DepthMean float64 `json:"pipeline_depth_mean"`
	DepthMax  int     `json:"pipeline_depth_max"`
	// N is the number of operations.
	N int64 `json:"n"`
}

// Record includes one operation.
func (u *Usage) Record(conns, depth int) {
	u.Add(Usage{Max: conns, DepthMean: float64(depth), DepthMax: depth, N: 1})
}

// Add includes the operations of other.
func (u *Usage) Add(other Usage) {
	if other.DepthMax == 0 {
		return
	}
	u.Max = max(u.Max, other.Max)
	u.DepthMax = max(u.DepthMax, other.DepthMax)
	u.N += other.N
	u.DepthMean += (other.DepthMean - u.DepthMean) * float64(other.N) / float64(u.N)
}

// String returns a text such as "up to 4 connections, mean pipeline depth 15.8 (maximum 16)".
func (u Usage) String() string {
	conns := fmt.Sprintf("up to %d connections", u.Max)
	if u.Max == 1 {
		conns = "1 connection"
	}
	if u.DepthMax <= 1 {
		return conns + ", not pipelined"
	}
	return fmt.Sprintf("%s, mean pipeline depth %.1f (maximum %d)", conns, u.DepthMean, u.DepthMax)
}
