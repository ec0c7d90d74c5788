package relay

import "time"

// packet is an IP packet that is queued in the relay.
type packet struct {
	due    time.Duration // arrival at the next hop or the receiver, relative to the start of the relay
	ahead  []hop         // the rest of the route
	number uint64        // arrival order
	to     int           // index of the receiver's device
	from   *direction
	data   []byte
	class  int // size class of data's buffer
}

// packets is a min-heap, ordered by due time and then by arrival.
type packets []*packet

func (q packets) Len() int { return len(q) }
func (q packets) Less(i, j int) bool {
	return q[i].due < q[j].due || (q[i].due == q[j].due && q[i].number < q[j].number)
}
func (q packets) Swap(i, j int) { q[i], q[j] = q[j], q[i] }

// Push implements heap.Interface.
func (q *packets) Push(x any) { *q = append(*q, x.(*packet)) }

// Pop implements heap.Interface.
func (q *packets) Pop() any {
	old, n := *q, len(*q)-1
	p := old[n]
	old[n], *q = nil, old[:n]
	return p
}

// The capacity of the relay, for all links together. Packets that exceed it are dropped and counted.
const (
	PacketsMax = 1 << 17
	BytesMax   = 256 << 20 // total buffer size; a 1500-byte packet uses a 2048-byte buffer
)

// bufferSizes fit a standard Ethernet frame, a jumbo frame, and the largest IP packet.
var bufferSizes = [classes]int{2 << 10, 10 << 10, packetBytesMax}

const (
	classes        = 3
	packetBytesMax = 1 << 16
)

// pool recycles packets, so that the relay does not allocate in steady state.
type pool struct {
	packetsMax, bytesMax int
	packets, bytes       int // totals allocated, including free packets
	free                 [classes][]*packet
}

// take returns a packet with a copy of data, or nil if the pool is exhausted.
func (p *pool) take(data []byte) *packet {
	class := 0
	for bufferSizes[class] < len(data) {
		class++
	}
	if len(p.free[class]) == 0 && !p.allocate(class) {
		return nil
	}
	last := len(p.free[class]) - 1
	taken := p.free[class][last]
	p.free[class] = p.free[class][:last]
	taken.data = taken.data[:copy(taken.data[:cap(taken.data)], data)]
	return taken
}

// allocate adds a free packet, if the limits allow it.
func (p *pool) allocate(class int) bool {
	size := bufferSizes[class]
	fits := func() bool { return p.packets < p.packetsMax && p.bytes+size <= p.bytesMax }
	if !fits() {
		p.forget()
	}
	if !fits() {
		return false
	}
	p.packets++
	p.bytes += size
	p.give(&packet{class: class, data: make([]byte, size)})
	return true
}

// forget releases all free packets to the garbage collector, to make space for another size class.
func (p *pool) forget() {
	for class, free := range p.free {
		p.packets -= len(free)
		p.bytes -= len(free) * bufferSizes[class]
		p.free[class] = nil
	}
}

func (p *pool) give(back *packet) { p.free[back.class] = append(p.free[back.class], back) }
