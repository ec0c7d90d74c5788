//go:build !linux

package hostwatch

import (
	"io"
	"os"
	"os/exec"
	"runtime"
)

// seesKernel is set if samples include pauses, disk stalls, steal and throttling.
const seesKernel = false

// Main writes samples to out as JSON lines until a write fails, as it does once the parent process has exited.
// The first line is empty, and reports that the process is ready.
func Main(out io.Writer, _ Options, _ func() float64) error {
	return psWatcher{list: runPS, root: os.Getppid(), cpus: runtime.NumCPU()}.watch(out)
}

func runPS() ([]byte, error) {
	cmd := exec.Command("/bin/ps", "-A", "-o", "pid=", "-o", "ppid=", "-o", "time=", "-o", "ucomm=")
	cmd.Env = append(os.Environ(), "LC_ALL=C")
	return cmd.Output()
}
