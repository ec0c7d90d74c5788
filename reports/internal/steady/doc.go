// Package steady renders the report content for the steady state of a cluster under open-loop load: the main finding,
// tables and charts.
package steady
