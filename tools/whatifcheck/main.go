package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/whatif"
	"github.com/raftmark/raftmark/bench/result"
)

const settings, required = 20, 18

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "whatifcheck:", err)
		os.Exit(1)
	}
}

func run(args []string) (err error) {
	if len(args) != 3 {
		return errors.New("usage: whatifcheck DIR RAFTMARK SEED")
	}

	dir := args[0]
	program := args[1]
	var v whatif.Validation
	if v.Seed, err = strconv.ParseUint(args[2], 10, 64); err != nil {
		return err
	}

	random := rand.New(rand.NewPCG(v.Seed, 0))
	draw := func(lowMs, highMs float64) time.Duration { // log-uniform
		ms := lowMs * math.Pow(highMs/lowMs, random.Float64())
		return time.Duration(ms * float64(time.Millisecond)).Round(100 * time.Microsecond)
	}
	for range settings {
		fsync := draw(1, 32)
		rtt := draw(2, 64)
		rate := []int{50, 200, 600}[random.IntN(3)]
		base, baseline, baseErr := measure(dir, program, 0, 0, rate)
		r, target, err := measure(dir, program, fsync, rtt, rate)
		if err := errors.Join(baseErr, err); err != nil {
			return err
		}

		p, refusal := whatif.Predict(baseline, target.Hardware)
		v.Cases = append(v.Cases, whatif.Case{
			Baseline:    baseline,
			Target:      target.Hardware,
			PredictedUs: p.MedianUs,
			MeasuredUs:  target.MedianUs,
			Invalid:     base.Summary.Verdict != result.VerdictOK || r.Summary.Verdict != result.VerdictOK,
		})

		e := r.Manifest.Environment
		v.Host = fmt.Sprintf("%d CPUs (%s), data on %s", e.CPUs, e.CPUModel, e.Filesystem)
		fmt.Printf("fsync +%-7v rtt +%-7v %4d/s  predicted %6.1f ms  measured %6.1f ms  %+4.0f%%  %s\n", fsync, rtt, rate,
			p.MedianUs/1000, target.MedianUs/1000, 100*(p.MedianUs/target.MedianUs-1), r.Summary.Verdict)
		if refusal != nil {
			fmt.Println("  refused:", refusal)
		}
	}

	data, err := json.Marshal(v)
	if err == nil {
		err = os.WriteFile(filepath.Join(dir, "validation.json"), append(data, '\n'), 0o644)
	}

	a := v.Accuracy()
	fmt.Println(a)
	if err == nil && a.Within < required {
		err = fmt.Errorf("%d predictions are within the tolerance, want at least %d", a.Within, required)
	}
	return err
}

// measure benchmarks one combination of fsync latency, round-trip time and rate. It reuses an existing result.
func measure(dir, program string, fsync, rtt time.Duration, rate int) (*result.Result, whatif.Baseline, error) {
	dir = filepath.Join(dir, fmt.Sprintf("fsync%v-rtt%v-rate%d", fsync, rtt, rate))
	var out []byte
	if _, err := os.Stat(dir); err != nil { // ignore the exit status: an invalid run still writes a result
		out, _ = exec.Command(program, "bench", "quick", "--no-faults", "-q", "-w", "500ms", "-d", "3s", "-o", dir,
			"-r", fmt.Sprintf("%d/s", rate), "-L", fmt.Sprint("sync_delay=", fsync), "-L", fmt.Sprint("rtt=", rtt),
		).CombinedOutput()
	}

	r, err := result.Open(dir)
	if err == nil && len(r.Summary.Arms) != 1 {
		err = fmt.Errorf("%d arms, want 1", len(r.Summary.Arms))
	}

	var b whatif.Baseline
	if err == nil {
		b, err = whatif.BaselineOf(r, &r.Summary.Arms[0], whatif.Raftmark())
	}
	if err != nil {
		return nil, b, fmt.Errorf("%s: %w\n%s", dir, err, out)
	}
	return r, b, nil
}
