// Package launch starts the clusters that package ab compares.
//
// A [Plan] selects one of two kinds of cluster. [System] uses package testbed to start the servers that a system file
// (YAML) describes.
//
// [Raftmark] starts one build of raftmark. It uses only the admin routes and settings of release 0.0.3, so that a
// released version can serve as the baseline. Fault injection is enabled in all clusters, to count fsyncs and to inject
// the delays that measure a write's critical path.
package launch
