package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
)

const (
	// spacePoll is the interval between measurements of the free disk space.
	spacePoll = 100 * time.Millisecond
	// recordsFreeMin is the free space below which the disk counts as full, if only the benchmark writes to it.
	recordsFreeMin = 1 << 20
	// The ballast is disk space that is set aside for the result and its report. It takes at most 1/ballastPart of the
	// space that the runs can use.
	ballastBytesMax, ballastPart = 64 << 20, 8
)

// measureUntilDiskFull executes the runs, and stops them as soon as the disk of the result is full. The error then
// wraps [experiment.ErrDiskFull]. Without this, the nodes reject writes and each later step waits for its timeout.
func (b *bench) measureUntilDiskFull(ctx context.Context) error {
	needed := b.freeBytesNeeded()
	checkSpace := func() error {
		if free, needed := b.FreeBytes(), max(needed, b.trimBytes()); free < needed {
			dir, flag := b.opts.resultPlace()
			return fmt.Errorf("%w: %s has %.0f MB free, and the benchmark needs %.0f MB: free disk space, or choose "+
				"another %s", experiment.ErrDiskFull, dir, free/1e6, needed/1e6, flag)
		}
		return nil
	}
	if err := checkSpace(); err != nil {
		return err
	}

	ballast := allocateBallast(b.Dir, int64(min(ballastBytesMax, max(0, b.FreeBytes()-needed)/ballastPart)))
	defer ballast.release()

	runs, stop := context.WithCancelCause(ctx)
	watched := make(chan struct{})
	go func() {
		defer close(watched)
		if full := pollUntilError(runs, checkSpace); full != nil {
			stop(full)
			b.Progress.Warn("stopping: " + full.Error())
			ballast.shrink() // the canceled runs still append to the result's files
		}
	}()

	err := b.kind.Measure(runs)
	stop(nil)
	<-watched

	// A run can fail of the full disk before the next poll.
	full := context.Cause(runs)
	if err != nil && !errors.Is(full, experiment.ErrDiskFull) {
		if full = checkSpace(); full != nil {
			b.Progress.Warn("stopping: " + full.Error())
		}
	}
	if err == nil || full == nil {
		return err
	}

	// The finding explains the failed operations of the last run, unless its round is discarded.
	for _, arm := range b.Arms {
		if scenario.UsesLocalDisk(arm.Scenario) {
			arm.ReportOnce(finding.DiskFull, finding.Values{"free_mb": b.FreeBytes() / 1e6, "reserve_mb": needed / 1e6})
		}
	}
	return full
}

// resultPlace names the directory to which this process writes the result, and the flag that chooses it.
func (o Options) resultPlace() (dir, flag string) {
	if o.clientsOn != "" {
		return "the directory of load host " + o.clientsOn, "--load-host HOST:/DIR"
	}
	return o.Dir, "--output"
}

// freeBytesNeeded returns the free space below which no arm can continue.
func (b *bench) freeBytesNeeded() float64 {
	var reserves []float64
	for _, arm := range b.Arms {
		// A saturation search may reach the nodes' reserve by itself. It then ends with a lower bound.
		if scenario.UsesLocalDisk(arm.Scenario) && arm.Scenario.Saturation == nil {
			reserves = append(reserves, scenario.DiskReserve(arm.Scenario))
		}
	}
	if len(reserves) == 0 {
		return recordsFreeMin
	}
	return slices.Min(reserves)
}

// pollUntilError returns the first error of check, or nil when ctx is done.
func pollUntilError(ctx context.Context, check func() error) error {
	ticker := time.NewTicker(spacePoll)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
			if err := check(); err != nil {
				return err
			}
		}
	}
}

// ballast is an unlinked file that holds disk space, so a killed benchmark leaves nothing behind. The zero value holds
// none.
type ballast struct {
	file  *os.File
	bytes int64
}

// allocateBallast sets space aside in dir, if the file system can do that without writing it.
func allocateBallast(dir string, bytes int64) ballast {
	file, err := os.CreateTemp(dir, ".ballast-*")
	if err != nil {
		return ballast{}
	}
	if errors.Join(os.Remove(file.Name()), preallocate(file, bytes)) != nil {
		_ = file.Close() // nothing was written
		return ballast{}
	}
	return ballast{file, bytes}
}

// shrink frees a quarter of the space.
func (b ballast) shrink() {
	if b.file != nil {
		_ = b.file.Truncate(b.bytes - b.bytes/4) // release frees it in any case
	}
}

func (b ballast) release() {
	if b.file != nil {
		_ = b.file.Close() // nothing was written
	}
}

// lacksSpace reports whether a write failed because the disk or the user's quota is full.
func lacksSpace(err error) bool {
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT)
}

// rescue writes the result to the temporary directory, for a disk on which another program has also taken the space of
// the ballast. The result lacks the files that were written during the runs.
func (b *bench) rescue(s result.Summary) (dir string, err error) {
	parent, err := os.MkdirTemp("", "raftmark-rescued-*")
	if err != nil {
		return "", err
	}
	defer func() {
		if err != nil {
			_ = os.RemoveAll(parent) // the caller reports the first error
		}
	}()

	dir = filepath.Join(parent, filepath.Base(b.Dir))
	if b.Writer, err = result.Create(dir); err != nil {
		return "", err
	}
	b.Writer.AddSecrets(b.secrets...)
	b.Idle = nil // no provisional result is in the way

	text, err := storedScenario(b.Scenario)
	if err != nil {
		return "", err
	}
	for _, system := range b.manifest.Systems {
		file, readErr := os.ReadFile(filepath.Join(b.Dir, system.File))
		err = errors.Join(err, readErr, b.Writer.WriteSystemFile(system.Name, file))
	}
	return dir, errors.Join(err, b.Writer.WriteScenario(text), b.Writer.WriteCalibration(b.calibration), b.write(s),
		b.Writer.Close())
}
