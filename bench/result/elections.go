package result

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/raftmark/raftmark/internal/valid"
)

// ElectionsSchema is the schema version of elections.json.
const ElectionsSchema = "raftmark.elections/1"

// The files of an election study: its settings, its trials and its simulated hours.
const (
	ElectionsFile       = "elections.json"
	ElectionsTrialsFile = "elections.csv"
	ElectionsHoursFile  = "elections-steady.csv"
)

// The groups that an arm of an election study may belong to. The arms of a group are compared with each other.
const (
	ElectionRandomness        = "randomness"
	ElectionScale             = "scale"
	ElectionProtocol          = "protocol"
	ElectionOperations        = "operations"
	ElectionSensitivity       = "sensitivity"
	ElectionProductRandomness = "product randomness"
	ElectionProductScale      = "product scale"
)

// Elections is the content of elections.json: the settings of an election study in simulated time.
type Elections struct {
	Schema string `json:"schema"`
	// TickUs is the Raft tick in the trials. Election timeouts are rounded to it.
	TickUs       float64 `json:"tick_us"`
	SteadyTickUs float64 `json:"steady_tick_us"` // the Raft tick in the fault-free hours
	TrialMaxMs   float64 `json:"trial_max_ms"`   // maximum wait for a new leader
	RatePerS     float64 `json:"rate_per_s"`     // proposal rate in the arms with load
	// In the fault-free hours, each server pauses at exponentially distributed intervals with mean PauseEveryS. Pause
	// lengths follow a Pareto distribution with shape PauseShape and minimum PauseMinMs, capped at PauseMaxMs.
	PauseEveryS float64 `json:"pause_every_s"`
	PauseMinMs  float64 `json:"pause_min_ms"`
	PauseMaxMs  float64 `json:"pause_max_ms"`
	PauseShape  float64 `json:"pause_shape"`
	// One in LossOneIn messages is delayed by LossDelayMs.
	LossOneIn   int     `json:"loss_one_in"`
	LossDelayMs float64 `json:"loss_delay_ms"`

	Arms   []ElectionArm   `json:"arms"`   // arms with leader failures
	Steady []ElectionArm   `json:"steady"` // fault-free arms
	Points []ElectionPoint `json:"points"` // reference values from the Raft paper
}

// ElectionArm is one configuration of an election study.
type ElectionArm struct {
	Name        string   `json:"name"`
	Groups      []string `json:"groups,omitempty"`
	MinMs       float64  `json:"election_min_ms"`
	MaxMs       float64  `json:"election_max_ms"`
	HeartbeatMs float64  `json:"heartbeat_ms"`
	PreVote     bool     `json:"pre_vote"`
	CheckQuorum bool     `json:"check_quorum"`
	Load        bool     `json:"load"`
	Priority    string   `json:"priority"` // equal, leader first, follower first
	Ending      string   `json:"ending"`   // crash, shutdown
	Model       string   `json:"model"`
	OneWayMinMs float64  `json:"one_way_min_ms"`
	OneWayMaxMs float64  `json:"one_way_max_ms"`
	SyncMinMs   float64  `json:"sync_min_ms"`
	SyncMaxMs   float64  `json:"sync_max_ms"`
	// TimeMs is the time from the crash or leadership transfer until a new leader is elected. Trials that elected no
	// leader rank as the longest, and a quantile that falls among them is null.
	TimeMs     Quantiles `json:"time_ms"`
	MeanMs     *float64  `json:"mean_ms"` // null if a trial ended without a leader
	Leaderless int       `json:"trials_without_leader"`
}

// ElectionPoint is a reference value published in the Raft paper.
type ElectionPoint struct {
	Group   string  `json:"group"`
	MinMs   float64 `json:"election_min_ms"`
	MaxMs   float64 `json:"election_max_ms"`
	What    string  `json:"what"` // p50, mean, max, min
	ValueMs float64 `json:"value_ms"`
	AtLeast bool    `json:"at_least"` // the value is a lower bound
}

// ElectionTrial is a row of elections.csv: one leader failure. Times are microseconds since the failure; -1 means
// never.
type ElectionTrial struct {
	Arm      string `csv:"arm"`
	Trial    int    `csv:"trial"`    // 1-based, per arm
	PhaseUs  int64  `csv:"phase_us"` // time from the last heartbeat to the failure
	DetectUs int64  `csv:"detect_us"`
	ElectUs  int64  `csv:"elect_us"`
	CommitUs int64  `csv:"commit_us"`
	Stands   int    `csv:"candidacies"`
	Terms    int    `csv:"terms"`
}

// ElectionHour is a row of elections-steady.csv: one simulated hour without failures.
type ElectionHour struct {
	Arm       string  `csv:"arm"`
	Hour      int     `csv:"hour"`      // 1-based, per arm
	LengthS   float64 `csv:"length_s"`  // 3600, unless configured to be shorter
	Elections int     `csv:"elections"` // elections that produced a leader
	Needless  int     `csv:"needless"`  // elections that began while the leader was running
	Stands    int     `csv:"candidacies"`
	PreVotes  int     `csv:"pre_vote_rounds"`
	WithoutUs int64   `csv:"without_leader_us"` // time without a running leader
}

// WriteElections writes the three files of an election study. An empty Schema is filled in. Call it before
// WriteSummary.
func (w *Writer) WriteElections(e Elections, trials []ElectionTrial, hours []ElectionHour) error {
	e.Schema = cmp.Or(e.Schema, ElectionsSchema)
	w.elections = electionStudy{e.Arms, trials}
	return errors.Join(e.validate(), w.writeJSON(ElectionsFile, e), writeCSV(w, ElectionsTrialsFile, trials),
		writeCSV(w, ElectionsHoursFile, hours))
}

// Elections reads the files of an election study. For other results, e is nil.
func (r *Result) Elections() (e *Elections, trials []ElectionTrial, hours []ElectionHour, err error) {
	data, err := os.ReadFile(filepath.Join(r.Dir, ElectionsFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil, nil, nil
	}
	if err != nil {
		return nil, nil, nil, err
	}
	if err := checkSchemaOf(ElectionsFile, data, ElectionsSchema); err != nil {
		return nil, nil, nil, err
	}

	e = &Elections{}
	if err := decodeJSON(ElectionsFile, data, e); err != nil {
		return nil, nil, nil, err
	}
	if trials, err = readCSV[ElectionTrial](r, ElectionsTrialsFile); err != nil {
		return nil, nil, nil, err
	}
	if hours, err = readCSV[ElectionHour](r, ElectionsHoursFile); err != nil {
		return nil, nil, nil, err
	}

	return e, trials, hours, errors.Join(e.validate(), e.checkRows(trials, hours))
}

// validate returns all validation errors of the settings.
func (e *Elections) validate() error {
	var errs valid.Errors
	for _, list := range [][]ElectionArm{e.Arms, e.Steady} {
		seen := map[string]bool{}
		for i := range list {
			a := &list[i]
			errs.Check(a.Name != "" && !seen[a.Name], "arm %q: empty or already used", a.Name)
			seen[a.Name] = true
			errs.Check(a.MinMs > 0 && a.MaxMs >= a.MinMs,
				"arm %q: election timeouts %v to %v ms", a.Name, a.MinMs, a.MaxMs)
			errs = append(errs, a.TimeMs.validate(a.Name+".time_ms"))
		}
	}

	if err := errs.Err(); err != nil {
		return &FileError{File: ElectionsFile, Err: err}
	}
	return nil
}

// checkRows checks the rows against the settings.
func (e *Elections) checkRows(trials []ElectionTrial, hours []ElectionHour) error {
	counts := map[string]int{}
	for _, t := range trials {
		counts[t.Arm]++
	}

	for i := range e.Arms {
		a := &e.Arms[i]
		if got := counts[a.Name]; got != a.TimeMs.N {
			return fileErrorf(ElectionsTrialsFile, 0, "", "%d trials of arm %q, but %s counts %d: truncated?", got, a.Name,
				ElectionsFile, a.TimeMs.N)
		}
		delete(counts, a.Name)
	}

	for i, t := range trials {
		if _, left := counts[t.Arm]; left {
			return fileErrorf(ElectionsTrialsFile, i+2, "arm", "%q is not an arm in %s", t.Arm, ElectionsFile)
		}
	}

	known := map[string]bool{}
	for i := range e.Steady {
		known[e.Steady[i].Name] = true
	}

	for i, h := range hours {
		if !known[h.Arm] {
			return fileErrorf(ElectionsHoursFile, i+2, "arm", "%q is not a steady arm in %s", h.Arm, ElectionsFile)
		}
	}
	return nil
}

// electionStudy holds the measurements of an election study for the exports, because the summary has none.
type electionStudy struct {
	arms   []ElectionArm
	trials []ElectionTrial
}

// elections writes one line per trial. It omits an arm in which any trial elected no leader, because the median of the
// other trials would be too low.
func (b *benchWriter) elections(study electionStudy) {
	censored := map[string]bool{}
	for _, t := range study.trials {
		censored[t.Arm] = censored[t.Arm] || t.ElectUs < 0
	}
	for _, t := range study.trials {
		if !censored[t.Arm] {
			b.line("Election"+subNames(t.Arm), 1, benchValue(float64(t.ElectUs)/1e6, durationUnit))
		}
	}
}
