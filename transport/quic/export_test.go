package quic

import (
	"net"
	"os"
	"syscall"

	"github.com/raftmark/raftmark/raft"
)

// Remedy returns the advice that the warning about the congestion window to a connected peer would give.
func (t *Transport) Remedy(peer raft.NodeID) string { return t.remedy(t.remotes()[peer]) }

// SimulateCrash closes the UDP socket without notifying the peers, as a crash of the process would.
func (t *Transport) SimulateCrash() error { return t.socket.Close() }

// RejectGSO makes batches fail as on a network device without checksum offload. Call it before Start.
func (t *Transport) RejectGSO() { t.quic.Conn = socketWithoutGSO{t.socket} }

type socketWithoutGSO struct{ *socket }

func (s socketWithoutGSO) WriteMsgUDP(b, oob []byte, to *net.UDPAddr) (n, oobn int, err error) {
	if segmentSize(oob) > 0 {
		if err := os.NewSyscallError("sendmsg", syscall.EIO); !s.tolerates(b, err) {
			return 0, 0, err
		}
	}
	return s.socket.WriteMsgUDP(b, oob, to)
}
