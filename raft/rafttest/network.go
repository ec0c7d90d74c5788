package rafttest

import (
	"fmt"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/chronicle"
	"github.com/raftmark/raftmark/raft/simworld"
)

// packetsMax limits the messages in flight. Beyond it, the oldest is dropped.
const packetsMax = 1 << 12

// packet is a message in flight.
type packet struct {
	message raft.Message
	sum     uint64 // checksum of the shared data at send time
	id      int    // message ID in the chronicle.Recorder
}

// network holds the messages in flight, oldest first, and the links that are cut.
type network struct {
	packets []packet
	cut     map[link]bool
	events  *chronicle.Recorder
}

type link struct{ from, to raft.NodeID }

func (n *network) send(m raft.Message) {
	id := n.events.Send(&m)
	if n.cut[link{m.From, m.To}] {
		n.events.Lose(id)
		return
	}
	if len(n.packets) == packetsMax {
		n.events.Lose(n.take(0).id)
	}
	n.packets = append(n.packets, packet{message: m, sum: simworld.SumMessage(&m), id: id})
}

// take removes the i-th packet.
func (n *network) take(i int) packet {
	p := n.packets[i]
	n.packets = append(n.packets[:i], n.packets[i+1:]...)
	return p
}

// Packets returns the number of messages in flight.
func (c *Cluster) Packets() int { return len(c.net.packets) }

// Packet returns the i-th message in flight; 0 is the oldest.
func (c *Cluster) Packet(i int) raft.Message { return c.net.packets[i].message }

// Deliver delivers the i-th message in flight. The message is lost if its receiver is down.
func (c *Cluster) Deliver(i int) { c.receive(c.net.take(i)) }

// Duplicate delivers a copy of the i-th message in flight. The original stays in flight.
func (c *Cluster) Duplicate(i int) {
	p := c.net.packets[i]
	p.id = c.events.Copy(p.id)
	c.receive(p)
}

// Drop drops the i-th message in flight.
func (c *Cluster) Drop(i int) {
	p := c.net.take(i)
	c.events.Row(fmt.Sprintf("%d → %d  %s lost", p.message.From, p.message.To, simworld.Describe(&p.message)), false)
	c.events.Lose(p.id)
	c.tracef("%d → %d  %s lost", p.message.From, p.message.To, simworld.Describe(&p.message))
}

// Cut drops all messages on one direction of a link, including those in flight.
func (c *Cluster) Cut(from, to raft.NodeID) {
	c.net.cut[link{from, to}] = true
	kept := c.net.packets[:0]
	for _, p := range c.net.packets {
		if p.message.From != from || p.message.To != to {
			kept = append(kept, p)
		} else {
			c.events.Lose(p.id)
		}
	}
	c.net.packets = kept
}

// Heal restores a link that was cut.
func (c *Cluster) Heal(from, to raft.NodeID) { delete(c.net.cut, link{from, to}) }

// HealAll restores all links.
func (c *Cluster) HealAll() { clear(c.net.cut) }

func (c *Cluster) receive(p packet) {
	m := p.message
	c.events.Row(fmt.Sprintf("%d → %d  %s", m.From, m.To, simworld.Describe(&m)), false)
	if int(m.To) > len(c.nodes) {
		c.events.Lose(p.id)
		c.tracef("%d → %d  %s lost: there is no %d", m.From, m.To, simworld.Describe(&m), m.To)
		return
	}

	n := c.Node(m.To)
	if !n.Up() {
		c.events.Lose(p.id)
		c.tracef("%d → %d  %s lost: %d is down", m.From, m.To, simworld.Describe(&m), m.To)
		return
	}

	c.events.Receive(p.id)
	c.world.Receive(&n.server, &m, p.sum)
	c.after(n)
}
