package bench

import (
	"crypto/rand"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/need"
)

// smallDiskEnv names the mount point of the small disk, and nodesEnv the nodes' executable, in a test that was
// re-executed in a mount namespace.
const smallDiskEnv, nodesEnv = "RAFTMARK_TEST_SMALL_DISK", "RAFTMARK_TEST_NODES"

// onSmallDisk re-executes the test with a private tmpfs, and returns "". In that process, it returns the mount point.
func onSmallDisk(t *testing.T) (disk string) {
	t.Helper()
	if disk := os.Getenv(smallDiskEnv); disk != "" {
		need.Granted(t, "tmpfs", syscall.Mount("none", disk, "tmpfs", 0, "size=128m"))
		return disk
	}
	if out, err := exec.Command("unshare", "--user", "--map-root-user", "--mount", "true").CombinedOutput(); err != nil {
		t.Skipf("the host lacks mount namespaces: %v: %s", err, out)
	}

	nodes := endless(t, Scenario{}).Executable
	test, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("unshare", "--user", "--map-root-user", "--mount", test, "-test.run", "^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), smallDiskEnv+"="+t.TempDir(), nodesEnv+"="+nodes, "TMPDIR="+t.TempDir())
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
	return ""
}

// fill takes the last byte of a disk.
func fill(t *testing.T, disk string) {
	file, err := os.CreateTemp(disk, "other-program-*")
	if err != nil {
		t.Error(err)
		return
	}
	defer file.Close()
	for block := make([]byte, 1<<20); err == nil; {
		_, err = file.Write(block)
	}
}

func TestFullDiskKeepsTheCompleteRounds(t *testing.T) {
	need.FullSuite(t)
	for name, c := range map[string]struct {
		budget time.Duration
		greedy bool // the other program also takes the space of the ballast
	}{
		"runs":   {},
		"budget": {budget: time.Hour},
		"greedy": {greedy: true},
	} {
		t.Run(name, func(t *testing.T) {
			disk := onSmallDisk(t)
			if disk == "" {
				return
			}

			s := toyScenario(t)
			s.Faults = nil
			s.Runs = 100
			s.Budget = scenario.Duration(c.budget)
			s.Interleave = "rounds"
			s.Sync = "none"
			s.Warmup = scenario.Duration(100 * ms)
			s.Load.LagTolerance = scenario.Duration(time.Second)
			s.Axes = map[string][]string{"batching": {"on", "off"}}
			if err := s.Set("node.disk_reserve", "16MiB"); err != nil {
				t.Fatal(err)
			}

			var once sync.Once
			warned := false
			o := Options{Scenario: s, Dir: filepath.Join(disk, "r"), Executable: os.Getenv(nodesEnv), CalibrateEach: 10 * ms}
			o.Report = func(u Update) {
				warned = warned || (u.Urgent && strings.Contains(u.Note, experiment.ErrDiskFull.Error()))
				if u.Run > 2 && u.Arm != "" { // the first round has two runs
					once.Do(func() { fill(t, disk) })
				}
				if c.greedy && u.Phase == "write" {
					fill(t, disk)
				}
			}

			outcome, err := Run(t.Context(), o)
			if !errors.Is(err, experiment.ErrDiskFull) || !warned {
				t.Fatalf("got the error %v and a warning: %v; want both to name the full disk", err, warned)
			}
			if rescued := outcome.Dir != o.Dir; rescued != c.greedy {
				t.Errorf("the result is in %s: %v", outcome.Dir, err)
			}
			wantCompleteRounds(t, outcome.Dir)
		})
	}
}

// Discarding an unfinished round copies the operations of the complete ones, which needs as much space again.
func TestDiskIsFullIfItCannotTakeACopyOfTheOperations(t *testing.T) {
	need.FullSuite(t)
	disk := onSmallDisk(t)
	if disk == "" {
		return
	}

	b := &bench{Experiment: &experiment.Experiment{Dir: filepath.Join(disk, "r"), Scenario: Scenario{Runs: 2}}}
	var err error
	if b.Writer, err = result.Create(b.Dir); err == nil {
		b.Ops, err = b.Writer.NewOpsWriter()
	}
	for err == nil && b.Ops.Bytes() < 3*recordsFreeMin {
		err = b.Ops.Write(result.OpRow{Arm: rand.Text()})
	}
	if err == nil {
		err = os.WriteFile(filepath.Join(disk, "other"), make([]byte, int(b.FreeBytes())-2*recordsFreeMin), 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
	defer b.Ops.Abort()

	if err := b.measureUntilDiskFull(t.Context()); !errors.Is(err, experiment.ErrDiskFull) {
		t.Errorf("got %v with %.0f bytes free, want a full disk", err, b.FreeBytes())
	}
}

func wantCompleteRounds(t *testing.T, dir string) {
	t.Helper()
	r, err := result.Open(dir)
	if err != nil {
		t.Fatal(err)
	}

	has := func(code result.FindingCode) bool {
		return slices.ContainsFunc(r.Summary.Findings, func(f result.Finding) bool { return f.Code == code })
	}
	if !has(finding.RoundsKept) || has(finding.EndedEarly) || has(finding.DiskFull) {
		t.Errorf("got the findings %v, want only those of the complete rounds", r.Summary.Findings)
	}

	arms := r.Summary.Arms
	if arms[0].Steady == nil || arms[1].Steady == nil || len(arms[0].SteadyRuns) != len(arms[1].SteadyRuns) {
		t.Errorf("got %v, want the same rounds in both arms", arms)
	}
}
