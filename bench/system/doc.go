// Package system defines the interfaces through which the benchmarks control a system under test: a small required
// interface, and optional fault injection interfaces that are detected by type assertion. Package ownnodes implements
// them for raftmark's own nodes, testbed for servers started from a system file, and bench/internal/service for servers
// that are already running.
//
//	Service ──► Check(kind): the reason why a fault is unavailable, before the run starts
//	        └─► Adapt ──► fault.Cluster ──► Prepare, Inject, Check, Heal
//
// To add a system, implement the five methods of [Service]. That is enough to measure it under load and to check it for
// lost writes. Then implement the optional interfaces for the faults that it supports. Do not add stubs for the others:
//
//	Killer, Restarter             leader-kill, follower-kill, power-loss
//	Stopper, Restarter            leader-shutdown, rolling-restart
//	Pauser                        leader-pause, follower-slow
//	Transferrer                   leader-transfer
//	DiskBreaker                   leader-disk-stall, leader-disk-slow
//	LinkCutter                    leader-isolate and the other partitions
//	fault.PowerCutter, Restarter  leader-power-loss
//	fault.HostLoser, Restarter    host-loss
//	fault.PodDeleter, Restarter   pod-delete
//
// Package faultkind declares what each fault needs. If support for a fault depends on the configuration, implement
// [Limited] too.
//
// [Adapt] derives the remaining methods of fault.Cluster from these. A system can override them by implementing
// [LeaderFinder], [Waiter], [AllKiller] or [Timer].
//
// If the nodes report no terms, a [Tracker] finds the leader. If they report no leader, [Turns] chooses the fault
// targets.
//
// Nodes are numbered from 1. Timestamps come from internal/clock. Methods must be safe for concurrent use.
package system
