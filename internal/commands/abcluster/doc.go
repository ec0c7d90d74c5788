// Package abcluster starts the clusters that package ab compares.
//
// A [Plan] chooses between two kinds. [System] starts the servers of a system file on package testbed.
//
// [Raftmark] starts one build of raftmark. It uses only routes and settings that release 5bacaed7 has, so that a
// release can be the base. Fault injection is enabled in all arms: it counts fsyncs, and adds the delays that reveal
// how many steps lie in series.
package abcluster
