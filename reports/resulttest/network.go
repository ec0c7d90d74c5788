package resulttest

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
)

// NetworkOptions configures a synthetic study of transports over a grid of emulated networks. A stack is one transport
// configuration.
type NetworkOptions struct {
	RoundTripsMs []float64 // default 1, 10, 50
	LossPercent  []float64 // default 0, 1, 3
	Stacks       []string  // default tls/cubic, quic
	Payload      string    // default 128B
	Runs         int       // runs per stack; default 6
	// P99Ms returns a stack's p99 commit latency in a network, or 0 if the stack was not measured there. By default, QUIC
	// takes 1 ms longer, and packet loss delays TCP four times as much as QUIC.
	P99Ms func(stack string, roundTripMs, lossPercent float64) float64
	// Amend modifies the generated summary of a network before it is written.
	Amend func(roundTripMs, lossPercent float64, s *result.Summary)
}

func (o NetworkOptions) withDefaults() NetworkOptions {
	if len(o.RoundTripsMs) == 0 {
		o.RoundTripsMs = []float64{1, 10, 50}
	}
	if len(o.LossPercent) == 0 {
		o.LossPercent = []float64{0, 1, 3}
	}
	if len(o.Stacks) == 0 {
		o.Stacks = []string{"tls/cubic", "quic"}
	}

	o.Payload, o.Runs = cmp.Or(o.Payload, "128B"), cmp.Or(o.Runs, 6)
	if o.P99Ms == nil {
		o.P99Ms = func(stack string, roundTripMs, lossPercent float64) float64 {
			if stack == "tls/cubic" {
				return 3 + roundTripMs*(1+2*lossPercent)
			}
			return 4 + roundTripMs*(1+lossPercent/2)
		}
	}
	return o
}

// WriteNetworks writes a synthetic study to dir: one result per network, with only the files that reports/network
// reads.
func WriteNetworks(dir string, options NetworkOptions) error {
	o := options.withDefaults()
	for _, loss := range o.LossPercent {
		for _, rtt := range o.RoundTripsMs {
			cell := fmt.Sprintf("%s-rtt%gms-loss%g", o.Payload, rtt, loss)
			if err := o.write(filepath.Join(dir, "cells", cell), rtt, loss); err != nil {
				return err
			}
		}
	}
	return nil
}

func (o NetworkOptions) write(dir string, rtt, loss float64) error {
	summary := result.Summary{Verdict: result.VerdictOK, Calibration: fixedCalibration(result.StorageHonest)}
	for _, stack := range o.Stacks {
		if p99 := 1000 * o.P99Ms(stack, rtt, loss); p99 > 0 {
			summary.Arms = append(summary.Arms, o.arm(stack, rtt, loss, p99))
		}
	}

	if o.Amend != nil {
		o.Amend(rtt, loss, &summary)
	}

	manifest := fixedManifest(Options{Seed: 1})
	manifest.Name = "network-" + filepath.Base(dir)
	manifest.Command = []string{"raftmark", "study"}
	manifest.Environment.Placement = "netns"
	w, err := result.Create(dir)
	if err != nil {
		return err
	}

	scenario := fmt.Sprintf("name: %s\nplacement: netns\nlink: {delay: %gms, loss: %g}\n",
		manifest.Name, rtt/2, loss/100)
	err = errors.Join(w.WriteManifest(manifest), w.WriteScenario([]byte(scenario)), w.WriteSummary(summary))
	if err != nil {
		return fmt.Errorf("write fixture: %w", err)
	}

	kept := []string{result.ManifestFile, result.ScenarioFile, result.SummaryFile}
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		if !slices.Contains(kept, e.Name()) {
			err = errors.Join(err, os.Remove(filepath.Join(dir, e.Name())))
		}
	}
	return err
}

// arm generates an arm whose runs differ by up to 2% and whose outages grow with the round-trip time.
func (o NetworkOptions) arm(stack string, rtt, loss, p99 float64) result.Arm {
	const rate, runS, runN = 200, 8, 1600
	p50 := min(1000*rtt+1500, .9*p99)
	a := result.Arm{
		Name:       "stack=" + stack,
		Durability: result.DurabilityFsync,
		Config: map[string]any{
			"nodes":     3,
			"heartbeat": "50ms",
			"election":  map[string]any{"min": "150ms", "max": "300ms"},
			"link":      map[string]any{"delay": fmt.Sprintf("%gms", rtt/2), "loss": loss / 100},
			"load":      map[string]any{"payload": o.Payload, "rate": "200/s"},
		},
		Steady: &result.Steady{
			DurationS:    runS * float64(o.Runs),
			OfferedPerS:  rate,
			AchievedPerS: rate,
			OK:           int64(runN * o.Runs),
			ResponseUs:   ladder(runN*o.Runs, p50, p99),
			ServiceUs:    ladder(runN*o.Runs, .95*p50, p99),
		},
		Safety: result.Safety{Acked: 2000, Checkable: 2000, Linearizable: result.SafetyOK},
	}

	var kills, losses []float64
	for i := range o.Runs {
		spread := 1 + .02*(float64(i)/float64(max(1, o.Runs-1))-.5)
		a.SteadyRuns = append(a.SteadyRuns, result.SteadyRun{
			Run:          i + 1,
			OfferedPerS:  rate,
			AchievedPerS: rate,
			ResponseUs:   ladder(runN, p50, p99*spread),
		})

		late := ladder(20, 1000*rtt+200, 1000*rtt+900)
		a.Network = append(a.Network, result.Network{
			Run:             i + 1,
			Wire:            "relay",
			ConfiguredRTTUs: 1000 * rtt,
			RTTUs:           late,
			Packets:         40_000,
			Bytes:           5_000_000,
			LostByChance:    int64(400 * loss),
			CalmS:           runS,
			CalmElections:   int(loss) * i / 10,
			LateUs:          result.Lateness{P50: 30, P99: 400, Max: 2000},
			CPUSeconds:      2,
		})

		kills = append(kills, 220+2*rtt+20*float64(i))
		losses = append(losses, 260+3*rtt+25*float64(i))
	}

	a.Faults = []result.FaultSummary{
		{Kind: faultkind.LeaderKill, Trials: o.Runs, OutageMs: quantiles(kills)},
		{Kind: faultkind.HostLoss, Trials: o.Runs, OutageMs: quantiles(losses)},
	}
	return a
}
