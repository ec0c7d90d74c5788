package bench

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostinfo"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/atomicfile"
	"github.com/raftmark/raftmark/internal/checksum"
	"github.com/raftmark/raftmark/internal/outdir"
)

// earlier is a result to which rounds are added.
type earlier struct {
	*result.Result
	checkpoint
	extended bool // a further round is complete
}

// Resumable returns the scenario of the result in dir, for [Options.Resume]. Its Budget is the time that the result has
// used. The error says why this program cannot add rounds to that result on this host.
func Resumable(dir string) (Scenario, error) {
	e, unlock, err := openEarlier(dir)
	if err != nil {
		return Scenario{}, err
	}
	defer unlock()
	if err := e.checkIdentity(""); err != nil {
		return Scenario{}, fmt.Errorf("resume %s: %w", dir, err)
	}
	s, err := scenario.Parse(filepath.Join(dir, result.ScenarioFile), e.Scenario)
	s.Budget = scenario.Duration(e.Used)
	return s, err
}

// openEarlier locks and verifies a result, and reads its checkpoint.
func openEarlier(dir string) (e *earlier, unlock func(), err error) {
	if _, err := os.Stat(filepath.Join(dir, result.ManifestFile)); err != nil {
		return nil, nil, fmt.Errorf("resume %s: %w: %s is missing", dir, result.ErrNotResult, result.ManifestFile)
	}
	if unlock, err = outdir.Lock(dir, false); err != nil {
		return nil, nil, fmt.Errorf("resume %s: %w", dir, err)
	}
	e = &earlier{}
	if err := e.read(dir); err != nil {
		unlock()
		return nil, nil, fmt.Errorf("resume %s: %w", dir, err)
	}
	return e, unlock, nil
}

func (e *earlier) read(dir string) (err error) {
	// Without the file that is written last, the benchmark may be running, and needs its temporary files.
	if _, err := os.Stat(filepath.Join(dir, result.ChecksumsFile)); err == nil {
		if err := atomicfile.Recover(dir); err != nil {
			return err
		}
	}

	e.Result, err = result.Open(dir)
	if err != nil {
		return err
	}

	switch {
	case e.Summary.Verdict == result.VerdictUnsafe:
		return errors.New("the result has a safety violation")
	case e.Manifest.Interrupted && e.Manifest.Finished.IsZero():
		return errors.New("the benchmark was killed or is still running, so the result has no checkpoint")
	case e.Summary.Sequential == nil:
		return errors.New("the result was not measured in the paired rounds of a --budget")
	case unrepairable(e.Summary):
		return errors.New("the result is invalid, and more rounds cannot change that")
	}

	sums, err := listed(dir)
	if err != nil {
		return fmt.Errorf("verify the result: %w", err)
	}

	if sums[result.CheckpointFile] == "" {
		return fmt.Errorf("the result has no %s: it is complete, a published copy, from an earlier release, "+
			"or from --targets or --load-host", result.CheckpointFile)
	}

	e.checkpoint, err = readCheckpoint(dir, e.Manifest.Finished)
	if err != nil {
		return fmt.Errorf("%s: %w", result.CheckpointFile, err)
	}
	return result.VerifyHistories(filepath.Join(dir, result.HistoryDir))
}

// listed returns the files of the result in dir, with their checksums.
func listed(dir string) (checksum.List, error) {
	sums, _, err := checksum.Read(filepath.Join(dir, result.ChecksumsFile), func(string) bool { return true })
	return sums, err
}

// checkIdentity returns an error if the build or the host has changed. executable runs the nodes, or is "".
func (e *earlier) checkIdentity(executable string) error {
	id, err := identify(executable)
	if err != nil {
		return err
	}
	if executable == "" {
		id.Nodes = e.Nodes
	}

	// A ratio of rounds from two builds would mix the change of the build into that of the configuration.
	if id.Build != e.Build {
		return fmt.Errorf("the build differs: the result was measured by raftmark %s (executable SHA-256 %s); "+
			"resume it with that executable, or start a new comparison", e.Manifest.Version, short(e.Build))
	}

	was := e.Manifest.Environment
	is := hostinfo.Environment(e.Dir, was.Placement)
	for _, c := range []struct {
		name    string
		was, is any
	}{
		{"the build differs: the SHA-256 of the nodes' executable", short(e.Nodes), short(id.Nodes)},
		{"the host differs: the hash of its name and machine ID", short(e.Host), short(id.Host)},
		{"the host differs: its kernel", was.Kernel, is.Kernel},
		{"the host differs: its CPU model", was.CPUModel, is.CPUModel},
		{"the host differs: its number of CPUs", was.CPUs, is.CPUs},
		{"the host differs: GOMAXPROCS", was.GOMAXPROCS, is.GOMAXPROCS},
		{"the host differs: its CPU quota", was.CPUQuota, is.CPUQuota},
		{"the host differs: its memory limit", was.MemoryLimitBytes, is.MemoryLimitBytes},
		{"the host differs: the file system", was.Filesystem, is.Filesystem},
	} {
		if c.was != c.is {
			return fmt.Errorf("%s is %v, and was %v", c.name, c.is, c.was)
		}
	}

	return nil
}

// checkHosts returns an error if a host of the nodes has changed.
func (e *earlier) checkHosts(now []result.Host) error {
	describe := func(hosts []result.Host) (texts []string) {
		for i := range hosts {
			h := &hosts[i].Environment
			texts = append(texts, fmt.Sprintf("%s: %d of %s, kernel %s", hosts[i].Name, h.CPUs, h.CPUModel, h.Kernel))
		}
		return texts
	}
	if was, is := describe(e.Manifest.Hosts), describe(now); !slices.Equal(was, is) {
		return fmt.Errorf("the hosts differ: they are %q, and were %q", is, was)
	}

	same := func(a, b float64) bool { return result.SameRoundTrip(a, b, result.JitterUs(e.Manifest.Hosts, now)) }
	for i, was := range e.Manifest.Hosts {
		if !slices.EqualFunc(was.RoundTripsUs, now[i].RoundTripsUs, same) {
			return fmt.Errorf("the round trips of host %s are %.0f µs, and were %.0f µs: start a new comparison", was.Name,
				now[i].RoundTripsUs, was.RoundTripsUs)
		}
	}
	return nil
}

// hostNames returns the names of the nodes' hosts in parentheses, after a space, or "" if there are none.
func (e *earlier) hostNames() string {
	var names []string
	for _, h := range e.Manifest.Hosts {
		if h.Node != 0 {
			names = append(names, h.Name)
		}
	}
	if len(names) == 0 {
		return ""
	}
	return " (" + strings.Join(names, ",") + ")"
}

// short abbreviates a hash.
func short(sum string) string { return fmt.Sprintf("%.16s", sum) }

// checkOptions returns an error unless o continues the same experiment.
func (e *earlier) checkOptions(o Options) error {
	if err := e.checkIdentity(o.Executable); err != nil {
		return err
	}
	if used := scenario.Duration(e.Used); o.Scenario.Budget <= used {
		return fmt.Errorf("budget %v: must exceed the %v that the result has used", o.Scenario.Budget, used)
	}

	stored, err := scenario.Parse(result.ScenarioFile, e.Scenario)
	if err != nil {
		return err
	}
	o.Scenario.Thresholds = stored.Thresholds // they do not change what is measured
	o.Scenario.Budget = e.Budget
	text, err := storedScenario(o.Scenario)
	if err != nil {
		return err
	}

	if !bytes.Equal(text, e.Scenario) {
		return fmt.Errorf("the scenario differs from its %s", result.ScenarioFile)
	}
	if elsewhere, err := o.elsewhere(); err != nil || elsewhere != e.Elsewhere {
		return cmp.Or(err, fmt.Errorf("--hosts%s, --system and their options must be as at first, with unchanged files",
			e.hostNames()))
	}
	return e.checkPrograms(o.Scenario)
}

// resume continues the experiment in a hidden subdirectory of its result, and then replaces all files together.
// If it fails without a safety violation, the result stays as it is, and the subdirectory is kept as evidence. Rounds
// that were completed before the disk was full are added.
func (o Options) resume(ctx context.Context) (outcome Outcome, err error) {
	dir := o.Dir
	e, unlock, err := openEarlier(dir)
	if err != nil {
		return Outcome{}, err
	}
	defer unlock()

	if err := e.checkOptions(o); err != nil {
		return Outcome{}, fmt.Errorf("resume %s: %w", dir, err)
	}

	o.Resume = false
	o.earlier = e
	o.Profile = e.Profile
	unchanged := fmt.Errorf("resume %s: no round was completed within the budget, so the result is unchanged", dir)
	var failed error
	err = atomicfile.ReplaceFiles(dir, func(fresh string) error {
		o.Dir = fresh
		outcome, failed = Run(ctx, o)
		if outcome.Dir == "" {
			return failed
		}
		outcome.Dir = dir

		switch {
		case outcome.Summary.Verdict == result.VerdictUnsafe && (failed == nil || opens(fresh)):
		case errors.Is(failed, experiment.ErrDiskFull) && e.extended && complete(fresh):
		case failed != nil:
			outcome.Dir = filepath.Join(dir, "failed-"+time.Now().UTC().Format("20060102T150405Z"))
			failed = errors.Join(failed, os.Rename(fresh, outcome.Dir))
			return fmt.Errorf("resume %s: the result is unchanged: %w", dir, failed)
		case !e.extended:
			return unchanged
		}
		return nil
	})
	if errors.Is(err, unchanged) {
		outcome.Summary = e.Summary
		outcome.DataDir = ""
		outcome.Noisy = false
		if outcome.Interrupted {
			err = nil
		}
	}

	if outcome.DataDir != "" {
		outcome.DataDir = filepath.Join(outcome.Dir, filepath.Base(outcome.DataDir))
	}
	if err == nil {
		err = errors.Join(failed, removeReplaced(dir))
	}
	return outcome, err
}

// opens reports whether dir has a readable result.
func opens(dir string) bool {
	_, err := result.Open(dir)
	return err == nil
}

// complete reports whether dir has a readable result with its checksums and without a failure.
func complete(dir string) bool {
	r, err := result.Open(dir)
	_, sumsErr := listed(dir)
	return err == nil && sumsErr == nil && !unrepairable(r.Summary)
}

// removeReplaced removes the checkpoint and the profiles that the result in dir no longer lists.
func removeReplaced(dir string) error {
	sums, err := listed(dir)
	if err != nil {
		return err
	}
	profiles, err := fs.Glob(os.DirFS(dir), "cpu-run*"+result.ProfileSuffix)
	for _, name := range append(profiles, result.CheckpointFile) {
		if sums[name] == "" {
			err = errors.Join(err, os.RemoveAll(filepath.Join(dir, name)))
		}
	}
	return err
}

// measureMore takes over the complete rounds and the calibration of an earlier result, and executes further runs.
func (b *bench) measureMore(ctx context.Context, e *earlier) error {
	b.calibration = e.Calibration
	if err := b.resumeSystems(ctx); err != nil {
		return err
	}
	if err := b.Resume(&e.Checkpoint, bytes.NewReader(e.records)); err != nil {
		return err
	}

	histories, err := historiesOf(e.Dir)
	for _, path := range histories {
		if !b.afterCheckpoint(path) {
			err = errors.Join(err, b.copyHistory(path))
		}
	}

	err = errors.Join(err, b.copyStreams(e.Result), b.Ops.Sync(), b.Writer.CopyLogs(e.Dir),
		b.Writer.WriteCalibration(e.Calibration))
	if err != nil {
		return fmt.Errorf("copy the earlier rounds: %w", err)
	}

	b.Deadline -= e.Used
	b.FitNextRound()
	return b.measureUntilDiskFull(ctx)
}

func (b *bench) copyHistory(path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	return b.Writer.WriteHistory(strings.TrimSuffix(filepath.Base(path), result.HistorySuffix), "",
		func(out io.Writer) error {
			_, err := io.Copy(out, file)
			return err
		})
}
