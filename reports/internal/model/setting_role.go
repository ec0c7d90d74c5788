package model

import (
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/scenario/scenariodoc"
)

// Role classifies what a difference in a scenario key means for two results. Package setup applies it.
type Role int

// The roles.
const (
	Condition   Role = iota // the results are not comparable
	UnderTest               // a comparison names the difference, and each value has its own trend
	Amount                  // which loads are measured, and for how long: a comparison names it, and a trend ignores it
	Bookkeeping             // the difference does not affect the measured distribution
)

// RoleOf returns the role of a key in result.Arm.Config, which holds the serialized scenario.
func RoleOf(key string) Role {
	in := func(sections string) bool {
		return slices.ContainsFunc(strings.Fields(sections), func(section string) bool {
			return key == section || strings.HasPrefix(key, section+".")
		})
	}

	// A node setting declares its own role.
	switch scenariodoc.RoleOf(key) {
	case scenariodoc.Condition:
		return Condition
	case scenariodoc.Tested, scenariodoc.Instance:
		return UnderTest
	}

	switch {
	// For interleave, see analysis.NextToIdleClusters.
	case in("name description seed runs budget precision interleave axes require_stable allow_volatile"),
		in("open.tail_max exchange.heartbeat_max load.allow_misses saturation.start all_ops"):
		return Bookkeeping
	case in("placement vars routing"): // package setup takes them from the manifest
		return Bookkeeping
	case in("warmup steady faults trial.settle trial.watch saturation.time_max open capacity closed.warmup " +
		"closed.duration"):
		return Amount
	case in("transport retransmit_min log sync machine heartbeat election leader priorities tick disk_stall_max tracing"),
		in("raft node program client_tls"),
		in("trial saturation exchange stops closed.proposers closed.payload closed.payloads"):
		return UnderTest
	}

	return Condition
}
