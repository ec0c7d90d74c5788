package calibrate

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/bench/host/datasync"
	"github.com/raftmark/raftmark/bench/host/hostinfo"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/poll"
)

// tempDirIn creates a temporary directory in dir, and removes it after the test.
func tempDirIn(t *testing.T, dir string) string {
	t.Helper()
	tempDir, err := os.MkdirTemp(dir, "raftmark-calibrate-*")
	need.Granted(t, "a writable "+dir, err)
	t.Cleanup(func() {
		if err := os.RemoveAll(tempDir); err != nil {
			t.Error(err)
		}
	})
	return tempDir
}

func TestTmpfsIsNotStableStorage(t *testing.T) {
	var s unix.Statfs_t
	if err := unix.Statfs("/dev/shm", &s); err != nil || s.Type != unix.TMPFS_MAGIC {
		t.Skipf("/dev/shm is not a tmpfs: %v", err)
	}
	dir := tempDirIn(t, "/dev/shm")
	c, err := Run(t.Context(), Options{Dir: dir, Each: 20 * time.Millisecond})
	if err != nil {
		t.Fatal(err)
	}
	if c.Storage.Verdict != "no stable storage: tmpfs" || c.DurabilityClass != DurabilityVolatile {
		t.Errorf("got storage verdict %q and durability class %s, want volatile tmpfs", c.Storage.Verdict, c.DurabilityClass)
	}

	// The latency alone must also reveal that the storage is volatile. A busy host preempts only a few of many writes, so
	// it does not move their median.
	var synced []time.Duration
	poll.Longer(t, "1000 synced writes", 20*time.Millisecond, func(each time.Duration) bool {
		synced, err = measureWrites(t.Context(), dir, overwriteBytes, each, datasync.File)
		return err != nil || len(synced) >= 1000
	})
	if err != nil {
		t.Fatal(err)
	}
	if verdict := judge(hostinfo.Place{}, synced); verdict == result.StorageHonest {
		t.Errorf("got the verdict %q for a median of %v, want syncs on tmpfs to be faster than %v",
			verdict, quantile(slices.Sorted(slices.Values(synced)), 0.5), honestSyncMin)
	}
}

// overlayEnv names the directory that the test binary inspects when it is re-executed in a mount namespace.
const overlayEnv = "RAFTMARK_CALIBRATE_OVERLAY"

func TestOverlayOnTmpfsIsNotStableStorage(t *testing.T) {
	if dir := os.Getenv(overlayEnv); dir != "" {
		p := hostinfo.PlaceOf(dir)
		if p.Filesystem != "overlay on tmpfs" || judge(p, []time.Duration{time.Second}) != "no stable storage: tmpfs" {
			t.Errorf("got storage description %+v, want an overlay on tmpfs that is not stable storage", p)
		}
		return
	}

	dir := t.TempDir()
	script := `mount -t tmpfs none "$1" && cd "$1" && mkdir lower upper work merged &&
		mount -t overlay overlay -o lowerdir=lower,upperdir="$1/upper",workdir=work merged || exit 77
		exec "$2" -test.run '^TestOverlayOnTmpfsIsNotStableStorage$'`
	testBinary, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command("unshare", "--user", "--map-root-user", "--mount", "true").CombinedOutput(); err != nil {
		t.Skipf("the host lacks mount namespaces: %v: %s", err, out)
	}

	cmd := exec.Command("unshare", "--user", "--map-root-user", "--mount", "sh", "-c", script, "sh", dir, testBinary)
	cmd.Env = append(os.Environ(), overlayEnv+"="+filepath.Join(dir, "merged"))
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() == 77 {
		t.Skipf("cannot mount: %v: %s", err, out)
	}
	if err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

func TestFilesystemOfTempDirIsDetected(t *testing.T) {
	p := hostinfo.PlaceOf(t.TempDir())
	t.Logf("%+v", p)
	if p.Filesystem == "" {
		t.Errorf("got %+v, want a file system type", p)
	}
	if p.WriteCache != "" && !slices.Contains([]string{"write back", "write through"}, p.WriteCache) {
		t.Errorf("got write cache mode %q, want write back or write through", p.WriteCache)
	}
}
