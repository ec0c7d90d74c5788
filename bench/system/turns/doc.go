// Package turns lets several running clusters take turns under load, so that a change in the host's speed affects all
// of them alike. Both raftmark ab and the interleaved slices of raftmark bench use it.
//
//	cycle 1: A · B · C ·   cycle 2: B · A · C ·   ...      a letter is a turn, and a dot the wait for an idle cluster
//
// [Orders] balances the positions of the clusters, and [Cycle] keeps one cluster's background work out of the next
// one's turn. [Waiting] can pause the other clusters instead of that wait. The caller decides what a turn measures.
package turns
