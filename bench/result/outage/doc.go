// Package outage decides how finely a load resolves an outage, and which gaps belong to a fault.
//
// An outage is measured as a gap between two acknowledgements. The system is tested only when an operation starts, so
// such a gap is an upper bound: it also has the idle time before the first operation that got no answer, and before the
// one that succeeded.
//
//	acknowledgement      start    start         start  acknowledgement
//	       │──── idle ─────│────────│─── idle ────│──────────│
//
// [Observed] returns the matching lower bound, and [Coarse] says whether the two bounds are too far apart to quote the
// upper one as a measurement.
//
// Every gap of a trial belongs to its fault, except for a short one in the [Quiet] period.
//
//	fault      served                                  healing         end
//	  │──────────│──── Reaction ────│───── quiet ─────────│─────────────│
package outage
