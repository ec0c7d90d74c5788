package wire

import "time"

// packet is one that waits in the wire.
type packet struct {
	due    time.Duration // since the wire's start
	number uint64        // in the order of arrival
	to     int           // place of the receiver's device
	from   *direction
	data   []byte
	class  int // of the buffer behind data
}

// packets is a heap: the first is due first, and of two at one instant the older.
type packets []*packet

func (q packets) Len() int { return len(q) }
func (q packets) Less(i, j int) bool {
	return q[i].due < q[j].due || q[i].due == q[j].due && q[i].number < q[j].number
}
func (q packets) Swap(i, j int) { q[i], q[j] = q[j], q[i] }

// Push is heap.Interface's.
func (q *packets) Push(x any) { *q = append(*q, x.(*packet)) }

// Pop is heap.Interface's.
func (q *packets) Pop() any {
	old, n := *q, len(*q)-1
	p := old[n]
	old[n], *q = nil, old[:n]
	return p
}

// What the wire holds at most, all directions together. A packet that finds no room is lost, and counted.
const (
	PacketsMax = 1 << 17
	BytesMax   = 256 << 20 // of buffers: a packet of 1500 bytes takes one of 2048
)

// bufferSizes are for a usual Ethernet frame, a jumbo frame, and the largest IP packet.
var bufferSizes = [classes]int{2 << 10, 10 << 10, packetBytesMax}

const (
	classes        = 3
	packetBytesMax = 1 << 16
)

// pool has the packets of the wire, and those that are free again: in the long run nothing is allocated.
type pool struct {
	packetsMax, bytesMax int
	packets, bytes       int // that were allocated and are not forgotten
	free                 [classes][]*packet
}

// take returns a packet with a copy of data, or nil when there is no room.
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

// allocate adds a free packet, if there is room for one.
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

// forget leaves all free packets to the garbage collector: they are of other sizes than what is wanted.
func (p *pool) forget() {
	for class, free := range p.free {
		p.packets -= len(free)
		p.bytes -= len(free) * bufferSizes[class]
		p.free[class] = nil
	}
}

func (p *pool) give(back *packet) { p.free[back.class] = append(p.free[back.class], back) }
