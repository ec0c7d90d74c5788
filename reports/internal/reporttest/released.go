package reporttest

import (
	"github.com/raftmark/raftmark/bench/analysis/overview"
)

// RenamedArms returns the names of the same arms in the overviews of dd7037bf and 46b49023, by part.
func RenamedArms() map[string][][2]string {
	return map[string][][2]string{
		overview.Standard: {
			{"transport=tcp", "disconnect_hints=false,transport=tcp"},
			{"transport=quic", "disconnect_hints=false,transport=quic"},
		},
		overview.Batching: {
			{"batching=off,pipelining=off,rtt=10ms", "batching=off,pipelining=off"},
			{"batching=off,pipelining=on,rtt=10ms", "batching=off,pipelining=on"},
			{"batching=on,pipelining=off,rtt=10ms", "batching=on,pipelining=off"},
			{"batching=on,pipelining=on,rtt=10ms", "batching=on,pipelining=on"},
		},
		overview.Throughput: {{"transport=tcp", "transport=tcp"}},
	}
}
