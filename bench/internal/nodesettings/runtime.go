package nodesettings

import (
	"math"
	"os"
	"runtime"
	"runtime/metrics"

	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/transport/quic"
)

// Runtime describes this process, if it has no node to report it. The transport may be nil.
func Runtime(transport server.PeerTransport) *server.RuntimeStatus {
	gc := []metrics.Sample{{Name: "/gc/gogc:percent"}, {Name: "/gc/gomemlimit:bytes"}}
	metrics.Read(gc)
	s := &server.RuntimeStatus{
		GoVersion: runtime.Version(), CPUs: runtime.NumCPU(), GODEBUG: os.Getenv("GODEBUG"),
		GOMAXPROCS: runtime.GOMAXPROCS(0), GOMAXPROCSMax: runtime.GOMAXPROCS(0),
		GOGC: int(int64(gc[0].Value.Uint64())), GOMEMLIMIT: int64(gc[1].Value.Uint64()),
	}
	if s.GOMEMLIMIT == math.MaxInt64 {
		s.GOMEMLIMIT = -1
	}
	if t, ok := transport.(interface{ Status() (quic.Status, error) }); ok {
		if q, err := t.Status(); err == nil { // it fails without an open QUIC socket
			s.UDP = &server.UDPStatus{WantedBytes: q.Socket.WantedBytes, GSO: q.Socket.GSO, GRO: q.Socket.GRO}
			s.UDP.ReceiveBufferBytes, s.UDP.SendBufferBytes = q.Socket.Granted()
		}
	}
	return s
}

// Offloads describes the offloads that a UDP socket uses.
func Offloads(udp *server.UDPStatus) string {
	return "GSO " + onOff(udp.GSO) + ", GRO " + onOff(udp.GRO)
}
