package wire

import (
	"context"
	"errors"
	"os"
	"os/exec"

	"github.com/raftmark/raftmark/internal/child"
	"github.com/raftmark/raftmark/internal/program"
)

// Device is what a host's packets leave and arrive by: a TUN device with IFF_NO_PI. While the wire runs, its file is
// the wire's: even [os.File.Fd] changes it.
type Device struct {
	Host int // 1 to HostMax
	File *os.File
}

// Wire is the process that carries the packets of a lab. Its methods may be called at any time, from any goroutine.
type Wire struct{ child *child.Worker }

// Start runs a program, such as raftmark, whose command "wire" is [Main]. The files of devices stay open here.
func Start(executable string, devices []Device, plan Plan) (*Wire, error) {
	cmd := exec.Command(executable, program.Wire)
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

// Set changes the links from now on, and returns when that holds. Packets that are under way arrive when they would
// have, also behind later ones that are faster on a link that has changed.
func (w *Wire) Set(plan Plan) error {
	_, err := w.call(command{Set: &plan})
	return err
}

// Cut separates hosts: they reach nobody, and nobody reaches them, not even with what is under way. It returns when
// that holds. Each call undoes the cuts of the one before; without hosts it heals all.
func (w *Wire) Cut(hosts ...int) error {
	var ways []Way
	for _, host := range hosts {
		ways = append(ways, Way{From: host}, Way{To: host})
	}
	return w.CutWays(ways...)
}

// CutWays is Cut for some directions only.
func (w *Wire) CutWays(ways ...Way) error {
	if ways == nil {
		ways = []Way{} // none is something to say, and null is not
	}
	_, err := w.call(command{Cut: &ways})
	return err
}

// Report returns what became of the packets since the start.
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

// Close ends the wire: no packet arrives after it. More calls do nothing.
func (w *Wire) Close() error { return w.child.Close() }
