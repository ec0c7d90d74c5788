package experiment

import (
	"cmp"
	"fmt"
	"math"
	"strings"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/loadgen"
)

// Update is a progress report. An experiment sends one per second.
type Update struct {
	ElapsedS float64 `json:"elapsed_s"`
	LeftS    float64 `json:"left_s"` // estimated time remaining; 0 if unknown
	Arm      string  `json:"arm"`
	Run      int     `json:"run"`  // current run, counted over all arms
	Runs     int     `json:"runs"` // 0 with a budget
	Phase    string  `json:"phase"`
	Trial    int     `json:"trial,omitempty"` // current trial within this run
	Trials   int     `json:"trials,omitempty"`
	Offered  float64 `json:"offered_per_s"`
	Achieved int64   `json:"achieved_per_s"`
	P50Us    int64   `json:"p50_us"`
	P99Us    int64   `json:"p99_us"`
	InFlight int64   `json:"in_flight"`
	Leader   uint64  `json:"leader"`
	Term     uint64  `json:"term"`
	// Preload is set while the keys are written before the warm-up.
	Preload loadgen.PreloadProgress `json:"preload,omitzero"`
	// Note is a message to print on its own line. If it is set, the other fields only provide context.
	Note string `json:"note,omitempty"`
	// Urgent marks a Note that the user must see even if progress is not shown.
	Urgent bool `json:"urgent,omitempty"`
	// Warning marks a Note about a failure. A view that omits the routine notes still shows it.
	Warning bool `json:"warning,omitempty"`
}

// String formats the update as one line, with two spaces between fields. The most important fields come first, because
// a narrow terminal truncates the line.
func (u Update) String() string {
	if u.Urgent {
		return u.Note
	}

	line := fmt.Sprintf("%4.0fs  run %d", u.ElapsedS, u.Run)
	if u.Runs > 0 {
		line += fmt.Sprintf("/%d", u.Runs)
	}

	field := func(known bool, format string, args ...any) {
		if known {
			line += "  " + fmt.Sprintf(format, args...)
		}
	}

	phase := u.Phase
	if phase == faultkind.NoOp {
		phase = "undisturbed" // the term that reports use
	}
	if u.Trials > 0 {
		phase += fmt.Sprintf(" trial %d/%d", u.Trial, u.Trials)
	}
	if u.Preload.Active {
		phase += " " + u.Preload.String()
	}
	if u.Note != "" {
		field(u.Arm != "", "%s", u.Arm)
		field(u.Trials > 0, "%s", phase)
		return line + "  " + u.Note
	}

	field(u.Leader != 0, "leader %d", u.Leader)
	field(u.Leader == 0 && u.Term != 0, "no leader")
	field(u.Offered > 0, "p99 %-7s", ShortUs(u.P99Us))
	field(phase != "", "%s", phase)
	field(u.LeftS > 0, "%v left", time.Duration(max(1, math.Round(u.LeftS)))*time.Second)
	field(u.Arm != "", "%s", u.Arm)
	field(u.Offered > 0, "achieved %d/s of %.0f/s  p50 %s  in flight %d", u.Achieved, u.Offered, ShortUs(u.P50Us),
		u.InFlight)
	field(u.Leader != 0, "term %d", u.Term)
	return strings.TrimRight(line, " ")
}

// ShortUs formats microseconds compactly. It returns "-" if us is not positive.
func ShortUs(us int64) string {
	switch {
	case us <= 0:
		return "-"
	case us < 1000:
		return fmt.Sprintf("%dµs", us)
	case us < 1_000_000:
		return fmt.Sprintf("%.1fms", float64(us)/1000)
	default:
		return fmt.Sprintf("%.2fs", float64(us)/1e6)
	}
}

// Summary formats the throughput, p50 and p99 of s.
func Summary(s loadgen.Stats) string {
	us := func(q *float64) string { return ShortUs(int64(*cmp.Or(q, new(float64)))) }
	return fmt.Sprintf("%.0f/s, p50 %s, p99 %s", s.AchievedPerS, us(s.ResponseUs.P50), us(s.ResponseUs.P99))
}

// Progress maintains an Update and reports it once per second. Its setters may be called from any goroutine.
type Progress struct {
	reportMu sync.Mutex // serializes calls of report
	report   func(Update)
	started  time.Time
	planned  time.Duration // initial estimate for the whole experiment
	stopped  chan struct{}
	done     sync.WaitGroup

	mu       sync.Mutex
	update   Update
	runsDone int
	runsTook time.Duration
	runBegan time.Duration // start of the current run, relative to started
	counters func() loadgen.Counters
	offered  int64 // operations offered as of the last update
	at       time.Duration

	preload      func() loadgen.Counters // nil unless a preload is active
	preloads     int                     // the number of finished preloads
	preloadsTook time.Duration
}

// StartProgress calls report, which may be nil, once per second until Stop is called. planned is the estimated duration
// of the experiment, and runs is its total number of runs.
func StartProgress(report func(Update), planned time.Duration, runs int) *Progress {
	if report == nil {
		report = func(Update) {}
	}
	p := &Progress{
		report:  report,
		started: time.Now(),
		planned: planned,
		stopped: make(chan struct{}),
		update:  Update{Runs: runs},
	}
	p.done.Add(1)
	go p.tick()
	return p
}

func (p *Progress) tick() {
	defer p.done.Done()
	ticker := time.NewTicker(time.Second)
	defer ticker.Stop()
	for {
		select {
		case <-p.stopped:
			return
		case <-ticker.C:
			p.tell(p.current())
		}
	}
}

// Stop sends the final update. That update omits measurements and the remaining time, because it stays on the screen
// while the result is written.
func (p *Progress) Stop() {
	close(p.stopped)
	p.done.Wait()
	u := p.current()
	p.tell(Update{ElapsedS: u.ElapsedS, Run: u.Run, Runs: u.Runs, Phase: "write"})
}

func (p *Progress) current() Update {
	p.mu.Lock()
	defer p.mu.Unlock()

	u := p.update
	elapsed := time.Since(p.started)
	u.ElapsedS = elapsed.Seconds()
	if p.preload != nil {
		u.Preload = p.preload().Preload
	}
	u.LeftS = p.left(elapsed, u.Preload).Seconds()
	if p.counters == nil {
		return u
	}

	c := p.counters()
	if passed := c.At - p.at; passed > 0 {
		u.Offered = float64(c.Offered-p.offered) / passed.Seconds()
	}
	p.offered = c.Offered
	p.at = c.At
	u.Achieved = c.LastPerS
	u.InFlight = c.InFlight
	u.P50Us = c.LastP50.Microseconds()
	u.P99Us = c.LastP99.Microseconds()
	return u
}

// left estimates the remaining time. It uses the planned duration until the first run has finished, and then the mean
// duration of the finished runs. It returns 0 if the time is unknown, such as when the last run exceeds its estimate.
func (p *Progress) left(elapsed time.Duration, active loadgen.PreloadProgress) time.Duration {
	if p.update.Runs == 0 { // a budget includes the preloads
		return max(p.planned-elapsed, 0)
	}
	if p.runsDone == 0 {
		return max(p.planned+p.meanPreload(active)*time.Duration(p.update.Runs)-elapsed, 0)
	}

	mean := p.runsTook / time.Duration(p.runsDone)
	if p.update.Run <= p.runsDone { // between runs
		return mean * time.Duration(p.update.Runs-p.runsDone)
	}
	return max(mean-(elapsed-p.runBegan), 0) + mean*time.Duration(p.update.Runs-p.update.Run)
}

// meanPreload estimates the length of a run's preload. The plan omits it, because it depends on the system.
func (p *Progress) meanPreload(active loadgen.PreloadProgress) time.Duration {
	n := p.preloads
	if active.Keys > 0 {
		n++
	}
	return (p.preloadsTook + active.Took + active.Left) / time.Duration(max(1, n))
}

// BeginRun records that an arm has started a run.
func (p *Progress) BeginRun(arm string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.update = Update{Arm: arm, Run: p.update.Run + 1, Runs: p.update.Runs}
	p.runBegan = time.Since(p.started)
}

// OneMore adds a repeated run to the total.
func (p *Progress) OneMore() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.update.Runs > 0 {
		p.update.Runs++
	}
}

// Load sets the source of the load counters, or nil if there is no load.
func (p *Progress) Load(counters func() loadgen.Counters) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.counters = counters
	p.offered = 0
	p.at = 0
}

// Preload shows the progress of a generator's preload until end is called.
func (p *Progress) Preload(counters func() loadgen.Counters) (end func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.preload = counters

	return func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.preload = nil
		p.preloads++
		p.preloadsTook += counters().Preload.Took
	}
}

// EndRun records the end of a run and its duration.
func (p *Progress) EndRun(took time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.runsDone++
	p.runsTook += took
}

// Phase sets the current phase and trial. trials is 0 in a phase without trials.
func (p *Progress) Phase(name string, trial, trials int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.update.Phase = name
	p.update.Trial = trial
	p.update.Trials = trials
}

// Leader sets the leader and its term. A node of 0 means that there is no leader. A term of 0 keeps the previous term.
func (p *Progress) Leader(node, term uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.update.Leader = node
	p.update.Term = cmp.Or(term, p.update.Term)
}

// Note immediately reports a message on its own line.
func (p *Progress) Note(format string, args ...any) { p.tell(p.withNote(format, args...)) }

// NoteFailure reports a warning about a failure that the experiment survives.
func (p *Progress) NoteFailure(format string, args ...any) {
	u := p.withNote("warning: "+format, args...)
	u.Warning = true
	p.tell(u)
}

func (p *Progress) withNote(format string, args ...any) Update {
	p.mu.Lock()
	defer p.mu.Unlock()

	u := p.update
	u.ElapsedS = time.Since(p.started).Seconds()
	u.Note = fmt.Sprintf(format, args...)
	return u
}

// Warn reports an urgent warning.
func (p *Progress) Warn(text string) { p.tell(Update{Note: "warning: " + text, Urgent: true}) }

// Announce reports an urgent message that is not a warning.
func (p *Progress) Announce(text string) { p.tell(Update{Note: text, Urgent: true}) }

// Round reports a message about the whole experiment, between two runs.
func (p *Progress) Round(format string, args ...any) {
	p.mu.Lock()
	p.update = Update{Run: p.update.Run, Runs: p.update.Runs}
	p.mu.Unlock()
	p.Note(format, args...)
}

func (p *Progress) tell(u Update) {
	p.reportMu.Lock()
	defer p.reportMu.Unlock()
	p.report(u)
}
