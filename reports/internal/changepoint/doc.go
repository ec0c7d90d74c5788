// Package changepoint finds the lasting changes in a series of nightly measurements.
//
// It runs Page's two-sided CUSUM test on the logarithms. The test is self-starting: the level and the noise come from
// the preceding values, so a later value never causes an earlier alarm. Each value adds its log-likelihood ratio for a
// step to a sum that cannot fall below zero, and the test restarts after the sum has crossed a threshold.
package changepoint
