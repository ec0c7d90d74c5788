package agent

import (
	"bufio"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/internal/script"
)

// Two hosts share a cache directory, and both find it empty. The slower one must neither replace the program that the
// other one runs, nor open it for writing, which makes an exec fail with ETXTBSY.
func TestConcurrentUploadLeavesTheInstalledProgramAlone(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	program := filepath.Join(t.TempDir(), "raftmark")
	script.Write(t, program, "true")
	builds, err := pack(Options{Program: program})
	check(err)

	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	begin := func() (finish func()) {
		sh := exec.CommandContext(t.Context(), "sh", "-c", builds.script(""))
		in, err := sh.StdinPipe()
		check(err)
		out, err := sh.StdoutPipe()
		check(err)
		check(sh.Start())

		for lines := bufio.NewScanner(out); lines.Scan() && !strings.HasPrefix(lines.Text(), wanted); {
		}
		return func() {
			_, err := in.Write(builds[0].packed)
			check(err)
			check(sh.Wait())
		}
	}

	finishFirst := begin()
	finishSecond := begin()
	finishFirst()

	watch, err := unix.InotifyInit1(unix.IN_NONBLOCK | unix.IN_CLOEXEC)
	check(err)
	defer func() { _ = unix.Close(watch) }()

	cached := filepath.Join(os.Getenv("XDG_CACHE_HOME"), "raftmark", "raftmark-"+builds[0].hash[:16])
	_, err = unix.InotifyAddWatch(watch, cached, unix.IN_CLOSE_WRITE|unix.IN_DELETE_SELF)
	check(err)

	finishSecond()
	if n, _ := unix.Read(watch, make([]byte, 4096)); n > 0 {
		t.Error("the second upload replaced the program, or opened it for writing")
	}
}
