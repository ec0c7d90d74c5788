// Package answer states what a comparison found. It only formats the result's table, so the title, the lead and the
// table of arms cannot disagree.
//
// Every sentence has one of these forms, and names the settings of the other axes for which it is true:
//
//	A beats B, whose p50 latency is 1.28 times as high
//	A beats B, with 44.6 times the throughput; B wins in p50 latency
//	A beats B, with 44.6 times the throughput; its p50 latency is worse, but not ranked
//	A beats B, with 6 errors against 5,498 (leader-kill)
//	A beats B in p50 latency
//	The difference in p50 latency between A and B may be chance, given 9 comparisons
//	A and B are equal within 10% in p50 latency
//	More runs are needed to compare the p50 latency of A and B
//	The p50 latency of A and B cannot be compared
//	A did not carry the load
//	TCP's modeled packet loss and QUIC's real loss cannot be compared
//
// The outcome in a table follows from its printed interval alone. A sentence chooses among all ratios of the shown
// metrics, so it claims a difference only if that survives the correction for their number; see [analysis.Claim].
//
// A confirmed difference in errors is the title, unless the most important metric differs too. It then opens the lead.
// A claim that rests on disturbed values ends with "on a busy host", and one that rests only on bounds says so too.
//
// If the first sentence is too long for a title, the title omits the factor or the names. If that is too long as well,
// the sentence opens the lead, and the title only names the metric.
package answer
