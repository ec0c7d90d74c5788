package result

// BoundCause says why a number is only a bound.
type BoundCause string

// The causes of bounds.
const (
	ByBusyHost    BoundCause = "busy-host"
	BySendLag     BoundCause = "send-lag"
	ByCPUWait     BoundCause = "cpu-wait"
	BySparseLoad  BoundCause = "sparse-load"
	ByClient      BoundCause = "client"
	ByOverload    BoundCause = "overload"
	ByOfferedRate BoundCause = "offered-rate"
	ByErrors      BoundCause = "errors"
	ByNoFailover  BoundCause = "no-failover"
	ByNoRecovery  BoundCause = "no-recovery"
	ByOldOutage   BoundCause = "old-outage"
	ByOldStall    BoundCause = "old-stall"
	BySearchEnd   BoundCause = "search-end"
	ByFlatCurve   BoundCause = "flat-curve"
)

// or returns the cause to name if a number has both. The wait for a CPU yields to any other, because nearly every
// latency in the network lab has a little of it.
func (c BoundCause) or(other BoundCause) BoundCause {
	if c == "" || (c == ByCPUWait && other != "") {
		return other
	}
	return c
}

// Reason completes the sentence "The number is only a bound, because ...".
func (c BoundCause) Reason() string {
	switch c {
	case ByBusyHost:
		return "a host was busy or paused"
	case BySendLag:
		return "the load generator or the network lab was late"
	case ByCPUWait:
		return "it can include waits for the CPUs that the lab's nodes share"
	case BySparseLoad:
		return "the load is too sparse to resolve it"
	case ByClient:
		return "the load's generator, driver, host or link may be the limit"
	case ByOverload:
		return "the system was overloaded"
	case ByOfferedRate:
		return "the system carried all of the offered load"
	case ByErrors:
		return "errors count only as their timeout"
	case ByNoFailover:
		return "a trial ended without a failover"
	case ByNoRecovery:
		return "a trial ended before the latency had recovered"
	case ByOldOutage:
		return "an earlier release let a read end the outage"
	case ByOldStall:
		return "an earlier release counted a gap long after the fault as its outage"
	case BySearchEnd:
		return "the search ended before it found the system's limit"
	case ByFlatCurve:
		return "the latency limit lies on a flat part of the curve"
	default:
		return "the measurement does not resolve it"
	}
}
