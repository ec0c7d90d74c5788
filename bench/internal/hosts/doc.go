// Package hosts runs the nodes of a benchmark on remote hosts, through one agent per host.
//
//	Open ──► an agent on each host ──► RefusePublic ──► Check: properties of the hosts, and unmet requirements
//	            │
//	            ├──► MeasureBandwidth, Watch ──► a meter of all hosts ──► LoadLimit
//	            ├──► Place ──► the network of one run's cluster ──► Remove, or Keep
//	            └──► Deploy ──► NodeHosts, on which the testbed runs the nodes of a system file
//
// Node n runs on the n-th host. If there are more nodes than hosts, the additional nodes share them.
package hosts
