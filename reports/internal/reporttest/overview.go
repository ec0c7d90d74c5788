package reporttest

import (
	"cmp"
	"errors"
	"path/filepath"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/resulttest"
)

// Overview configures a synthetic result of "raftmark bench overview", which consists of several experiments (parts).
type Overview struct {
	Search resulttest.SaturationOptions
	// Standard is the verdict of the "standard" part. Loaded modifies the result of the "loaded" part.
	Standard result.Verdict
	Loaded   func(*result.Summary, *[]result.Trial)
	// QUIC is the latency of QUIC as a multiple of that of TCP and TLS, whose median commit takes 800 µs. 0 means 1.25.
	QUIC float64
	// Released omits what the overviews of earlier releases lack: "latency", "capacity", hints and the fixed rate.
	Released bool
	// Sustained replaces the search with the part "sustained", and gives "capacity" an open loop at three rates. QUIC
	// does not carry the last one.
	Sustained bool
	// SustainedClients is the configured number of clients of that part. 0 means 32.
	SustainedClients float64
	// Compared makes the overview compare the transports, without the parts that need a search.
	Compared bool
	// Latency and Capacity, if set, change each arm of those parts.
	Latency, Capacity func(*result.Arm)
	// Peak is the peak throughput of QUIC as a multiple of that of TCP and TLS. 0 means 1.
	Peak float64
	// Kills, if set, changes each trial of the part "standard".
	Kills func(*result.Trial)
	// Killed lists the transports of the part "standard". The default is only TCP.
	Killed []string
	// Paused gives that part a pause of the leader, instead of the arms with and without disconnect hints that it had up
	// to 0.6.0. Its nodes use the hints unless NoHints is set. The heavy load then has pauses in the same arms.
	Paused, NoHints bool
	// Findings has further findings for the parts "latency" and "capacity", by the name of the part.
	Findings map[string][]result.Finding
}

// Write writes the overview to dir, and its parts to sibling directories.
func (o Overview) Write(dir string) error {
	index := overview.Index{Parts: map[string]string{}}
	part := func(name string) string {
		index.Parts[name] = "a-" + name
		return filepath.Join(dir, "..", index.Parts[name])
	}
	standard := Small()
	loaded := Small()
	latency := Small()
	standard.Verdict = o.Standard
	loaded.Arms = []string{"transport=tcp"}
	loaded.Amend = o.Loaded

	matrix := Matrix{Axes: []string{"batching=off,on", "pipelining=off,on", "rtt=0,10ms"}, Runs: 3}
	var errs []error
	if !o.Released {
		standard.Arms = o.killedArms()
		if o.Paused {
			standard.More = []string{faultkind.LeaderPause}
			loaded.Kind, loaded.Arms = faultkind.LeaderPause, standard.Arms
		}
		standard.Amend = func(s *result.Summary, trials *[]result.Trial) {
			o.configureFailures(s)
			for i := 0; o.Kills != nil && i < len(*trials); i++ {
				o.Kills(&(*trials)[i])
			}
		}
		matrix.Axes = matrix.Axes[:2]
		matrix.Edit = addFixedRate
		latency.Arms = []string{"transport=tcp", "transport=tls", "transport=quic"}
		latency.Amend = o.setLatencies
		capacity := Matrix{
			Axes:  []string{"transport=tcp,tls,quic"},
			Runs:  5,
			Noise: .01,
			Edit:  o.throughClientPort,
			Amend: func(s *result.Summary) { o.complete(overview.Capacity, s) },
		}
		errs = append(errs, resulttest.Write(part(overview.Latency), latency), capacity.Write(part(overview.Capacity)))
	}

	if o.Standard == result.VerdictInvalid {
		standard.Amend = inAllArms(standard.Amend)
	}

	if o.Compared {
		index.Compared = "transport"
		index.Omitted = map[string]string{}
		for _, name := range []string{overview.Standard, overview.Throughput, overview.Batching, overview.Loaded} {
			index.Omitted[name] = "The part " + name + " is left out."
		}
		return errors.Join(append(errs, index.Write(dir))...)
	}

	if o.Sustained {
		sustained := Matrix{Axes: []string{"transport=tcp"}, Runs: 1, Edit: o.lasting}
		errs = append(errs, sustained.Write(part(overview.Sustained)))
	} else {
		errs = append(errs, resulttest.WriteSaturation(part(overview.Throughput), o.Search))
	}

	return errors.Join(append(errs, resulttest.Write(part(overview.Standard), standard),
		matrix.Write(part(overview.Batching)), resulttest.Write(part(overview.Loaded), loaded), index.Write(dir),
	)...)
}

// complete adds the findings of a part that has an arm for each transport.
func (o Overview) complete(part string, s *result.Summary) {
	for _, f := range o.Findings[part] {
		s.Findings = append(s.Findings, f)
		if f.Severity.Fails() {
			s.Verdict = result.VerdictInvalid
		}
	}
}

func (o Overview) throughClientPort(a *result.Arm) {
	if a.Name == "transport=quic" {
		for _, run := range a.ClosedRuns { // the last is also a.Closed
			run[0].PerS *= cmp.Or(o.Peak, 1)
		}
	}

	a.Config["capacity"] = map[string]any{"clients": []any{32.0}}
	a.Config["load"] = map[string]any{"key_dist": "hashed"}
	a.Config["steady"] = "2s"
	a.Safety.Acked = 500_000
	if o.Sustained {
		addCurve(a)
	}
	if o.Capacity != nil {
		o.Capacity(a)
	}
}

// lasting makes an arm a closed loop of 30 s, with 90,000 ops/s and a p99 of 30 ms.
func (o Overview) lasting(a *result.Arm) {
	a.Config["capacity"] = map[string]any{"clients": []any{cmp.Or(o.SustainedClients, 32)}}
	a.Config["steady"] = "30s"
	a.Closed[0].PerS = 90_000
	a.Closed[0].P99Us = new(30_000.0)
	a.ClosedRuns = [][]result.ClosedPoint{a.Closed}
}

// addCurve adds the CPU time, and two runs of an open loop. At 10,000 ops/s, their medians are 1 and 4 ms.
func addCurve(a *result.Arm) {
	for _, run := range a.ClosedRuns {
		run[0].CPUUsPerOp = 2e6 / run[0].PerS
	}

	a.Config["open"] = map[string]any{"duration": "400ms"}
	for _, slowness := range []float64{1, 4} {
		var points []result.OpenPoint
		for _, perS := range []float64{10_000, 50_000, 90_000} {
			p := result.OpenPoint{OfferedPerS: perS, AchievedPerS: perS, P50Us: slowness * perS / 10, Runs: 1, Held: 1}
			p.P99Us = 5 * p.P50Us
			if a.Name == "transport=quic" && perS == 90_000 {
				p.AchievedPerS = 70_000
				p.Held = 0
			}
			points = append(points, p)
		}
		a.OpenRuns = append(a.OpenRuns, points)
	}
	a.Open = result.OpenMedians(a.OpenRuns)
}

// inAllArms extends amend, which may be nil, to give every arm the findings of the first.
func inAllArms(amend func(*result.Summary, *[]result.Trial)) func(*result.Summary, *[]result.Trial) {
	return func(s *result.Summary, trials *[]result.Trial) {
		for i := range s.Arms {
			s.Arms[i].Validity = s.Arms[0].Validity
		}
		if amend != nil {
			amend(s, trials)
		}
	}
}

func (o Overview) killedArms() (arms []string) {
	if o.Killed == nil {
		o.Killed = []string{"tcp"}
	}
	prefixes := []string{"disconnect_hints=false,", "disconnect_hints=true,"}
	if o.Paused {
		prefixes = []string{""}
	}
	for _, prefix := range prefixes {
		for _, transport := range o.Killed {
			arms = append(arms, prefix+"transport="+transport)
		}
	}
	return arms
}

// configureFailures adds the disconnect hints and the faults to the settings of each arm.
func (o Overview) configureFailures(s *result.Summary) {
	for _, a := range s.Arms {
		var plans []any
		for _, f := range a.Faults {
			plans = append(plans, map[string]any{"kind": f.Kind})
		}
		a.Config["faults"] = plans
		_, a.Config["transport"], _ = strings.Cut(a.Name, "transport=")
		a.Config["system"] = "raftmark"
		a.Config["raft"] = map[string]any{"disconnect_hints": !o.NoHints && !strings.Contains(a.Name, "hints=false")}
	}
}

// addFixedRate adds an open loop of 1000 ops/s, whose median is 11 ms with pipelining and 16 ms without.
func addFixedRate(a *result.Arm) {
	point := result.OpenPoint{OfferedPerS: 1e3, AchievedPerS: 1e3, P50Us: 11e3, P99Us: 20e3, N: 400, Runs: 1, Held: 1}
	if strings.Contains(a.Name, "pipelining=off") {
		point.P50Us = 16_000
	}
	if capacity := a.Closed[0].PerS; capacity < point.OfferedPerS {
		point.AchievedPerS = capacity
		point.Held = 0
	}
	a.Open = []result.OpenPoint{point}
	a.OpenRuns = [][]result.OpenPoint{a.Open, a.Open, a.Open}
}

// setLatencies gives each transport six runs, which differ by up to 5%.
func (o Overview) setLatencies(s *result.Summary, trials *[]result.Trial) {
	for i := range *trials { // the real part has no faults, and so none of their errors
		(*trials)[i].Unknown = 0
	}

	quantiles := func(p50 float64) result.Quantiles {
		return result.Quantiles{
			N:    4000,
			Min:  new(p50 / 2),
			P50:  &p50,
			P90:  new(2 * p50),
			P99:  new(3 * p50),
			P999: new(5 * p50),
			Max:  new(6 * p50),
		}
	}

	for i := range s.Arms {
		a := &s.Arms[i]
		us := 800.0
		a.Wire = &result.WirePerCommit{Commits: 4000, Messages: 4, Bytes: 400}
		if a.Name == "transport=quic" {
			a.Wire.Bytes = 900
			us *= cmp.Or(o.QUIC, 1.25)
		}

		a.StagesUs["answered"], a.Steady.CommitUs = quantiles(us), quantiles(us)
		a.Steady.ResponseUs, a.Steady.WriteResponseUs = quantiles(1.4*us), quantiles(1.5*us)
		a.Steady.ReadResponseUs = quantiles(us / 2)
		a.SteadyRuns = nil
		for run := range 6 {
			us := us * (1 + .01*float64((run+i)%6))
			a.SteadyRuns = append(a.SteadyRuns, result.SteadyRun{
				Run:             run + 1,
				OfferedPerS:     100,
				AchievedPerS:    100,
				ResponseUs:      quantiles(1.4 * us),
				CommitUs:        quantiles(us),
				WriteResponseUs: quantiles(1.5 * us),
				ReadResponseUs:  quantiles(us / 2),
			})
		}

		if o.Latency != nil {
			o.Latency(a)
		}
	}

	o.complete(overview.Latency, s)
}
