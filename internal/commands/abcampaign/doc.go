// Package abcampaign measures the error rates of raftmark ab on real clusters: make ab-campaign.
//
//	plants ──go build -overlay──► executables ──raftmark ab --full──► rounds ──resample──► rates
//	                                          └─raftmark ab, repeated───────────────────► confirmation
//
// A plant is a slowdown that is patched into a copy of a source file, so the product has no switch for it. A neighbour
// that uses the CPUs at random times runs during all measurements.
//
// The package consists of tests. The campaign has the build tag "campaign". An ordinary test checks that each plant
// still applies to the source.
package abcampaign
