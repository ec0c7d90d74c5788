package server

import (
	"math"
	"os"
	"runtime"
	"runtime/metrics"
	"syscall"
	"time"
)

// RuntimeStatus holds the values that affect a node's performance, but come from its host and its environment.
type RuntimeStatus struct {
	GoVersion string `json:"go_version"`
	CPUs      int    `json:"cpus"` // those that the process may use
	// GOMAXPROCS is the usual value. A node that shares its CPUs raises it to GOMAXPROCSMax during background work.
	// Neither includes the Ps that a node adds for reads that wait for the disk, which use no CPU.
	GOMAXPROCS    int    `json:"gomaxprocs"`
	GOMAXPROCSMax int    `json:"gomaxprocs_max"`
	GOGC          int    `json:"gogc"`       // -1 if off
	GOMEMLIMIT    int64  `json:"gomemlimit"` // in bytes; -1 if off
	GODEBUG       string `json:"godebug"`
	// UDP describes the socket of the QUIC transport. It is nil with other transports.
	UDP *UDPStatus `json:"udp,omitempty"`
}

// UDPStatus holds what the kernel granted to a UDP socket.
type UDPStatus struct {
	ReceiveBufferBytes int  `json:"receive_buffer_bytes"`
	SendBufferBytes    int  `json:"send_buffer_bytes"`
	WantedBytes        int  `json:"wanted_bytes"` // the requested size of each buffer
	GSO                bool `json:"gso"`
	GRO                bool `json:"gro"`
}

func (n *Node) runtimeStatus() *RuntimeStatus {
	s := RuntimeOf(n.transport)
	s.GOMAXPROCS, s.GOMAXPROCSMax = n.config.procs.Range()
	return s
}

// RuntimeOf describes this process and its transport, such as one from [OpenTransport]. The transport may be nil.
func RuntimeOf(transport PeerTransport) *RuntimeStatus {
	gc := []metrics.Sample{{Name: "/gc/gogc:percent"}, {Name: "/gc/gomemlimit:bytes"}}
	metrics.Read(gc)
	s := &RuntimeStatus{
		GoVersion:     runtime.Version(),
		CPUs:          runtime.NumCPU(),
		GODEBUG:       os.Getenv("GODEBUG"),
		GOMAXPROCS:    runtime.GOMAXPROCS(0),
		GOMAXPROCSMax: runtime.GOMAXPROCS(0),
		GOGC:          int(int64(gc[0].Value.Uint64())),
		GOMEMLIMIT:    int64(gc[1].Value.Uint64()),
	}
	if s.GOMEMLIMIT == math.MaxInt64 {
		s.GOMEMLIMIT = -1
	}

	if standalone, ok := transport.(standaloneTransport); ok {
		transport = standalone.PeerTransport
	}
	if t, ok := transport.(udpTransport); ok {
		if q, err := t.Status(); err == nil { // it fails once the socket is closed
			s.UDP = &UDPStatus{WantedBytes: q.Socket.WantedBytes, GSO: q.Socket.GSO, GRO: q.Socket.GRO}
			s.UDP.ReceiveBufferBytes, s.UDP.SendBufferBytes = q.Socket.Granted()
		}
	}
	return s
}

// processCPU returns the user and system time of this process, or 0 if it is unknown.
func processCPU() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // usage stays zero
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
