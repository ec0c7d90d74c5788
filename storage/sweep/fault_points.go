package sweep

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/storage/hookfs"
)

// FaultPoint selects one operation of a workload, and the fault to inject there.
type FaultPoint struct {
	At    int // operation number
	Fault Fault
	// Stays, if set, makes the fault permanent: all later writes fail the same way. Otherwise the fault is transient.
	Stays bool
}

// FaultPoints runs the workload for seed without faults, and samples one in every step operations of each kind. It
// returns a FaultPoint for each fault that applies to a sampled operation, in transient and permanent variants.
func (s *Subject[S]) FaultPoints(seed uint64, step int) ([]FaultPoint, error) {
	var seen []hookfs.Kind
	fs := NewFS(vfs.NewCrashableMem(), func(op Op) *Fault { seen = append(seen, op.Kind); return nil })
	if err := s.Live(fs, NewLedger(s.Initial), rand.New(rand.NewPCG(seed, 1))); err != nil {
		return nil, fmt.Errorf("fault-free run: %w", err)
	}

	var kinds []hookfs.Kind
	fs.Quiet(func() { kinds = slices.Clone(seen) })
	var points []FaultPoint
	seenOf := map[hookfs.Kind]int{}
	for i, kind := range kinds {
		seenOf[kind]++
		if (seenOf[kind]-1)%step != 0 {
			continue
		}
		for _, fault := range faults() {
			if fault.Short && kind != hookfs.Write {
				continue
			}
			points = append(points, FaultPoint{At: i + 1, Fault: fault})
			if kind.Changes() && !fault.Short {
				points = append(points, FaultPoint{At: i + 1, Fault: fault, Stays: true})
			}
		}
	}

	return points, nil
}

// Fails runs the workload for seed with one injected fault. The component under test must stop, and all acknowledged
// data must survive a crash.
func (s *Subject[S]) Fails(sw *Sweep, seed uint64, point FaultPoint) error {
	disk := vfs.NewCrashableMem()
	ledger := NewLedger(s.Initial)
	var met Op
	fs := NewFS(disk, func(op Op) *Fault {
		switch {
		case op.Number == point.At:
			met = op
			if op.Kind.Changes() {
				ledger.Fail()
			}
		case !point.Stays || met.Number == 0 || !op.Kind.Changes():
			return nil
		}
		return &point.Fault
	})
	err := s.Live(fs, ledger, rand.New(rand.NewPCG(seed, 1)))
	var failed Op
	fs.Quiet(func() { failed = met })

	if failed.Number == 0 {
		sw.Outcome("not reached") // the engine's background work varies between runs
		return err
	}

	sw.Fault(point.Fault.Name)
	switch {
	case Violated(err):
		return fmt.Errorf("%s at %v: %w", point.Fault.Name, failed, err)
	case ledger.Late() > 0:
		return fmt.Errorf("%s at %v: %d operations begun after the fault were acknowledged",
			point.Fault.Name, failed, ledger.Late())
	case fs.Resyncs() > 0:
		return fmt.Errorf("%s at %v: %d syncs after the failed one", point.Fault.Name, failed, fs.Resyncs())
	case err == nil && failed.Kind.Changes():
		return fmt.Errorf("%s at %v: no error was reported", point.Fault.Name, failed)
	case err == nil:
		sw.Outcome("read without an error")
	case !errors.Is(err, point.Fault.Err) && !strings.Contains(err.Error(), point.Fault.Err.Error()):
		return fmt.Errorf("%s at %v: got an unrelated error: %w", point.Fault.Name, failed, err)
	default:
		sw.Outcome("stopped")
	}

	if err := s.check(sw, disk, ledger.Possible(), cuts(1)); err != nil {
		return fmt.Errorf("%s at %v: %w", point.Fault.Name, failed, err)
	}
	return nil
}

// faulty is a Subject with any state type.
type faulty interface {
	FaultPoints(seed uint64, step int) ([]FaultPoint, error)
	Fails(sw *Sweep, seed uint64, point FaultPoint) error
}

// EachFault runs the subject's workload with the given number of seeds. For each seed, it injects every applicable
// fault at each operation that [Subject.FaultPoints] samples.
func (s *Sweep) EachFault(incarnations, step int, subject faulty) {
	s.t.Helper()
	type lifePoint struct {
		seed  uint64
		point FaultPoint
	}
	var all []lifePoint
	for seed := range uint64(incarnations) {
		points, err := subject.FaultPoints(seed, step)
		if err != nil {
			s.t.Fatal(err)
		}
		for _, point := range points {
			all = append(all, lifePoint{seed, point})
		}
	}

	s.Each(len(all), func(i int) error {
		if i >= len(all) { // a case selected with RAFTMARK_STORAGE_CASE may be out of range
			return fmt.Errorf("this run has only %d cases; the count depends on the engine's background work", len(all))
		}
		return subject.Fails(s, all[i].seed, all[i].point)
	})
}
