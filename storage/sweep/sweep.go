package sweep

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
)

// Environment variables; see the package comment.
const (
	lengthVariable = "RAFTMARK_STORAGE"
	rowsVariable   = "RAFTMARK_STORAGE_ROWS"
	caseVariable   = "RAFTMARK_STORAGE_CASE"
	untilVariable  = "RAFTMARK_STORAGE_UNTIL"
)

// failuresMax is the number of failed cases at which a sweep stops, because the rest would likely fail the same way.
const failuresMax = 5

// Sweep runs the cases of an exhaustive crash or fault injection test, and counts their results. It is safe for
// concurrent use.
type Sweep struct {
	t     *testing.T
	what  string
	began time.Time
	until time.Time // deadline; zero for none

	mu       sync.Mutex
	cases    int
	clones   int
	faults   map[string]int
	outcomes map[string]int
	failures int
}

// Start starts a sweep for t, with a short description for its row in the summary table. When t finishes, the row is
// written, and t fails if no case ran or no outcome was counted.
func Start(t *testing.T, what string) *Sweep {
	t.Helper()
	s := &Sweep{t: t, what: what, began: time.Now(), faults: map[string]int{}, outcomes: map[string]int{}}
	if text := os.Getenv(untilVariable); text != "" {
		seconds, err := strconv.ParseInt(text, 10, 64)
		if err != nil {
			t.Fatalf("%s=%q: %v", untilVariable, text, err)
		}
		s.until = time.Unix(seconds, 0)
	}
	t.Cleanup(s.finish)
	return s
}

// Long reports whether to run all cases instead of a sample.
func (s *Sweep) Long() bool { return strings.EqualFold(os.Getenv(lengthVariable), "long") }

// Pick returns its first argument if the sweep runs a sample, and its second if it runs all cases.
func (s *Sweep) Pick(sample, long int) int {
	if s.Long() {
		return long
	}
	return sample
}

// Clone counts one crash clone, which is a copy of the disk as it would be after a crash.
func (s *Sweep) Clone() { s.CloneN(1) }

// CloneN counts n crash clones.
func (s *Sweep) CloneN(n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.clones += n
}

// Fault counts an injected disk fault.
func (s *Sweep) Fault(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.faults[name]++
}

// Outcome counts the named outcome.
func (s *Sweep) Outcome(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.outcomes[name]++
}

// Each runs and counts the cases 0 to n-1, on GOMAXPROCS goroutines. A case that returns an error fails the test.
func (s *Sweep) Each(n int, run func(i int) error) {
	s.t.Helper()
	if only := os.Getenv(caseVariable); only != "" {
		i, err := strconv.Atoi(only)
		if err != nil {
			s.t.Fatalf("%s=%q: %v", caseVariable, only, err)
		}
		s.one(i, run)
		return
	}

	var group sync.WaitGroup
	numbers := make(chan int)
	for range runtime.GOMAXPROCS(0) {
		group.Go(func() {
			for i := range numbers {
				s.one(i, run)
			}
		})
	}

	began := 0
	for ; began < n && !s.givenUp() && !s.late(); began++ {
		numbers <- began
	}

	close(numbers)
	group.Wait()
	if began < n && s.late() {
		s.t.Errorf("deadline reached: %d of %d cases were run", began, n)
	}
}

// late reports whether the deadline has passed.
func (s *Sweep) late() bool { return !s.until.IsZero() && time.Now().After(s.until) }

func (s *Sweep) givenUp() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.failures >= failuresMax
}

func (s *Sweep) one(i int, run func(i int) error) {
	err := run(i)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.cases++
	if err != nil {
		s.failures++
		s.t.Errorf("case %d: %v\nrepeat it with %s=%d go test -run '^%s$' in this directory",
			i, err, caseVariable, i, s.t.Name())
	}
}

// finish logs and writes the summary row.
func (s *Sweep) finish() {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.cases == 0 || len(s.outcomes) == 0 {
		s.t.Errorf("sweep of %s: %d cases and %d outcomes: nothing was exercised", s.what, s.cases, len(s.outcomes))
	}
	if s.t.Failed() {
		s.outcomes["FAILED"] = max(1, s.failures)
	}

	row := s.row()
	s.t.Log(row)
	if dir := os.Getenv(rowsVariable); dir != "" {
		name := filepath.Join(dir, strings.NewReplacer("/", "_", " ", "_").Replace(s.what)+".row")
		if err := errors.Join(os.MkdirAll(dir, 0o755), os.WriteFile(name, []byte(row+"\n"), 0o644)); err != nil {
			s.t.Error(err)
		}
	}
}

// row returns the summary as a Markdown table row: sweep, cases, clones, faults, outcomes, seconds.
func (s *Sweep) row() string {
	return fmt.Sprintf("| %s | %d | %d | %s | %s | %.1f |",
		s.what, s.cases, s.clones, list(s.faults), list(s.outcomes), time.Since(s.began).Seconds())
}

func list(counts map[string]int) string {
	var words []string
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		words = append(words, fmt.Sprintf("%s %d", name, counts[name]))
	}
	if len(words) == 0 {
		return "–"
	}
	return strings.Join(words, ", ")
}
