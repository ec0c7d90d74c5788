package elections

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"time"

	"github.com/raftmark/raftmark/bench/analysis"
	electionsim "github.com/raftmark/raftmark/bench/election"
	"github.com/raftmark/raftmark/bench/host/hostinfo"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/version"
)

// Name is the name of the study, used like a scenario name.
const Name = "elections"

// Options configures [Run].
type Options struct {
	// Study selects the simulations.
	Study electionsim.Options
	// Dir is the result directory, new or empty. Required.
	Dir string
	// Command is the command line for the manifest. Default: this process's command line.
	Command []string
	// Labels are recorded in the manifest. Default none.
	Labels map[string]string
}

// Run simulates the study and writes its result directory. If the summary is nil, nothing was written.
func Run(ctx context.Context, opts Options) (*result.Summary, error) {
	writer, err := result.Create(opts.Dir)
	if err != nil {
		return nil, err
	}

	before := hostinfo.Read("/")
	started := time.Now().UTC()
	study, err := electionsim.Run(ctx, opts.Study)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("election study: %w", err), os.Remove(opts.Dir))
	}

	build := version.Of()
	manifest := result.Manifest{
		Name:        Name,
		Started:     started,
		Finished:    time.Now().UTC(),
		Command:     opts.Command,
		Seed:        study.Options.Seed,
		Labels:      opts.Labels,
		Version:     build.Version,
		Commit:      build.Commit,
		Dirty:       build.Dirty,
		Environment: hostinfo.Environment(opts.Dir, "simulated"),
	}
	manifest.Environment.StealPercent = hostinfo.Read("/").Since(before).StealPercent

	summary := summaryOf(study)
	trials, hours := rowsOf(study)
	err = errors.Join(
		writer.WriteManifest(manifest),
		writer.WriteElections(settingsOf(study), trials, hours),
		writer.WriteSummary(summary),
		writer.WriteCI(summary, analysis.Tabulate(&result.Result{Summary: summary})),
		writer.Close(),
	)
	if err != nil {
		err = fmt.Errorf("write the result: %w", err)
	}

	return &summary, err
}

// summaryOf returns a summary that lists only the arms. Their measurements are written to separate files.
func summaryOf(s *electionsim.Study) result.Summary {
	summary := result.Summary{Schema: result.SummarySchema, Verdict: result.VerdictOK}
	for i := range s.Arms {
		a := &s.Arms[i]
		summary.Arms = append(summary.Arms, result.Arm{
			Name: a.Name,
			Config: map[string]any{
				"election.min": a.Timeouts.Min.String(),
				"election.max": a.Timeouts.Max.String(),
				"heartbeat":    a.Timeouts.Heartbeat().String(),
				"protocol":     a.Protocol.String(),
			},
		})
	}
	return summary
}

func settingsOf(s *electionsim.Study) result.Elections {
	o := s.Options
	d := s.Options.Disturbance
	e := result.Elections{
		TickUs:       float64(o.Tick) / 1e3,
		SteadyTickUs: float64(o.SteadyTick) / 1e3,
		TrialMaxMs:   inMs(o.TrialMax),
		RatePerS:     o.RatePerS,
		PauseEveryS:  d.PauseEvery.Seconds(),
		PauseMinMs:   inMs(d.PauseMin),
		PauseMaxMs:   inMs(d.PauseMax),
		PauseShape:   d.PauseShape,
		LossOneIn:    d.LossOneIn,
		LossDelayMs:  inMs(d.LossDelay),
		Points:       figurePoints(),
	}

	for i := range s.Arms {
		arm := armOf(&s.Arms[i])
		arm.TimeMs, arm.MeanMs, arm.Leaderless = timesOf(s.Trials[i])
		e.Arms = append(e.Arms, arm)
	}

	for i := range s.Steady {
		e.Steady = append(e.Steady, armOf(&s.Steady[i]))
	}
	return e
}

func inMs(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }

func armOf(a *electionsim.Arm) result.ElectionArm {
	arm := result.ElectionArm{
		Name:        a.Name,
		MinMs:       inMs(a.Timeouts.Min),
		MaxMs:       inMs(a.Timeouts.Max),
		HeartbeatMs: inMs(a.Timeouts.Heartbeat()),
		PreVote:     a.Protocol.PreVote,
		CheckQuorum: a.Protocol.CheckQuorum,
		Load:        a.Load,
		Priority:    string(a.Priorities),
		Ending:      string(a.Ending),
		Model:       a.Model.Name,
		OneWayMinMs: inMs(a.Model.OneWayMin),
		OneWayMaxMs: inMs(a.Model.OneWayMax),
		SyncMinMs:   inMs(a.Model.SyncMin),
		SyncMaxMs:   inMs(a.Model.SyncMax),
	}

	for _, g := range a.Groups {
		arm.Groups = append(arm.Groups, string(g))
	}
	return arm
}

// timesOf summarizes the times to elect a leader. A trial without a leader counts as infinitely long.
func timesOf(trials []electionsim.Trial) (q result.Quantiles, mean *float64, without int) {
	times := make([]float64, 0, len(trials))
	sum := 0.0
	for i := range trials {
		if t := &trials[i]; t.Elected() {
			times = append(times, inMs(t.Elect))
			sum += inMs(t.Elect)
			continue
		}
		times = append(times, math.Inf(1))
		without++
	}

	q = observe.QuantilesOf(times)
	for _, v := range []**float64{&q.Min, &q.P50, &q.P90, &q.P95, &q.P99, &q.P999, &q.Max} {
		if *v != nil && math.IsInf(**v, 1) {
			*v = nil
		}
	}

	if without == 0 && len(trials) > 0 {
		sum /= float64(len(trials))
		mean = &sum
	}
	return q, mean, without
}

// figurePoints returns the values that §9.3 of the Raft paper quotes for Figure 16.
func figurePoints() []result.ElectionPoint {
	return []result.ElectionPoint{
		{Group: result.ElectionRandomness, MinMs: 150, MaxMs: 150, What: "min", ValueMs: 10_000, AtLeast: true},
		{Group: result.ElectionRandomness, MinMs: 150, MaxMs: 155, What: "p50", ValueMs: 287},
		{Group: result.ElectionRandomness, MinMs: 150, MaxMs: 200, What: "max", ValueMs: 513},
		{Group: result.ElectionScale, MinMs: 12, MaxMs: 24, What: "mean", ValueMs: 35},
		{Group: result.ElectionScale, MinMs: 12, MaxMs: 24, What: "max", ValueMs: 152},
	}
}

func rowsOf(s *electionsim.Study) (trials []result.ElectionTrial, hours []result.ElectionHour) {
	for i := range s.Arms {
		for n := range s.Trials[i] {
			t := &s.Trials[i][n]
			trials = append(trials, result.ElectionTrial{
				Arm:      s.Arms[i].Name,
				Trial:    n + 1,
				PhaseUs:  t.Phase.Microseconds(),
				DetectUs: microsecondsOr(t.Detect),
				ElectUs:  microsecondsOr(t.Elect),
				CommitUs: microsecondsOr(t.Commit),
				Stands:   t.Stands,
				Terms:    t.Terms,
			})
		}
	}

	for i := range s.Steady {
		for n := range s.Hours[i] {
			h := &s.Hours[i][n]
			hours = append(hours, result.ElectionHour{
				Arm:       s.Steady[i].Name,
				Hour:      n + 1,
				LengthS:   s.Options.HourLength.Seconds(),
				Elections: h.Elections,
				Needless:  h.Spurious,
				Stands:    h.Stands,
				PreVotes:  h.PreVotes,
				WithoutUs: h.Without.Microseconds(),
			})
		}
	}

	return trials, hours
}

// microsecondsOr converts d to microseconds. It returns -1 for a negative d, which means "never".
func microsecondsOr(d time.Duration) int64 {
	if d < 0 {
		return -1
	}
	return d.Microseconds()
}
