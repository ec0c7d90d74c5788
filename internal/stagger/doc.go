// Package stagger keeps the nodes of a cluster from doing the same background work at the same time.
//
// All nodes write the same log, so they would all flush memtables and compact at the same log position. Such work slows
// down fsyncs. One slow node does not affect clients, because the other nodes form a majority, but latency rises if all
// nodes are slow at once. Each node therefore offsets its periodic work by a different fraction of the period; see
// [Share].
package stagger
