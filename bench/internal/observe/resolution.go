package observe

import "time"

// unscaledMax is the maximum length of a run that is stored at full resolution: ten minutes, with time to start and to
// drain.
const unscaledMax = 11 * time.Minute

// Resolution decides how much detail the files of a run have, so that their size does not grow with its length. Faults
// and operational steps keep the full resolution. Elsewhere, one scale factor widens the bins of the timeline and the
// intervals of the histograms, and thins the sample of operations.
type Resolution struct {
	phases   *PhaseLog
	whole    func(at time.Duration) bool
	from, to time.Duration
	scale    int
	slices   Stitch // zero unless the run's clock is stitched
}

// NewResolution returns the resolution of the run [from, to). whole reports whether a fault or a step is active.
func NewResolution(phases *PhaseLog, whole func(at time.Duration) bool, from, to time.Duration) Resolution {
	return Resolution{phases: phases, whole: whole, from: from, to: to, scale: scaleOf(to - from)}
}

// CutAt returns the resolution for a stitched clock. No bin then spans two slices, and so the time between them.
func (r Resolution) CutAt(slices Stitch) Resolution {
	r.slices = slices
	return r
}

// scaleOf returns the scale factor of a run. Each factor gives the histograms a round interval.
func scaleOf(length time.Duration) (scale int) {
	for _, scale = range []int{1, 2, 4, 8, 20, 40, 120, 240} {
		if length <= time.Duration(scale)*unscaledMax {
			return scale
		}
	}
	for length/time.Duration(scale) > unscaledMax {
		scale *= 2
	}
	return scale
}

// end returns the end of the bin that starts at the given time. That is a multiple of width since the start of the run,
// or the end of a slice. A bin of several widths lies within one phase and outside all faults. A bin ends at each
// multiple of the scaled width, unless that would leave less than a microsecond, which the files cannot express.
func (r Resolution) end(start, width time.Duration) time.Duration {
	end := r.from + (start + time.Microsecond - r.from).Truncate(width) + width
	for int((end-r.from)/width)%r.scale != 0 && end < r.to && !r.whole(start) {
		if last := end + width - 1; r.whole(end) || r.whole(last) || r.phases.at(last) != r.phases.at(start) {
			break
		}
		end += width
	}

	if seam, ok := r.slices.seamAfter(start); ok && seam < end+time.Microsecond {
		return seam
	}
	return end
}

// sampledOneIn is the sampling ratio of a short run's operations when no fault or operational step is active.
const sampledOneIn = 20

// afterFault is the time after a trial in which the sample is not thinned, because the fault charts may show it.
const afterFault = 10 * time.Second

// Sampler returns a function that gives the sampling ratio for an intended start. The times must not decrease.
func (r Resolution) Sampler() func(intended time.Duration) (oneIn int) {
	unscaledUntil := r.from
	return func(intended time.Duration) int {
		switch {
		case r.whole(intended):
			unscaledUntil = intended + afterFault
			return 1
		case intended < unscaledUntil:
			return sampledOneIn
		}
		return sampledOneIn * r.scale
	}
}
