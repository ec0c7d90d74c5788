// Package abcampaign measures the error rates of raftmark ab on real clusters. Run it with make ab-campaign.
//
//	plants ──go build -overlay──► executables ──raftmark ab --full──► rounds ──resample──► rates
//	                                          └─raftmark ab, repeated───────────────────► confirmation
//
// A plant is a slowdown that is patched into a copy of a source file, so production code needs no flag for it. A
// background load uses the CPUs at random times during all measurements, to simulate a noisy neighbor.
//
// The package contains only tests. The campaign has the build tag "campaign". An ordinary test checks that each plant
// still applies to the source.
package abcampaign
