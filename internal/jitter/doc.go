// Package jitter varies the delay of an emulated link over time. The network lab, the modeled links and the election
// study use it.
//
// An independent draw per packet cannot keep both the order and the mean delay: a packet either overtakes a slower one,
// or waits for it. Here the delay is a continuous function of time, as it is behind a router's queue.
//
// # Invariants
//
//  1. At any time, [Offset] is uniformly distributed within its spread. The mean delay and its deviation therefore do
//     not depend on the packet rate.
//  2. Offset changes by at most half of the elapsed time, so a later packet never arrives earlier.
//  3. Offsets that are more than eight times the spread apart in time are independent.
package jitter
