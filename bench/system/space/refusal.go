package space

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/raftmark/raftmark/internal/exit"
)

// ErrLimit is wrapped by the error of a load that was refused or stopped.
var ErrLimit = errors.New("not enough space")

// override names the flag without a size, because such a size harms the server.
const override = "a --" + Flag + " above the free space overrides this, " +
	"and lets the load fill the server"

// A suggested size is the need times one of these margins, which depend on how well the need is known.
const (
	plannedMargin      = 1.1
	extrapolatedMargin = 2 // the rate of a closed loop varies
	lowerBoundMargin   = 10
)

const (
	// lowerBoundSizeMin is the minimum suggestion for a load of unknown size.
	lowerBoundSizeMin = 1024 * mib
	// burstTime is the first burst of a closed loop, which overstates its rate.
	burstTime = 50 * time.Millisecond
)

// demand is what the loads need in all.
type demand struct {
	amount
	margin float64
}

func (d demand) qualifier() string {
	if d.margin == lowerBoundMargin {
		return "at least"
	}
	return "about"
}

// planned returns the demand of the loads, as far as it is known before they start.
func (g *Guard) planned() demand {
	d := demand{margin: plannedMargin}
	for _, l := range g.opts.Loads {
		d.add(l.amount(max(1, l.Operations)))
		if (l.Operations == 0 || l.MayRunLonger) && l.Options.Workload.ReadShare < 1 {
			d.margin = lowerBoundMargin
		}
	}
	return d
}

// extrapolated returns the demand of loads that have run for some time, if they keep their rate. The caller holds g.mu.
func (g *Guard) extrapolated(elapsed time.Duration) demand {
	var unending amount // the keys may be bounded
	for _, l := range g.opts.Loads {
		unending.add(l.amount(math.MaxInt64))
	}

	all := g.sent.times(max(1, float64(g.opts.Planned)/float64(max(elapsed, burstTime))))
	all.live = max(g.sent.live, min(all.live, unending.live))

	mayRunLonger := slices.ContainsFunc(g.opts.Loads, func(l Load) bool { return l.MayRunLonger })
	if mayRunLonger || elapsed >= g.opts.Planned || elapsed < burstTime {
		return demand{all, lowerBoundMargin}
	}
	return demand{all, extrapolatedMargin}
}

// check returns an error if the loads may not reach the server.
func (g *Guard) check(s *watched) error {
	d := g.planned()
	if s.unread() && s.maxData == 0 {
		return s.unreadError(s.failure, d)
	}

	if err := g.checkConnections(s); err != nil || s.fits(d.amount) {
		return err
	}
	return s.limitError("the load", d, s.allows(d))
}

// exhausted returns the error for a server whose allowance is used up. The caller holds g.mu.
func (g *Guard) exhausted(s *watched) error {
	return g.stoppedError(s, s.allows(demand{amount: g.sent}))
}

// stoppedError returns the error for loads that have reached the limit that it names. The caller holds g.mu.
func (g *Guard) stoppedError(s *watched, limit string) error {
	if g.began.IsZero() {
		return s.limitError("the load was stopped. It", g.planned(), limit)
	}

	elapsed := max(time.Millisecond, time.Since(g.began).Round(time.Millisecond))
	return s.limitError(fmt.Sprintf("the load was stopped after %v. It", elapsed), g.extrapolated(elapsed), limit)
}

// unreadError is about a server whose state is unknown. It wraps [ErrLimit], but its text does not
// claim a lack of space.
type unreadError struct {
	error
	cause error
}

func (e unreadError) Unwrap() []error { return []error{ErrLimit, e.cause} }

func (s *watched) unreadError(cause error, d demand) error {
	text := fmt.Errorf("cannot read the state of %s, so it gets no load: %w; the load %s; to run it anyway, %s",
		s.Address, exit.OneLine(cause), s.needs(d), s.suggestion(d))
	return unreadError{text, cause}
}

// limitError explains why a server's allowance is too small for the loads, which are the subject of its sentence.
func (s *watched) limitError(subject string, d demand, limit string) error {
	reduce := "write less"
	if s.buffers > s.withinLimit(d.amount)/2 && s.buffers > d.written {
		reduce = "use fewer connections or smaller values"
	}

	advice := reduce + ", or " + s.suggestion(d)
	if s.withinLimit(d.amount) > s.room() {
		advice = fmt.Sprintf("the load cannot fit, so it must %s (%s)", reduce, override)
	}
	return fmt.Errorf("%w on %s: %s %s, but %s; %s", ErrLimit, s.Address, subject, s.needs(d), limit, advice)
}

// needs says what the loads write, and the space that this takes on the server.
func (s *watched) needs(d demand) string {
	space := formatBytes(s.anywhere(d.amount))
	if d.written == 0 {
		return fmt.Sprintf("would need about %s for its connections", space)
	}
	return fmt.Sprintf("would write %s %s and take %s of space", d.qualifier(), formatBytes(d.written), space)
}

// allows names the limit that a demand exceeds.
func (s *watched) allows(d demand) string {
	if s.maxData > 0 {
		return fmt.Sprintf("--%s allows only %s", Flag, formatBytes(s.maxData))
	}
	if s.taken(d.amount) <= s.allowance() {
		return fmt.Sprintf("a server that does not report all of its limits gets only %s of writes, and as much for "+
			"connections", formatBytes(smallTotal))
	}

	text := fmt.Sprintf("it may take only %s, with %s", formatBytes(s.allowance()), s.first.free())
	if s.sharers > 1 {
		text += fmt.Sprintf(" for %.0f nodes", s.sharers)
	}
	return text
}

// suggestion returns the flag that admits a demand. Users paste it, so it never lets the loads pass a known limit.
func (s *watched) suggestion(d demand) string {
	size := s.anywhere(d.amount)
	if !s.first.Complete {
		size = max(size, d.written) // the consent should cover all that the server might keep
	}

	wanted := d.margin * size
	if d.margin == lowerBoundMargin {
		wanted = max(wanted, lowerBoundSizeMin)
	}

	fittingMiB := math.Floor(s.room() / mib * size / s.withinLimit(d.amount))
	sizeMiB := max(math.Ceil(size/mib), min(math.Ceil(wanted/mib), fittingMiB))
	if s.first.Complete {
		return fmt.Sprintf("pass --%s %.0fMiB, which is within the free space", Flag, sizeMiB)
	}
	return fmt.Sprintf("pass --%s %.0fMiB if the server's memory and disk have that much free", Flag, sizeMiB)
}

func formatBytes(n float64) string { return humanize.IBytes(uint64(min(n, math.MaxInt64))) }
