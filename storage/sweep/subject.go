package sweep

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Subject is a component that stores a state of type S on a disk.
type Subject[S any] struct {
	// Live opens the component on fs, checks that it is in one of the ledger's possible states, and calls Ledger.Settle.
	// It then runs operations chosen by rng, records them in the ledger, and closes the component. If the component fails,
	// Live checks that it acknowledges no more writes, and returns its first error. A failed check returns a [Violation].
	Live func(fs vfs.FS, ledger *Ledger[S], rng *rand.Rand) error
	// Check opens the component on fs after a crash, and returns an error unless it holds exactly one of the possible
	// states.
	Check func(fs vfs.FS, possible []S) error
	// Initial is the state of a new component.
	Initial S
}

// violation is a broken guarantee of the component, as opposed to an error caused by the disk.
type violation struct{ error }

// Unwrap implements errors.Unwrap.
func (v violation) Unwrap() error { return v.error }

// Violation returns an error for a broken guarantee, which no disk fault can justify.
func Violation(format string, args ...any) error { return violation{fmt.Errorf(format, args...)} }

// Violated reports whether err is a violation.
func Violated(err error) bool {
	var v violation
	return errors.As(err, &v)
}

// cut describes a power cut: it selects the unsynced data that survives the crash.
type cut struct {
	percent int
	seed    uint64
}

// clone returns the disk as it would be after a crash now.
func (c cut) clone(disk *vfs.MemFS) *vfs.MemFS {
	return disk.CrashClone(vfs.CrashCloneCfg{
		UnsyncedDataPercent: c.percent,
		RNG:                 rand.New(rand.NewPCG(c.seed, uint64(c.percent))),
	})
}

// cuts returns the crash variants to try: no unsynced data survives, all of it, or a random part for each seed.
func cuts(seeds int) []cut {
	all := []cut{{percent: 0}, {percent: 100}}
	for seed := range seeds {
		all = append(all, cut{10, uint64(seed)}, cut{50, uint64(seed)})
	}
	return all
}

// check simulates a crash of disk for each of the given power cuts, and checks the recovered state.
func (s *Subject[S]) check(sw *Sweep, disk *vfs.MemFS, possible []S, ways []cut) error {
	for _, way := range ways {
		sw.Clone()
		if err := s.Check(way.clone(disk), possible); err != nil {
			sw.Outcome("wrong after a crash")
			return fmt.Errorf("crash with %d %% of the unsynced data kept (seed %d): %w", way.percent, way.seed, err)
		}
		sw.Outcome("as acknowledged")
	}
	return nil
}

// EveryPoint runs the workload for seed, and simulates a crash before each disk modification and after the last one.
// Each crash is tried with all variants from cuts(seeds).
func (s *Subject[S]) EveryPoint(sw *Sweep, seed uint64, seeds int) error {
	disk := vfs.NewCrashableMem()
	ledger := NewLedger(s.Initial)
	var found error
	fs := NewFS(disk, func(op Op) *Fault {
		if found == nil && op.Kind.Changes() {
			if err := s.check(sw, disk, ledger.Possible(), cuts(seeds)); err != nil {
				found = fmt.Errorf("before %v: %w", op, err)
			}
		}
		return powerOff(found != nil, op)
	})
	err := s.Live(fs, ledger, rand.New(rand.NewPCG(seed, 1)))
	fs.Quiet(func() { // a failed engine may still have background work running
		if found != nil {
			err = found
		}
	})
	if err != nil {
		return err
	}

	return s.check(sw, disk, ledger.Possible(), cuts(seeds))
}

// powerOff fails all modifications if off is set. Reads still succeed: their results are ignored, and letting them
// succeed makes the component stop sooner.
func powerOff(off bool, op Op) *Fault {
	if !off || !op.Kind.Changes() {
		return nil
	}
	return &Fault{Name: "power", Err: syscall.EIO}
}

// Incarnations runs the component the given number of times, and cuts the power at a random point in each run. Each run
// starts from the disk that the previous one left.
func (s *Subject[S]) Incarnations(sw *Sweep, seed uint64, incarnations int) error {
	rng := rand.New(rand.NewPCG(seed, 2))
	disk := vfs.NewCrashableMem()
	ledger := NewLedger(s.Initial)
	ops := 400 // approximate number of operations per run
	for incarnationID := range incarnations {
		l := incarnation[S]{disk: disk, ledger: ledger, last: 1 + rng.IntN(ops), way: drawCut(rng)}
		if rng.IntN(3) == 0 {
			l.last = 1 + rng.IntN(60) // crash during open
		}

		fs := NewFS(disk, l.watch)
		err := s.Live(fs, ledger, rand.New(rand.NewPCG(seed, uint64(100+incarnationID))))
		fs.Quiet(func() { // a failed engine may still have background work running
			if l.next == nil && err == nil { // the workload finished before the power was cut
				ops = fs.ops
				l.next, l.possible = l.way.clone(disk), ledger.Possible()
			}
		})
		if Violated(err) || l.next == nil {
			return fmt.Errorf("run %d, power off at operation %d: %w", incarnationID, l.last, err)
		}

		sw.Clone()
		if err := s.Check(l.next.CrashClone(vfs.CrashCloneCfg{}), l.possible); err != nil {
			sw.Outcome("wrong after a crash")
			return fmt.Errorf("run %d, power off at operation %d with %d %% of the unsynced data kept: %w",
				incarnationID, l.last, l.way.percent, err)
		}

		sw.Outcome("as acknowledged")
		disk = l.next
		ledger = &Ledger[S]{states: l.possible}
	}

	return nil
}

func drawCut(rng *rand.Rand) cut {
	return cut{percent: []int{0, 10, 50, 100}[rng.IntN(4)], seed: rng.Uint64()}
}

// incarnation is one run of a component. Its field last is the number of the operation at which the power is cut.
type incarnation[S any] struct {
	disk   *vfs.MemFS
	ledger *Ledger[S]
	last   int
	way    cut

	next     *vfs.MemFS // the disk after the crash; nil until then
	possible []S
}

func (l *incarnation[S]) watch(op Op) *Fault {
	if l.next == nil && op.Number >= l.last && op.Kind.Changes() {
		l.possible = l.ledger.Possible()
		l.next = l.way.clone(l.disk)
	}
	return powerOff(l.next != nil, op)
}
