// Package campaign measures the error rates of raftmark ab on real clusters. Run it with make ab-campaign.
//
//	patches ──go build -overlay──► executables ──┬── raftmark ab --full ──► measurements ──resample──► error rates
//	                                             └── repeated runs of raftmark ab ──► confirmation of the rates
//
// Each known slowdown is patched into a copy of a source file, so production code needs no flag for it. A
// background load uses the CPUs at random times during all measurements, to simulate a noisy neighbor.
//
// The package contains only tests. The measurement has the build tag "campaign", as have the one for the budgets of
// raftmark bench, and the comparison of the transports that make release-check runs. An ordinary test checks that each
// patch still applies to the source.
package campaign
