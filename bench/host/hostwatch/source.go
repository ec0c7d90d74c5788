package hostwatch

import (
	"bufio"
	"debug/buildinfo"
	"encoding/json"
	"os/exec"
	"time"

	"github.com/raftmark/raftmark/bench/host/child"
	"github.com/raftmark/raftmark/bench/host/program"
)

// startupMax bounds the wait for the monitoring process.
const startupMax = time.Second

// Options configure the process that monitors a host.
type Options struct {
	// Address selects the network interface whose bytes are counted. Default: none.
	Address string `json:",omitempty"`
	// Siblings are the processes that run other parts of the benchmark. If they are visible on this host, they and their
	// descendants count neither as Sample.Own nor as Sample.Others.
	Siblings []ProcessID `json:",omitempty"`
	// Neighbors are the Siblings that run on this host's kernel. If one is invisible, as in another container, its CPU
	// time cannot be distinguished from that of other processes, and the samples are blind.
	Neighbors []ProcessID `json:",omitempty"`
	// SharesKernel omits pauses and disk stalls, which the monitor of a sibling records. That saves its frequent wakeups.
	SharesKernel bool `json:",omitempty"`
}

// Source starts to pass the samples of a host to add, and calls ended after the last. It reports false if it cannot.
type Source func(add func(Sample), ended func()) (stop func(), ok bool)

// Local returns the source that runs [Main] in a child process. It fails unless executable is raftmark.
func Local(executable string, o Options) Source {
	return func(add func(Sample), ended func()) (func(), bool) {
		image, err := program.Image(executable)
		if err != nil {
			return nil, false
		}
		info, err := buildinfo.ReadFile(image)
		if err != nil || info.Path != "github.com/raftmark/raftmark/cmd/raftmark" {
			return nil, false
		}

		options, _ := json.Marshal(o) // it has only plain values
		return outputOf(exec.Command(executable, program.HostWatch, string(options)))(add, ended)
	}
}

// outputOf returns the source that decodes the output of a command.
func outputOf(cmd *exec.Cmd) Source {
	return func(add func(Sample), ended func()) (func(), bool) {
		_, out, err := child.Pipes(cmd)
		if err != nil {
			return nil, false
		}

		// Wait for the first line, so that the process does not start up during the measurement.
		output := bufio.NewReader(out)
		_ = out.SetReadDeadline(time.Now().Add(startupMax))
		_, _ = output.Peek(1) // a lasting error stops the decoder too
		_ = out.SetReadDeadline(time.Time{})

		done := make(chan struct{})
		go func() {
			defer close(done)
			for lines := json.NewDecoder(output); ; {
				var s Sample
				if lines.Decode(&s) != nil {
					break
				}
				add(s)
			}
			ended()
			_, _ = out.Close(), cmd.Wait() // the samples stay valid, whatever the exit status
		}()
		return func() { _ = cmd.Process.Kill(); <-done }, true
	}
}
