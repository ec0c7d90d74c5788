// Package sut operates the system under test of one run, behind the type [Cluster].
//
//	Start ─┬─► an external service, which all runs share
//	       ├─► a testbed, for a system file
//	       └─► one raftmark process per node
//
// Systems differ in what they expose. Cluster contains all type assertions on a system, so that its callers do not
// depend on which one runs. It neither applies load nor judges what it reads.
package sut
