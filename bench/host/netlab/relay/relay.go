package relay

import (
	"context"
	"errors"
	"os"
	"os/exec"

	"github.com/raftmark/raftmark/bench/host/child"
	"github.com/raftmark/raftmark/bench/host/program"
)

// Device is a host's network interface: a TUN device with IFF_NO_PI. The caller must not use File while the relay runs,
// because even [os.File.Fd] changes its mode.
type Device struct {
	Host int // 1 to HostMax
	File *os.File
}

// Wire controls the relay process, which forwards the packets of an emulated network. It is safe for concurrent use.
type Wire struct{ child *child.Worker }

// Start starts the relay process. The executable, such as raftmark, must call [Main] from its subcommand "wire". Start
// does not close the devices' files.
func Start(executable string, devices []Device, plan Plan) (*Wire, error) {
	cmd := exec.Command(executable, program.Wire)
	// With autogroup scheduling, a session gets its own share of the CPUs. That needs no privilege; see raisePriority.
	child.OwnSession(cmd)
	first := start{Plan: plan}
	for _, d := range devices {
		first.Hosts = append(first.Hosts, d.Host)
		cmd.ExtraFiles = append(cmd.ExtraFiles, d.File)
	}

	if err := first.validate(); err != nil {
		return nil, err
	}

	child, err := child.StartWorker("the packet relay", cmd)
	if err != nil {
		return nil, err
	}

	w := &Wire{child}
	if _, err := w.call(command{Start: &first}); err != nil {
		return nil, errors.Join(err, w.Close())
	}
	return w, nil
}

// Set changes the links, and returns when the change has taken effect. Packets in flight keep their delivery times, so
// later packets may overtake them on a link that became faster.
func (w *Wire) Set(plan Plan) error {
	_, err := w.call(command{Set: &plan})
	return err
}

// Cut isolates hosts in both directions, and also drops their packets in flight. It returns when the partitions have
// taken effect. Each call replaces the previous partitions, so a call without hosts heals them all.
func (w *Wire) Cut(hosts ...int) error {
	var ways []Way
	for _, host := range hosts {
		ways = append(ways, Way{From: host}, Way{To: host})
	}
	return w.CutWays(ways...)
}

// CutWays is like Cut, but for individual directions.
func (w *Wire) CutWays(ways ...Way) error {
	if ways == nil {
		ways = []Way{} // JSON null would decode as an absent command
	}
	_, err := w.call(command{Cut: &ways})
	return err
}

// Report returns the packet statistics since the start.
func (w *Wire) Report() (Report, error) {
	a, err := w.call(command{Report: true})
	if err != nil {
		return Report{}, err
	}
	a.Report.Lateness = latenessOf(a.Report.Lateness.Counts)
	return *a.Report, nil
}

func (w *Wire) call(c command) (a answer, err error) {
	if err := c.validate(); err != nil {
		return a, err
	}
	if err := w.child.Tell(context.Background(), 0, c, &a); err != nil {
		return a, err
	}
	if a.Error != "" {
		return a, errors.New(a.Error)
	}
	return a, nil
}

// PID returns the ID of the relay process.
func (w *Wire) PID() int { return w.child.PID() }

// Close stops the relay process. No packet is delivered afterwards. Later calls do nothing.
func (w *Wire) Close() error { return w.child.Close() }
