package versus_test

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/versus"
)

// slowWhileBusy multiplies the p99 of each run over all of the time.
func slowWhileBusy(arm *result.Arm, factor float64) {
	for i := range arm.SteadyRuns {
		q := arm.SteadyRuns[i].ResponseUs
		q.P99 = new(factor * *q.P99)
		arm.SteadyRuns[i].Whole = &result.RunLatencies{ResponseUs: q}
	}
}

func wantGate(t *testing.T, c *versus.Comparison, metric string, want result.GateOutcome) string {
	t.Helper()
	got, lines, err := checkLimits(c, []gate.Limit{{Metric: metric, Most: 0.25}})
	if err != nil || got != want {
		t.Errorf("got outcome %s, %q and error %v, want outcome %s", got, lines, err, want)
	}
	return strings.Join(lines, "\n")
}

func TestDifferenceWithinTheCPUWaitIsNotRanked(t *testing.T) {
	gen := newResultGenerator(t)
	for slowdown, want := range map[float64]stats.Outcome{2: result.NotRanked, 8: stats.Worse} {
		fresh := gen.result(2, 8, slowdown)
		for _, arm := range fresh.Summary.Arms {
			for i := range arm.SteadyRuns {
				run := &arm.SteadyRuns[i]
				run.WithoutCPUWait = &result.RunLatencies{ResponseUs: result.Quantiles{P99: new(*run.ResponseUs.P99 / 3)}}
			}
		}

		c := compare(t, versus.Options{}, gen.result(1, 8, 1), fresh)
		if got := findRow(t, c, fresh.Summary.Arms[0].Name, "response.p99").Outcome; got != want {
			t.Errorf("%v times as slow: got the outcome %s, want %s", slowdown, got, want)
		}
	}
}

func TestLimitPassesOnAllOfTheTimeAndFailsOnTheUndisturbedTime(t *testing.T) {
	gen := newResultGenerator(t)
	for name, c := range map[string]struct {
		slowdown, busyBase, busyNew float64
		want                        result.GateOutcome
	}{
		"harmless disturbance":           {1, 1, 1.05, result.GatePassed},
		"slow only in disturbed time":    {1, 1, 50, result.GateInconclusive},
		"slow throughout":                {5, 1, 2, result.GateFailed},
		"a busy base hides a regression": {5, 5, 1, result.GateInconclusive},
	} {
		t.Run(name, func(t *testing.T) {
			base := gen.result(1, 8, 1)
			fresh := gen.result(2, 8, c.slowdown)
			for i := range base.Summary.Arms {
				slowWhileBusy(&base.Summary.Arms[i], c.busyBase)
				slowWhileBusy(&fresh.Summary.Arms[i], c.busyNew)
			}

			comparison := compare(t, versus.Options{}, base, fresh)
			held := c.want == result.GatePassed
			text := wantGate(t, comparison, "response.p99", c.want)
			if strings.Contains(text, "all of the time") != (c.want == result.GateInconclusive) {
				t.Errorf("got %q, want both outcomes if the limit is inconclusive", text)
			}
			if text := comparison.Text(); strings.Contains(text, "undisturbed time only") == held {
				t.Errorf("want a row for the undisturbed time only if it differs materially, got\n%s", text)
			}

			// A busy host alone makes no metric better or worse.
			got := findRow(t, comparison, "transport=tcp", "response.p99").Outcome
			if (got == stats.Worse) != (c.want == result.GateFailed) || got == stats.Better {
				t.Errorf("got the verdict %q", got)
			}

			base.Summary.Arms[1] = fresh.Summary.Arms[1]
			arms, err := versus.CompareArms(base, versus.Options{})
			if err != nil {
				t.Fatal(err)
			}
			wantGate(t, arms, "response.p99", c.want)
		})
	}
}

func TestLimitOnWritesCoversAWriteOnlyArm(t *testing.T) {
	r := newResultGenerator(t).result(1, 8, 1)
	r.Summary.Arms[0].Config["load"] = map[string]any{"read_share": 0.0}
	r.Summary.Arms[0].Steady.ReadResponseUs = result.Quantiles{}
	for i, run := range r.Summary.Arms[1].SteadyRuns {
		r.Summary.Arms[1].SteadyRuns[i].WriteResponseUs = run.ResponseUs
	}

	c, err := versus.CompareArms(r, versus.Options{})
	if err != nil {
		t.Fatal(err)
	}
	wantGate(t, c, "write_response.p50", result.GatePassed)
}

func TestLimitOnOneOperationCoversTwoArmsThatHaveNoOther(t *testing.T) {
	gen := newResultGenerator(t)
	for name, readShare := range map[string]float64{"write_response.p99": 0, "read_response.p99": 1} {
		base := gen.result(1, 8, 1)
		fresh := gen.result(2, 8, 10)
		for _, r := range []*result.Result{base, fresh} {
			for _, arm := range r.Summary.Arms {
				arm.Config["load"] = map[string]any{"read_share": readShare}
				arm.Steady.ReadResponseUs = result.Quantiles{}
				for i := range arm.SteadyRuns {
					arm.SteadyRuns[i].ReadResponseUs = result.Quantiles{}
					arm.SteadyRuns[i].WriteResponseUs = result.Quantiles{}
				}
			}
		}

		wantGate(t, compare(t, versus.Options{}, base, fresh), name, result.GateFailed)
	}
}

func TestBusyHostDoesNotExcuseDiskUse(t *testing.T) {
	r := newResultGenerator(t).result(1, 8, 1)
	for side, arm := range r.Summary.Arms {
		for i := range arm.SteadyRuns {
			arm.SteadyRuns[i].DiskBytes = float64(1000*(1+side) + i)
			arm.SteadyRuns[i].Disturbed = i > 0
		}
	}

	c, err := versus.CompareArms(r, versus.Options{})
	if err != nil {
		t.Fatal(err)
	}
	wantGate(t, c, "disk_use", result.GateFailed)
}

func TestLimitDoesNotPassWithoutTheRunsThatAreBounds(t *testing.T) {
	gen := newResultGenerator(t)
	for _, late := range []int{5, 8} {
		base, fresh := gen.result(1, 8, 1), gen.result(2, 8, 1)
		for _, r := range []*result.Result{base, fresh} {
			r.Summary.Arms = r.Summary.Arms[:1]
			r.Summary.Arms[0].Faults = nil
			r.Summary.Arms[0].Steady.Inflated = "p99"
			r.Trials = nil
			for i := range late {
				r.Summary.Arms[0].SteadyRuns[i].Inflated = "p99"
			}
		}
		for i := range late {
			*fresh.Summary.Arms[0].SteadyRuns[i].ResponseUs.P99 *= 11
		}

		c := compare(t, versus.Options{}, base, fresh)
		wantGate(t, c, "response.p50", result.GatePassed)
		wantGate(t, c, "response.p99", result.GateInconclusive)
		wantGate(t, c, "", result.GateInconclusive)
	}
}

func TestRowWithTwoValuesDoesNotClaimThatOneIsMissing(t *testing.T) {
	gen := newResultGenerator(t)
	for want, edit := range map[string]func(*result.Arm){
		"a value is only a bound": func(a *result.Arm) {
			a.Steady.Inflated = "p99"
			for i := range a.SteadyRuns {
				a.SteadyRuns[i].Inflated = "p99"
			}
		},
		"a value is pooled": func(a *result.Arm) { a.SteadyRuns[0].ResponseUs.P99 = nil },
	} {
		fresh := gen.result(2, 3, 1)
		fresh.Summary.Arms[0].Steady.ResponseUs.P99 = new(4e3)
		edit(&fresh.Summary.Arms[0])
		text := compare(t, versus.Options{}, gen.result(1, 3, 1), fresh).Text()
		if !strings.Contains(text, want) || strings.Contains(text, "run has a value") {
			t.Errorf("want %q as the reason, got\n%s", want, text)
		}
	}
}

func TestNoLimitPassesAgainstAnArmThatWasBusyThroughout(t *testing.T) {
	r := newResultGenerator(t).result(1, 8, 1)
	base := &r.Summary.Arms[0]
	base.Steady.Disturbed = true
	for i := range base.SteadyRuns {
		base.SteadyRuns[i].Disturbed = true
	}

	c, err := versus.CompareArms(r, versus.Options{})
	if err != nil {
		t.Fatal(err)
	}
	wantGate(t, c, "response.p50", result.GateInconclusive)
}
