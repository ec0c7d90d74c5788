// Package gate decides whether measurements meet their limits: the thresholds of bench, load and compare, and the
// regression limits of compare. ab has its own samples and its own test, and shares [Combine].
//
// Every limit follows the same three rules:
//
//  1. A number passes only if all of the range of its true value meets the limit, and fails only if all of it misses
//     the limit. A bound therefore passes no limit that its true value could miss.
//  2. A limit passes only over all of the measured time, and fails only in the undisturbed time; see [Combine].
//  3. Nothing passes in a result that is not ok or not fully verified, or if a warning says that it may be too good.
//
// The package reads only the table of results, whose samples carry their bounds.
package gate
