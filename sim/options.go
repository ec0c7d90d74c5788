package sim

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/raftmark/raftmark/internal/valid"
	"github.com/raftmark/raftmark/raft/chronicle"
)

// Options configure one simulation run. All other parameters are drawn from the seed.
type Options struct {
	// Seed is the source of all randomness. Any value is valid. Runs with the same options are identical.
	Seed uint64
	// Duration is the virtual time of the phase with faults. Default 60 s.
	Duration time.Duration
	// Without removes fault classes from those drawn from the seed. Default none.
	Without Class
	// Only, if not 0, restricts the run to these fault classes. Default 0.
	Only Class
	// Trace receives one line per event, in order. It slows the run tenfold. Default nil.
	Trace func(string)
	// Chronicle, if not nil, records role changes and messages for a diagram. Default nil.
	Chronicle *chronicle.Recorder
}

// Bounds of Options.
const (
	durationDefault = 60 * time.Second
	durationMin     = 100 * time.Millisecond
	durationMax     = 24 * time.Hour
)

// WithDefaults returns a copy with every zero field set to its default.
func (o Options) WithDefaults() Options {
	o.Duration = cmp.Or(o.Duration, durationDefault)
	return o
}

// Validate returns all validation errors of o, or nil. Call WithDefaults first.
func (o Options) Validate() error {
	var errs valid.Errors
	errs.Check(o.Duration >= durationMin && o.Duration <= durationMax,
		"sim.Duration: %v, need %v to %v", o.Duration, durationMin, durationMax)
	errs.Check((o.Without|o.Only)&^classesAll == 0, "sim.Without, sim.Only: %#x, %#x, need classes", o.Without, o.Only)
	return errs.Err()
}

// Command returns the command that repeats the run.
func (o Options) Command() string {
	s := fmt.Sprintf("go run ./cmd/raftmark sim --seed %d --seconds %g", o.Seed, o.Duration.Seconds())
	if o.Without != 0 {
		s += " --without " + o.Without.String()
	}
	if o.Only != 0 {
		s += " --only " + o.Only.String()
	}
	return s + " --trace"
}

// WriteText writes the options in the format of testdata/regressions, with the given comment as a header.
func (o Options) WriteText(w io.Writer, comment string) error {
	var b strings.Builder
	for line := range strings.SplitSeq(strings.TrimSpace(comment), "\n") {
		fmt.Fprintf(&b, "# %s\n", line)
	}
	fmt.Fprintf(&b, "seed %d\nseconds %g\n", o.Seed, o.Duration.Seconds())
	if o.Without != 0 {
		fmt.Fprintf(&b, "without %v\n", o.Without)
	}
	if o.Only != 0 {
		fmt.Fprintf(&b, "only %v\n", o.Only)
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// ReadOptions parses the format of [Options.WriteText].
func ReadOptions(r io.Reader) (Options, error) {
	var o Options
	lines := bufio.NewScanner(r)
	for lines.Scan() {
		name, value, _ := strings.Cut(strings.TrimSpace(lines.Text()), " ")
		var err error
		switch {
		case name == "" || strings.HasPrefix(name, "#"):
		case name == "seed":
			o.Seed, err = strconv.ParseUint(value, 10, 64)
		case name == "seconds":
			var seconds float64
			seconds, err = strconv.ParseFloat(value, 64)
			o.Duration = time.Duration(seconds * float64(time.Second))
		case name == "without":
			o.Without, err = ParseClasses(value)
		case name == "only":
			o.Only, err = ParseClasses(value)
		default:
			err = errors.New("want seed, seconds, without or only")
		}
		if err != nil {
			return Options{}, fmt.Errorf("line %q: %w", lines.Text(), err)
		}
	}

	return o, lines.Err()
}
