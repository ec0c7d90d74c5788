package sut

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os/exec"
	"time"

	"github.com/raftmark/raftmark/bench/host/netlab"
	"github.com/raftmark/raftmark/bench/host/netlab/relay"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system/testbed"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
)

// lab is the network lab that the placement "netns" uses: one network namespace per node, connected by a network
// emulator.
type lab struct {
	*netlab.Lab
	configured time.Duration   // configured round-trip time of the slowest link
	measured   []time.Duration // measured round-trip times of that link, without load
}

const (
	// The ports of every node. They cannot collide, because each node has its own network namespace.
	labPeerPort   = 7100
	labClientPort = 7000
	labAdminPort  = 7200
	// labProbes is the number of round trips to measure. It is enough to estimate a median.
	labProbes = 8
)

func labOptions(executable string, s scenario.Scenario, seed uint64) netlab.Options {
	return netlab.Options{
		Executable:       executable,
		Hosts:            s.Nodes,
		ExtraClientHosts: max(0, len(s.Clients)-1),
		Plan:             scenario.LabPlan(s, seed),
		RetransmitMin:    time.Duration(s.RetransmitMin),
	}
}

// TryLab creates the network lab of an arm, and closes it again.
func TryLab(executable string, s scenario.Scenario) error {
	l, err := netlab.Open(labOptions(executable, s, s.Seed))
	if err != nil {
		return err
	}
	return l.Close()
}

// openLab creates the network lab of a run, and measures its slowest link.
func openLab(executable string, s scenario.Scenario, seed uint64) (*lab, error) {
	opened, err := netlab.Open(labOptions(executable, s, seed))
	if err != nil {
		return nil, err
	}
	l := &lab{Lab: opened}
	from, to, configured := scenario.SlowestLink(s)
	l.configured = configured
	if to != 0 {
		l.measured, err = opened.RoundTrips(from, to, labProbes, configured)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("measure the lab's round trip: %w", err), opened.Close())
	}
	return l, nil
}

// Addresses implements cluster.Network.
func (l *lab) Addresses(id raft.NodeID) (server.Peer, error) {
	if int(id) > l.Hosts() {
		return server.Peer{}, fmt.Errorf("node %d: the network lab has %d hosts", id, l.Hosts())
	}
	data := l.Addr(int(id))
	return server.Peer{
		Peer:   fmt.Sprintf("%v:%d", data, labPeerPort),
		Client: fmt.Sprintf("%v:%d", data, labClientPort),
		Admin:  fmt.Sprintf("127.0.0.%d:%d", id, labAdminPort), // loopback in the node's namespace
	}, nil
}

// DialAdmin implements cluster.Network. It connects from inside the node's network namespace.
func (l *lab) DialAdmin(ctx context.Context, network, address string) (net.Conn, error) {
	at, err := netip.ParseAddrPort(address)
	if err != nil {
		return nil, err
	}
	return l.Dial(ctx, int(at.Addr().As4()[3]), network, address)
}

// Start implements cluster.Network.
func (l *lab) Start(id raft.NodeID, cmd *exec.Cmd) error { return l.Lab.Start(int(id), cmd) }

// record summarizes the network emulator's activity, from its reports for the whole run and for the steady phase.
func (l *lab) record(number int, r, steady relay.Report) result.Network {
	measured := make([]float64, len(l.measured))
	for i, d := range l.measured {
		measured[i] = float64(d.Nanoseconds()) / 1000
	}

	return result.Network{
		Run:             number,
		Wire:            "relay",
		ConfiguredRTTUs: float64(l.configured.Nanoseconds()) / 1000,
		RTTUs:           observe.QuantilesOf(measured),
		Packets:         r.All.Passed.Packets,
		Bytes:           r.All.Passed.Bytes,
		LostByChance:    r.All.Chance.Packets,
		LostToQueue:     r.All.Queue.Packets,
		LostToCut:       r.All.Cut.Packets,
		LostByWire:      r.All.Room.Packets + r.All.Refused.Packets,
		LateUs:          result.Lateness{P50: steady.Lateness.P50, P99: steady.Lateness.P99, Max: steady.Lateness.Max},
		CPUSeconds:      r.CPU.Seconds(),
	}
}

// lab returns the nodes' network lab, or nil.
func (c *Cluster) lab() *lab {
	switch s := c.system.(type) {
	case *processes:
		return s.lab
	case *productNodes:
		return s.network
	case *testbed.Cluster:
		if s.Lab() != nil {
			return &lab{Lab: s.Lab()}
		}
	}
	return nil
}

// ReadLab returns the network emulator's counters, or zeros without a lab.
func (c *Cluster) ReadLab() (relay.Report, error) {
	if l := c.lab(); l != nil {
		return l.Wire.Report()
	}
	return relay.Report{}, nil
}

// Network summarizes the network emulator's activity in a run, or returns nil without a lab. earlier holds the counters
// from before the run, and steady those of its steady phase.
func (c *Cluster) Network(run int, earlier, steady relay.Report) (*result.Network, error) {
	l := c.lab()
	if l == nil {
		return nil, nil
	}

	report, err := l.Wire.Report()
	if err != nil {
		return nil, fmt.Errorf("read the network emulator's report: %w", err)
	}
	return new(l.record(run, report.Sub(earlier), steady)), nil
}
