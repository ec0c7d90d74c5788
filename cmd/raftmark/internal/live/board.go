package live

import (
	"context"
	"sync"
	"time"

	"github.com/raftmark/raftmark/cmd/raftmark/internal/clusterview"
)

const (
	// sampleEvery is the time covered by one data point in the charts.
	sampleEvery = 250 * time.Millisecond
	// samplesMax is enough samples for the one minute of history that the page shows.
	samplesMax = 250
	// listMax limits the number of elections, faults and notes that are kept.
	listMax = 100
)

// state is everything that the page shows. The types in web/live.js mirror it. Times are in seconds since the start.
type state struct {
	Title     string            `json:"title"`
	Now       float64           `json:"now"`
	Progress  *Progress         `json:"progress,omitempty"`
	Notes     []string          `json:"notes,omitempty"`
	Samples   []sample          `json:"samples,omitempty"`
	Faults    []faultMark       `json:"faults,omitempty"`
	Elections []election        `json:"elections,omitempty"`
	Leader    *election         `json:"leader,omitempty"` // displayed if View is nil
	View      *clusterview.View `json:"view,omitempty"`
	Diagnosis []string          `json:"diagnosis,omitempty"`
	// Rate is the offered load, if the page has controls.
	Rate    *int     `json:"rate,omitempty"`
	Reports []report `json:"reports,omitempty"`
	Done    bool     `json:"done,omitempty"`
}

// Progress is the progress of a benchmark.
type Progress struct {
	Text     string  `json:"text"`
	ElapsedS float64 `json:"elapsed"`
	LeftS    float64 `json:"left"`
}

type election struct {
	At   float64 `json:"at"`
	Node uint64  `json:"node"`
	Term uint64  `json:"term"`
	run  int
}

type report struct {
	Verdict string `json:"verdict"`
	Page    string `json:"page"` // the path of the file
}

// Board holds the data displayed on the live page. It is safe for concurrent use.
type Board struct {
	start time.Time
	meter *meter

	mu      sync.Mutex
	state   state
	polled  time.Time     // when a browser last requested the state
	fetched chan struct{} // signaled when a browser has fetched the final state
}

// NewBoard returns an empty board.
func NewBoard(title string) *Board {
	return &Board{start: time.Now(), meter: newMeter(), state: state{Title: title}, fetched: make(chan struct{}, 1)}
}

type contextKey struct{}

// With returns a context that carries b, so that all experiments of a command share one page.
func With(ctx context.Context, b *Board) context.Context {
	return context.WithValue(ctx, contextKey{}, b)
}

// From returns the board of a context, or nil.
func From(ctx context.Context) *Board {
	b, _ := ctx.Value(contextKey{}).(*Board)
	return b
}

func (b *Board) now() time.Duration { return time.Since(b.start) }

func (b *Board) change(f func(*state)) {
	if b != nil {
		b.mu.Lock()
		defer b.mu.Unlock()
		f(&b.state)
	}
}

// keep appends an item, and drops the oldest ones beyond the limit. It never overwrites an item, so a copy of the
// state stays valid without the lock.
func keep[T any](list []T, item T, limit int) []T {
	return append(list[max(0, len(list)+1-limit):], item)
}

// SetProgress replaces the progress.
func (b *Board) SetProgress(p Progress) { b.change(func(s *state) { s.Progress = &p }) }

// Note adds a line to the notes.
func (b *Board) Note(text string) {
	b.change(func(s *state) { s.Notes = keep(s.Notes, text, listMax) })
}

// AddReport adds a link to the report of a finished scenario. page is the path of its HTML file.
func (b *Board) AddReport(verdict, page string) {
	b.change(func(s *state) { s.Reports = append(s.Reports, report{verdict, page}) })
}

// AddSecond adds the throughput and latency of the last second. It is for load generators that do not call Record.
func (b *Board) AddSecond(perS, p50Us, p99Us int64) {
	if b.meter.loaded() {
		return
	}
	now := b.now().Seconds()
	b.change(func(s *state) {
		if n := len(s.Samples); n == 0 || now-s.Samples[n-1].At > 0.5 {
			point := sample{At: now, Width: 1, PerS: float64(perS), P50Us: p50Us, P99Us: p99Us}
			s.Samples = keep(s.Samples, point, samplesMax)
		}
	})
}

func (b *Board) snapshot() state {
	b.mu.Lock()
	s := b.state
	b.polled = time.Now()
	b.mu.Unlock()
	now := b.now()
	s.Now, s.Faults = now.Seconds(), b.meter.outages(now)
	return s
}

// watched reports whether a browser has asked for the state recently.
func (b *Board) watched() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return time.Since(b.polled) < 3*time.Second
}

func (b *Board) elected(e election) {
	b.change(func(s *state) { s.Elections = keep(s.Elections, e, listMax) })
}

// every calls f at an interval until stop is called. stop cancels f's context, and waits for f to return.
func every(interval time.Duration, f func(context.Context)) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		tick := time.NewTicker(interval)
		defer tick.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
				f(ctx)
			}
		}
	})

	return func() {
		cancel()
		running.Wait()
	}
}
