package testbed

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"

	"github.com/raftmark/raftmark/bench/fault"
	"github.com/raftmark/raftmark/bench/host/fusedisk"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/supervisor"
	"github.com/raftmark/raftmark/internal/quantity"
)

// member is one node: its directory and ports, its processes and its disk.
type member struct {
	at      product.Node
	log     string           // on this host; a remote node's log is copied there at the end
	options fusedisk.Options // Mount is empty if the node uses no FUSE disk
	delay   quantity.Spread  // added to every sync on the FUSE disk
	enter   func(start func() error) error
	hide    func(string) string // masks secrets in the log; may be nil
	claim   io.Closer           // holds the ports of a remote node

	mu   sync.Mutex
	run  *supervisor.Node // nil if the node is down
	off  *supervisor.Node // paused processes left by a simulated power loss
	disk *fusedisk.Disk
	held uint64 // number of syncs delayed before the current fault
}

func (m *member) runs() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.run != nil
}

// start starts the node's processes. After a power loss, it mounts the disk again.
func (m *member) start(ctx context.Context, servers product.Cluster) (err error) {
	m.mu.Lock()
	defer m.mu.Unlock()

	if m.run != nil {
		return nil
	}
	if err := m.discard(); err != nil {
		return err
	}

	if m.options.Mount != "" && m.disk == nil {
		if m.disk, err = fusedisk.Start(ctx, m.options); err == nil && !m.delay.IsZero() {
			err = m.disk.Slow(m.delay)
		}
		if err != nil {
			return err
		}
	}

	commands, err := servers.Commands(m.at)
	if err != nil {
		return fmt.Errorf("%s: %w", m.at.Label(), err)
	}

	return m.enter(func() (err error) {
		m.run, err = supervisor.Start(supervisor.Options{
			Commands: commands,
			Dir:      m.at.Dir,
			Log:      m.ownLog(),
			On:       m.at.On,
			ShownLog: m.log,
		})
		return err
	})
}

// check returns an error if one of the node's processes has exited unexpectedly.
func (m *member) check() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.run == nil {
		return nil
	}
	exits, err := m.run.Exits()
	if errors.Is(err, product.ErrHostLost) {
		return err
	}
	if err == nil && len(exits) > 0 {
		err = fmt.Errorf("%s; see %s", exits[0], m.log)
	}
	if err != nil {
		return m.exit(err)
	}
	return nil
}

// end terminates the node's processes with the given function, and waits for them to exit.
func (m *member) end(how func(*supervisor.Node) error) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.run == nil {
		return fmt.Errorf("%s is not running", m.at.Label())
	}
	err := errors.Join(how(m.run), m.run.Close())
	m.run = nil
	return err
}

// does calls a function on the node's running processes.
func (m *member) does(what func(*supervisor.Node) error) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.run == nil {
		return fmt.Errorf("%s is not running", m.at.Label())
	}
	return what(m.run)
}

// pids returns the node's processes on its host, or nothing if the node is down.
func (m *member) pids() (pids []int) {
	_ = m.does(func(run *supervisor.Node) (err error) {
		pids, err = run.PIDs()
		return err
	})
	return pids
}

// age makes a new server's initial files durable, as the kernel's writeback would after 30 s.
func (m *member) age() error {
	if m.disk == nil {
		return nil
	}
	return m.disk.WriteBack()
}

// stall blocks the syncs of the node's FUSE disk, if it has one.
func (m *member) stall() error {
	if m.disk == nil {
		return nil
	}
	return m.disk.Stall()
}

// powerOff simulates a power loss on a paused node. The processes are kept until the next start, because killing them
// would close their connections, which a real power loss does not do. The kernel still acknowledges their TCP segments.
func (m *member) powerOff() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.run != nil {
		m.off = m.run
		m.run = nil
	}
	if m.disk == nil {
		return nil
	}
	return m.disk.Cut()
}

// discard cleans up after powerOff: it kills the paused processes and unmounts the disk.
func (m *member) discard() error {
	if m.off == nil {
		return nil
	}
	err := errors.Join(m.off.Kill(), m.off.Close(), m.unplug())
	m.off = nil
	return err
}

// unplug unmounts the disk. The next start mounts it again with the surviving data.
func (m *member) unplug() error {
	if m.disk == nil {
		return nil
	}
	err := m.disk.Close()
	m.disk = nil
	return err
}

func (m *member) close() error {
	err := m.discard()
	if m.disk != nil {
		err = m.disk.Heal() // a process that is blocked in a stall cannot exit
	}
	if m.runs() {
		err = errors.Join(err, m.end((*supervisor.Node).Kill))
	}

	err = errors.Join(err, m.unplug(), m.copyLog())
	if m.claim != nil {
		_ = m.claim.Close() // fails only if the host is lost
	}
	if errors.Is(err, product.ErrHostLost) { // the agent kills the processes itself
		return nil
	}
	return err
}

// breakDisk stalls or delays the syncs.
func (m *member) breakDisk(f fault.DiskFault) error {
	counts, err := m.disk.Counts()
	if err != nil {
		return err
	}
	m.held = counts.HeldSyncs
	if f.Delay == 0 {
		return m.disk.Stall()
	}
	return m.disk.Slow(quantity.Fixed(f.Delay))
}
