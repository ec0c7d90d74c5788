package main

import (
	"context"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/race"
)

func TestOverviewIsSizedByItsFirstCalibration(t *testing.T) {
	race.SkipSequential(t)
	for _, c := range []struct {
		fsyncUs           float64
		args, want, sized string
	}{
		{100, "", `[1024] [1024] 400ms ""`, ""},
		{5000, "", `[4096] [4096] 400ms "16"`, "4,096 clients"},
		{10_000, "", `[4096] [4096] 400ms "16"`, "4,096 clients"},
		{30_000, "", `[8192] [8192] 1s "16"`, "16 connections"},
		{100, "-L sync_delay=30ms", `[8192] [8192] 1s "16"`, "16 connections"},
		{30_000, "-L sync=none", `[1024] [1024] 400ms ""`, ""},
		{30_000, "-c 32 --conns 2 -w 1s", `[32] [32] 1s "2"`, ""},
	} {
		ran := map[string]scenario.Scenario{}
		cmd := newOverviewCommand(func(_ context.Context, o bench.Options) (bench.Outcome, error) {
			if err := o.Scenario.Validate(); err != nil || (o.Calibration == nil) != (len(ran) == 0) {
				t.Errorf("%s: got the error %v and the calibration %v", o.Scenario.Name, err, o.Calibration)
			}
			ran[o.Scenario.Name] = o.Scenario

			summary := result.Summary{Verdict: result.VerdictOK}
			summary.Arms = []result.Arm{{Closed: []result.ClosedPoint{{PerS: 100_000}}}}
			summary.Calibration.FsyncUs = result.Quantiles{N: 20, P50: &c.fsyncUs}
			return bench.Outcome{Dir: o.Dir, Summary: summary}, nil
		})

		dir := t.TempDir()
		cmd.SetArgs(append(strings.Fields(c.args), "--no-faults", "-o", dir))
		cmd.SetOut(io.Discard)
		cmd.SetErr(io.Discard)
		if err := cmd.ExecuteContext(t.Context()); err != nil {
			t.Fatal(err)
		}

		capacity := ran[overview.Capacity]
		got := fmt.Sprintf("%v %v %v %q", ran[overview.Sustained].Capacity.Clients, capacity.Capacity.Clients,
			capacity.Open.Duration, capacity.Load.Conns)
		index, err := overview.Read(dir)
		sized := index.Sized[overview.Sustained]
		if err != nil || got != c.want || !strings.Contains(sized, c.sized) || (sized == "") != (c.sized == "") {
			t.Errorf("fsync %g µs, %q: got %s, %q and %v, want %s and %q",
				c.fsyncUs, c.args, got, sized, err, c.want, c.sized)
		}
	}
}

func TestOverviewDryRunSaysWhatTheRoundTripChanges(t *testing.T) {
	parts, _ := overviewParts(t, "-L", "rtt=60ms")
	if notes := fmt.Sprint(parts[overview.Sustained].flags.notes); !strings.Contains(notes, "2,400 clients") {
		t.Errorf("got the notes %s, want more clients", notes)
	}
}

func TestOverviewBaselineHasEnoughOperations(t *testing.T) {
	for args, want := range map[string]string{
		"":                   "1s",
		"-r 250/s":           "4s",
		"-r 50/s":            "6s",
		"-L sync_delay=20ms": "2s",
		"-r 50/s -d 10s":     "10s",
	} {
		parts, _ := overviewParts(t, strings.Fields(args)...)
		if got := parts[overview.Standard].Steady.String(); got != want {
			t.Errorf("%q: got a steady phase of %s, want %s", args, got, want)
		}
	}
}
