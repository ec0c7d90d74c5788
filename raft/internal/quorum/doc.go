// Package quorum computes majority decisions (§5.2, §5.3): the outcome of a vote, and the committed index.
//
// It works on vote counts and integer log positions. [Joint] combines two majorities for joint consensus (§6).
//
// An empty voter set never blocks the other half of a joint configuration: it wins every vote, and its committed
// position is the maximum integer.
package quorum
