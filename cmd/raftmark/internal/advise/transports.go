package advise

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
)

// transportsScenario measures commit latency over each transport in interleaved runs.
const transportsScenario = `name: advise
placement: netns
link: {delay: %s, jitter: %s, loss: %g, bandwidth: %s}
load: {rate: 200/s, payload: 128B, key_dist: sequential, read_share: 0, timeout: 10s}
warmup: 2s
steady: 8s
runs: 4
allow_volatile: true # it compares transports in the temporary directory, which may be on tmpfs
axes: {transport: [tls, quic]}
`

// Lab returns a function that benchmarks the transports on an emulated network. executable is the path of the
// raftmark that runs the scenario. The results are written to a temporary directory.
func Lab(executable string) func(context.Context, Network) ([]Transport, error) {
	return func(ctx context.Context, n Network) (all []Transport, err error) {
		dir, err := os.MkdirTemp("", "raftmark-advise-")
		if err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()

		file := filepath.Join(dir, "advise.yaml")
		out := filepath.Join(dir, "out")
		text := fmt.Sprintf(transportsScenario, n.RoundTrip/2, n.Jitter/2, n.Loss, scenario.Bandwidth(n.Bandwidth))
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			return nil, err
		}

		cmd := program.Pin(exec.CommandContext(ctx, executable, "bench", file, "-o", out, "-q"))
		cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) } // lets raftmark stop its children
		cmd.WaitDelay = time.Minute
		said, runErr := cmd.CombinedOutput()
		measured, err := result.Open(out)
		if err != nil || ctx.Err() != nil {
			return nil, errors.Join(runErr, fmt.Errorf("raftmark bench: %s", lastLine(said)))
		}

		for i := range measured.Summary.Arms {
			t, err := transportOf(&measured.Summary.Arms[i])
			if err != nil {
				return nil, fmt.Errorf("%w: %s", err, lastLine(said))
			}
			t.Invalid = measured.Summary.Verdict != result.VerdictOK
			all = append(all, t)
		}
		return all, nil
	}
}

// lastLine returns the last line of a program's output, which holds its error message.
func lastLine(said []byte) string {
	lines := strings.Split(strings.TrimSpace(string(said)), "\n")
	return strings.TrimPrefix(lines[len(lines)-1], "raftmark: ")
}

func transportOf(arm *result.Arm) (Transport, error) {
	if arm.Steady == nil || arm.Steady.ResponseUs.P99 == nil {
		return Transport{}, errors.New("too few commits")
	}
	t := Transport{Name: strings.TrimPrefix(arm.Name, "transport="), P99: *arm.Steady.ResponseUs.P99 / 1000}
	for _, run := range arm.SteadyRuns {
		if run.ResponseUs.P99 != nil {
			t.Runs = append(t.Runs, *run.ResponseUs.P99/1000)
		}
	}
	return t, nil
}
