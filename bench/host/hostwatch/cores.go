package hostwatch

// CountedCPUsMax is the maximum number of CPUs to which a limit on interference refers. A local cluster leaves most of
// a larger host idle, but shares the caches, the memory bandwidth and the clock frequency with the work on it.
const CountedCPUsMax = 16

// The benchmark is at rest if it uses less than the fraction restMax of the CPUs, and less than restCPUsMax CPUs. A
// flush or a compaction keeps one CPU busy, however many the host has.
const restMax, restCPUsMax = 0.2, 0.4

// Counted returns the fraction of the CPUs to which a limit on interference refers.
func Counted(cpus int) float64 { return CountedCPUsMax / float64(max(cpus, CountedCPUsMax)) }

// busyMin returns the value of Others from which the sample is busy.
func (s Sample) busyMin() float64 { return BusyMin * Counted(s.CPUs) }

func (s Sample) isBusy() bool { return s.Others >= s.busyMin() }

// AtRest reports whether the benchmark's own processes had no background work.
func (s Sample) AtRest() bool { return s.Own < restMax && s.Own*float64(s.CPUs) < restCPUsMax }

// StealSince returns the fraction of the CPU time that the hypervisor gave to other guests. An idle CPU has no steal,
// so CPUs beyond [CountedCPUsMax] count only as far as they had work.
func (t CPUTimes) StealSince(before CPUTimes) float64 {
	if t.Total <= before.Total {
		return 0
	}

	steal := t.Steal - before.Steal
	wanted := t.Busy - before.Busy + steal
	return steal / max(wanted, Counted(t.CPUs)*(t.Total-before.Total))
}
