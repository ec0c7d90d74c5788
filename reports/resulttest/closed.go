package resulttest

import (
	"fmt"
	"math"
	"math/rand/v2"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
)

// ClosedOptions configures a synthetic result that compares in-process systems with the baseline, a replicated log
// without Raft.
type ClosedOptions struct {
	Batch int // commands that each client sends at once
	Runs  int // default 3
	// Beaten makes raftmark faster than the baseline at the highest number of proposers.
	Beaten bool
	// Near makes raftmark reach 97% of the baseline's throughput at the highest number of proposers.
	Near bool
	// Cliff raises the open-loop p99.9 far above the p99, for all systems except the baseline.
	Cliff bool
	// Hints runs raftmark with disconnect_hints. If Default is also set, a raftmark arm without hints is appended.
	Hints, Default bool
}

// closedSystem describes one system in the fixture. Its slowdown relative to the baseline is given for one proposer
// (alone) and for many proposers (many).
type closedSystem struct {
	name        string
	alone, many float64
	outageMs    float64 // 0 if the system cannot tolerate a node failure
	openMax     float64 // maximum open-loop operations per second
	hints       bool    // disconnect_hints is enabled
}

func closedSystems(o ClosedOptions) []closedSystem {
	all := []closedSystem{
		{"floor", 1, 1, 0, math.Inf(1), false}, {"raftmark", 1.1, 1.25, 210, math.Inf(1), false},
		{"etcd-raft", 1.45, 2.3, 240, math.Inf(1), false}, {"hashicorp-raft", 1.9, 5.5, 330, 12_000, false},
		{"dragonboat", 1.6, 2.2, 300, math.Inf(1), false}, {"dragonboat-tan", 1.55, 1.9, 290, math.Inf(1), false},
		{"etcd", 4.5, 14, 420, 6000, false}, {"example", 3, 9, 500, 15_000, false},
	}

	if o.Hints {
		hinted := all[1]
		hinted.hints = true
		hinted.outageMs = 7
		if o.Default {
			all = append(all, all[1])
		}
		all[1] = hinted
	}
	return all
}

// WriteClosed writes a synthetic result with eight systems, of which the first is the baseline.
func WriteClosed(dir string, o ClosedOptions) error {
	if o.Runs == 0 {
		o.Runs = 3
	}

	manifest := fixedManifest(Options{}.WithDefaults())
	manifest.Name = "peers"
	manifest.Command = []string{"raftmark-peers"}
	manifest.Environment.Placement = "inproc"
	calibration := fixedCalibration(result.StorageHonest)
	summary := result.Summary{Verdict: result.VerdictOK, Calibration: calibration}
	var trials []result.Trial
	for i, system := range closedSystems(o) {
		arm := system.arm(o, rand.New(rand.NewPCG(5, uint64(i))))
		if system.outageMs > 0 {
			var own []result.Trial
			arm.Faults, own = system.stops(arm.Name)
			trials = append(trials, own...)
		}
		summary.Arms = append(summary.Arms, arm)
	}

	return stored{
		manifest: manifest,
		scenario: "name: peers\ndescription: A fixture.\n",
		summary:  summary,
		trials:   trials,
	}.write(dir)
}

func (c closedSystem) arm(o ClosedOptions, random *rand.Rand) result.Arm {
	arm := result.Arm{
		Name:       "system=" + c.name,
		Durability: result.DurabilityFsync,
		Config:     map[string]any{"nodes": 3, "system": c.name},
		Safety:     result.Safety{Linearizable: "unknown"},
		Validity:   []string{},
	}

	if c.hints {
		arm.Config["raft"] = map[string]any{"disconnect_hints": true}
		if o.Default {
			arm.Name += ",disconnect_hints=true"
		}
	}

	for range o.Runs {
		var points []result.ClosedPoint
		for _, payload := range []int{128, 1024} {
			for _, n := range []int{1, 8, 64, 256, 1024} {
				points = append(points, c.point(o, n, payload, random))
			}
		}
		arm.ClosedRuns = append(arm.ClosedRuns, points)
	}

	arm.Closed = arm.ClosedRuns[0]
	for _, rate := range []float64{5000, 20_000} {
		p := result.OpenPoint{
			OfferedPerS:  rate,
			AchievedPerS: min(rate, c.openMax),
			P50Us:        600 * c.alone,
			P99Us:        1500 * c.alone,
			N:            int(rate),
			Runs:         o.Runs,
			Held:         o.Runs,
		}

		if tail := 2000 * c.alone; c.name != "floor" {
			p.P999Us = &tail
			p.TailMax = 3
			p.Work = &result.OpenWork{
				LogFlushes:     12,
				LogMerges:      5,
				StateFlushes:   9,
				StateMerges:    3,
				LogCompactions: 6,
			}
		}

		if o.Cliff && p.P999Us != nil {
			*p.P999Us *= 4
		}
		if rate > c.openMax {
			p.Held = 0
			p.P50Us = 433_000
			p.P99Us = 877_000
			p.Why = fmt.Sprintf("achieved %.1f/s of %.1f/s offered: below 99 %%", c.openMax, rate)
		}
		arm.Open = append(arm.Open, p)
	}

	return arm
}

// point generates the closed-loop measurement of one load level. It models one fsync for all waiting commands, plus a
// processing time per command.
func (c closedSystem) point(o ClosedOptions, n, payload int, random *rand.Rand) result.ClosedPoint {
	const syncUs, costUs = 400.0, 2.5
	share := math.Log(float64(n)) / math.Log(1024)
	slower := c.alone*(1-share) + c.many*share
	if c.name == "raftmark" && n == 1024 {
		switch {
		case o.Beaten:
			slower = 1 / 1.3
		case o.Near:
			slower = 1 / .97
		}
	}

	us := (syncUs + costUs*float64(n)*(1+float64(payload)/2048)) * slower * (.98 + .04*random.Float64())
	p99 := 2.5 * us
	return result.ClosedPoint{
		Batch:        o.Batch,
		Proposers:    n,
		PayloadBytes: payload,
		PerS:         1e6 * float64(n) / us,
		N:            int64(1e6 * float64(n) / us),
		P50Us:        us,
		P99Us:        &p99,
		CPUUsPerOp:   6 * slower * (1 + 20/float64(n)),
		AllocsPerOp:  1 + slower,
	}
}

// stops generates the outages of ten failover trials.
func (c closedSystem) stops(arm string) ([]result.FaultSummary, []result.Trial) {
	const trials, second = 10, 1_000_000
	var all []result.Trial
	var outages []float64
	for i := range trials {
		from := int64(i+1) * 3 * second
		outage := c.outageMs * (.8 + .04*float64(i))
		outages = append(outages, outage)
		all = append(all, result.Trial{
			Arm:          arm,
			Kind:         faultkind.LeaderStop,
			Trial:        i + 1,
			Node:         uint64(1 + i%3),
			PhaseUs:      -1,
			CommandUs:    from,
			InjectUs:     from + 500,
			LastAckUs:    from - 200,
			DetectUs:     -1,
			ElectUs:      -1,
			CommitUs:     -1,
			FirstAckUs:   from - 200 + int64(outage*1000),
			RecoverUs:    -1,
			HealUs:       from + second,
			CaughtUpUs:   -1,
			EndUs:        from + second + 50_000,
			OutageMs:     outage,
			LeaderlessMs: -1,
			OK:           1500,
			FirstWriteUs: from - 200 + int64(outage*1000),
		})
	}

	low := outages[0]
	middle := outages[trials/2-1]
	high := outages[trials-1]
	return []result.FaultSummary{{
		Kind:     faultkind.LeaderStop,
		Trials:   trials,
		OutageMs: result.Quantiles{N: trials, Min: &low, P50: &middle, Max: &high},
		PhasesMs: map[string]result.Quantiles{},
	}}, all
}
