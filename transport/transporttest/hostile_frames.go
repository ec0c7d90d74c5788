package transporttest

import (
	"encoding/binary"
	"fmt"
	"sync"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/internal/wire"
)

// frameBytesMax is the default of Options.FrameBytesMax.
const frameBytesMax = 16 << 20

// header returns a frame header that claims the given payload length.
func header(length uint32) []byte {
	h := wire.AppendFrame(nil, wire.KindMessages, nil)
	binary.LittleEndian.PutUint32(h[4:], length)
	return h
}

// attackLengths sends frames with invalid 32-bit lengths, both before and after admission.
func attackLengths(h *hostile) string {
	lengths := []uint32{0, frameBytesMax - wire.HeaderBytes + 1, 1 << 31, 1<<32 - 1}
	for i, length := range lengths {
		frame := header(length)
		if length == 0 {
			frame = wire.AppendFrame(nil, wire.KindMessages, nil) // valid except for the length
		}
		line := h.connectAdmitted(attackerID, uint64(i+1))
		if _, err := line.Write(frame); err != nil {
			h.Fatal(err)
		}
		if !line.Closed(waitTimeout) {
			h.Errorf("a frame of length %d did not close the connection", length)
		}
		h.refusedFor(transport.RefusedMalformed, uint64(i+1))
	}

	line := h.connect(attackerID)
	if accepted(line.Greet(header(1 << 31))) {
		h.Error("a frame of 2 GiB was accepted as a handshake")
	}

	h.refusedFor(transport.RefusedMalformed, uint64(len(lengths)+1))
	return fmt.Sprintf("%d closed, heap + %d KiB", len(lengths)+1, h.bounded(1<<20))
}

// bounded checks that the heap grew by at most the given number of bytes, and returns the growth in KiB.
func (h *hostile) bounded(bytes int64) int64 {
	h.Helper()
	growth := h.heapGrowth()
	if growth > bytes {
		h.Errorf("the heap grew by %d bytes, at most %d allowed", growth, bytes)
	}
	return growth >> 10
}

// timed waits until the connection is closed and returns the time since begin. It fails the test if that time exceeds
// the limit. Unless [HostileLong] is true, it allows ten times the limit, because the host may be busy. This is still
// no longer than the dead peer timeout (see [Patience]), so a connection that is closed only by that timeout fails the
// test.
func (h *hostile) timed(line Line, begin time.Time, limit time.Duration) time.Duration {
	h.Helper()
	if !line.Closed(waitTimeout) {
		h.Error("the connection was not closed")
	}
	if !HostileLong() {
		limit *= 10
	}
	took := time.Since(begin)
	if took > limit {
		h.Errorf("closed after %v, want at most %v", took, limit)
	}
	return took.Round(10 * time.Millisecond)
}

// attackEndless announces frames of the maximum length and sends only 1 KiB of each.
func attackEndless(h *hostile) string {
	lines := make([]Line, h.pick(4, 16))
	begin := time.Now()
	for i := range lines {
		lines[i] = h.connectAdmitted(attackerID+raft.NodeID(i), 1)
		if _, err := lines[i].Write(append(header(frameBytesMax-wire.HeaderBytes), make([]byte, 1<<10)...)); err != nil {
			h.Fatal(err)
		}
	}

	growth := h.heapGrowth()
	if growth > int64(len(lines))<<20 {
		h.Errorf("%d connections use %d bytes, want at most 1 MiB each", len(lines), growth)
	}

	// The connections are now silent, so the dead peer timeout may close them before the minimum rate check does.
	var last time.Duration
	for _, line := range lines {
		last = h.timed(line, begin, 3*time.Second)
	}
	return fmt.Sprintf("%d closed in %v, heap + %d KiB", len(lines), last, growth>>10)
}

// dribble writes one byte every 250 ms until a write fails.
func dribble(write func([]byte) error, data []byte) {
	for i := range data {
		if write(data[i:i+1]) != nil {
			return
		}
		time.Sleep(250 * time.Millisecond)
	}
}

func attackSlowHandshake(h *hostile) string {
	hello := frameOf(h.hello(attackerID, 1))
	begin := time.Now()
	line := h.connect(attackerID)
	var work sync.WaitGroup
	defer work.Wait()
	work.Go(func() { dribble(line.Utter, hello) })
	took := h.timed(line, begin, 2500*time.Millisecond)
	h.refusedFor(transport.RefusedTimeout, 1)
	return fmt.Sprintf("closed after %v", took)
}

// attackSlowFrame trickles a frame header on one connection, and a frame body on another.
func attackSlowFrame(h *hostile) string {
	var work sync.WaitGroup
	defer work.Wait()

	begin := time.Now()
	var lines []Line
	for i, begun := range [][]byte{header(1 << 20)[:1], header(1 << 20)} {
		line := h.connectAdmitted(attackerID+raft.NodeID(i), 1)
		lines = append(lines, line)
		work.Go(func() {
			if _, err := line.Write(begun); err == nil {
				dribble(func(b []byte) error { _, err := line.Write(b); return err }, header(1 << 20)[1:])
			}
		})
	}

	var last time.Duration
	for _, line := range lines {
		last = h.timed(line, begin, 3*time.Second)
	}

	h.refusedFor(transport.RefusedSlow, uint64(len(lines)))
	return fmt.Sprintf("%d closed in %v", len(lines), last)
}

// attackFrom impersonates another node, first in the handshake and then in a message.
func attackFrom(h *hostile) string {
	line := h.connect(attackerID)
	if accepted(line.Greet(frameOf(h.hello(peerID, 1<<63)))) {
		h.Error("a handshake whose node ID differs from the certificate's was accepted")
	}

	h.refusedFor(transport.RefusedIdentity, 1)
	times := h.pick(3, 100)
	for i := range times {
		line := h.connectAdmitted(attackerID, uint64(i+1))
		m := heartbeat(peerID, victimID, unwanted)
		m.Term = 1<<64 - 1
		if _, err := line.Write(wire.AppendFrame(nil, wire.KindMessages, wire.AppendMessage(nil, &m))); err != nil {
			h.Fatal(err)
		}
		if !line.Closed(waitTimeout) {
			h.Error("a message with a forged sender did not close the connection")
		}
		h.refusedFor(transport.RefusedFrom, uint64(i+1))
	}

	return fmt.Sprintf("%d refused, 0 delivered", times+1)
}

// attackVersion sends handshakes with unsupported versions, and with an unknown required feature.
func attackVersion(h *hostile) string {
	featured := wire.OwnHead()
	featured.Required = 1 << 40
	for _, c := range []struct {
		head   wire.Head
		reason transport.Refusal
	}{
		{wire.Head{Protocol: wire.ProtocolVersion + 3, ProtocolMin: wire.ProtocolVersion + 1}, transport.RefusedVersion},
		{wire.Head{Protocol: wire.ProtocolVersion - 1, ProtocolMin: 1}, transport.RefusedVersion},
		{featured, transport.RefusedFeature},
	} {
		hello := h.hello(attackerID, 1)
		hello.Head = c.head
		before := h.refusals(c.reason)
		line := h.connect(attackerID)
		answer, err := line.Greet(frameOf(hello))
		if err != nil || answer.Refusal != c.reason {
			h.Errorf("head %+v: the attacker received %v, %v; want %v", c.head, answer.Refusal, err, c.reason)
		}
		h.refusedFor(c.reason, before+1)
	}

	h.eventually("the victim logs both refusal reasons", func() bool {
		return h.victim.log.contains("version") && h.victim.log.contains("feature")
	})
	return "3 refused, both told why"
}
