package election

import (
	"cmp"
	"runtime"
	"time"

	"github.com/raftmark/raftmark/internal/valid"
)

// Options configure a study. Zero fields select the defaults.
type Options struct {
	// Seed is the source of all randomness. Default 1.
	Seed uint64
	// Trials is the number of crashes per simulated configuration (arm). Default 1000, as in the Raft paper. Estimating a
	// p99 needs at least 368 trials. More trials give narrower confidence intervals and take longer.
	Trials int
	// TrialsWithoutRandomness replaces Trials for arms with a fixed election timeout, whose trials are long. Default a
	// tenth of Trials, as in the paper.
	TrialsWithoutRandomness int
	// Hours is the number of virtual steady-state hours per arm in which spurious elections are counted. Default 4. More
	// hours give a narrower confidence interval and take longer.
	Hours int
	// HourLength is the simulated duration of each steady-state hour. Default 1 h. Reduce it for quick experiments.
	HourLength time.Duration
	// Tick is the Raft tick interval in a trial, which is also the resolution of election timeouts. Default 100 µs. A
	// shorter tick is closer to the paper's continuous timeouts, but makes the simulation proportionally slower.
	Tick time.Duration
	// SteadyTick is the tick interval in the steady-state hours. Default 1 ms.
	SteadyTick time.Duration
	// TrialMax is the maximum wait for a new leader. Default 30 s, three times the 10 s that the paper reports for
	// elections without randomness.
	TrialMax time.Duration
	// RatePerS is the Poisson arrival rate of proposals in the arms with load, per second. Default 1000.
	RatePerS float64
	// Model sets the network and disk latencies. Default [PaperModel].
	Model Model
	// Disturbance sets the pauses and message loss in the steady state. Default [DefaultDisturbance].
	Disturbance Disturbance
	// Workers is the number of concurrent trials. It does not affect the results. Default one per processor.
	Workers int
	// Report, if not nil, receives progress updates. It is called from several goroutines.
	Report func(done, total int)
}

// Model describes network and disk latencies, each uniformly distributed between its bounds. A vote takes one round
// trip and two syncs: the candidate's and the voter's.
type Model struct {
	Name      string        `json:"name"`
	OneWayMin time.Duration `json:"one_way_min_ns"`
	OneWayMax time.Duration `json:"one_way_max_ns"`
	SyncMin   time.Duration `json:"sync_min_ns"`
	SyncMax   time.Duration `json:"sync_max_ns"`
	// RequestsEarly sends vote requests before the candidate's own vote is durable. The core does not do this; see
	// the note on §5.2 in raft/election.go.
	RequestsEarly bool `json:"requests_early"`
}

// PaperModel returns a model in which a vote takes 15 ms, nearly all of it in two disk syncs. The paper reports a
// broadcast time of "roughly 15 ms" and attributes it to stable storage.
func PaperModel() Model {
	return Model{
		Name:      "two syncs",
		OneWayMin: 400 * time.Microsecond,
		OneWayMax: 600 * time.Microsecond,
		SyncMin:   6 * time.Millisecond,
		SyncMax:   8 * time.Millisecond,
	}
}

// Models returns other ways to split the 15 ms broadcast time between network and disk, for a sensitivity analysis. The
// paper does not specify the split.
func Models() []Model {
	return []Model{
		{
			Name:      "all network",
			OneWayMin: 7 * time.Millisecond,
			OneWayMax: 8 * time.Millisecond,
			SyncMin:   time.Microsecond,
			SyncMax:   time.Microsecond,
		},
		{
			Name:      "uneven syncs",
			OneWayMin: 400 * time.Microsecond,
			OneWayMax: 600 * time.Microsecond,
			SyncMin:   time.Millisecond,
			SyncMax:   13 * time.Millisecond,
		},
		{
			Name:          "requests before the sync",
			OneWayMin:     400 * time.Microsecond,
			OneWayMax:     600 * time.Microsecond,
			SyncMin:       13 * time.Millisecond,
			SyncMax:       15 * time.Millisecond,
			RequestsEarly: true,
		},
	}
}

// Disturbance describes the pauses and message loss in a fault-free cluster. A pause affects a whole process, as with
// scheduling delays, garbage collection or a VM migration.
type Disturbance struct {
	// PauseEvery is the mean time between pauses of one server (exponential). A pause lasts longer than d with probability
	// (PauseMin/d)^PauseShape (Pareto), and at most PauseMax.
	PauseEvery time.Duration `json:"pause_every_ns"`
	PauseMin   time.Duration `json:"pause_min_ns"`
	PauseMax   time.Duration `json:"pause_max_ns"`
	PauseShape float64       `json:"pause_shape"`
	// One in LossOneIn messages is lost and arrives LossDelay late, delaying all later messages on its lane. This models a
	// TCP retransmission of a single lost segment.
	LossOneIn int           `json:"loss_one_in"`
	LossDelay time.Duration `json:"loss_delay_ns"`
}

// DefaultDisturbance models a busy shared host and a network that loses one message in 100,000.
func DefaultDisturbance() Disturbance {
	return Disturbance{
		PauseEvery: 5 * time.Second,
		PauseMin:   time.Millisecond,
		PauseMax:   2 * time.Second,
		PauseShape: 1.2,
		LossOneIn:  100_000,
		LossDelay:  200 * time.Millisecond,
	}
}

// WithDefaults returns a copy with defaults for zero fields.
func (o Options) WithDefaults() Options {
	o.Seed = cmp.Or(o.Seed, 1)
	o.Trials = cmp.Or(o.Trials, 1000)
	o.TrialsWithoutRandomness = cmp.Or(o.TrialsWithoutRandomness, max(1, o.Trials/10))
	o.Hours = cmp.Or(o.Hours, 4)
	o.HourLength = cmp.Or(o.HourLength, time.Hour)
	o.Tick = cmp.Or(o.Tick, 100*time.Microsecond)
	o.SteadyTick = cmp.Or(o.SteadyTick, time.Millisecond)
	o.TrialMax = cmp.Or(o.TrialMax, 30*time.Second)
	o.RatePerS = cmp.Or(o.RatePerS, 1000)

	if o.Model == (Model{}) {
		o.Model = PaperModel()
	}
	if o.Disturbance == (Disturbance{}) {
		o.Disturbance = DefaultDisturbance()
	}

	o.Workers = cmp.Or(o.Workers, runtime.GOMAXPROCS(0))
	return o
}

// Upper limits of the options.
const (
	trialsMax = 1_000_000
	hoursMax  = 10_000
	// tickMax ensures that the shortest heartbeat interval of any arm, 6 ms, is a whole number of ticks.
	tickMax = time.Millisecond
)

// Validate returns all validation errors. Call it after WithDefaults.
func (o Options) Validate() error {
	var errs valid.Errors
	errs.Check(o.Trials >= 1 && o.Trials <= trialsMax, "Trials: %d; want 1 to %d", o.Trials, trialsMax)
	errs.Check(o.TrialsWithoutRandomness >= 1 && o.TrialsWithoutRandomness <= trialsMax,
		"TrialsWithoutRandomness: %d; want 1 to %d", o.TrialsWithoutRandomness, trialsMax)
	errs.Check(o.Hours >= 1 && o.Hours <= hoursMax, "Hours: %d; want 1 to %d", o.Hours, hoursMax)
	errs.Check(o.HourLength >= time.Second && o.HourLength <= time.Hour,
		"HourLength: %v; want 1 s to 1 h", o.HourLength)

	for _, tick := range []struct {
		name string
		is   time.Duration
	}{{"Tick", o.Tick}, {"SteadyTick", o.SteadyTick}} {
		errs.Check(tick.is >= time.Microsecond && tick.is <= tickMax && time.Millisecond%max(tick.is, 1) == 0,
			"%s: %v; want 1 µs to %v, and a divisor of 1 ms", tick.name, tick.is, tickMax)
	}

	errs.Check(o.TrialMax >= time.Second, "TrialMax: %v; want at least 1 s", o.TrialMax)
	errs.Check(o.RatePerS > 0 && o.RatePerS <= 100_000,
		"RatePerS: %v; want more than 0, at most 100000", o.RatePerS)
	errs.Check(o.Workers >= 1, "Workers: %d; want at least 1", o.Workers)
	return append(errs, o.Model.Validate(), o.Disturbance.Validate()).Err()
}

// Validate returns all validation errors.
func (m Model) Validate() error {
	var errs valid.Errors
	errs.Check(m.OneWayMin >= 0 && m.OneWayMax >= m.OneWayMin,
		"Model: one way %v to %v; want 0 <= minimum <= maximum", m.OneWayMin, m.OneWayMax)
	errs.Check(m.SyncMin >= 0 && m.SyncMax >= m.SyncMin,
		"Model: sync %v to %v; want 0 <= minimum <= maximum", m.SyncMin, m.SyncMax)
	return errs.Err()
}

// Validate returns all validation errors.
func (d Disturbance) Validate() error {
	var errs valid.Errors
	errs.Check(d.PauseEvery > 0 && d.PauseMin > 0 && d.PauseMax >= d.PauseMin && d.PauseShape > 0,
		"Disturbance: a pause every %v of %v to %v with shape %v; want positive values, minimum first",
		d.PauseEvery, d.PauseMin, d.PauseMax, d.PauseShape)
	errs.Check(d.LossOneIn >= 1 && d.LossDelay >= 0,
		"Disturbance: one loss in %d, %v each; want at least 1, and a delay of 0 or more", d.LossOneIn, d.LossDelay)
	return errs.Err()
}
