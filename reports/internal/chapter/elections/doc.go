// Package elections renders the report content for the election study, which runs the Raft core in virtual time and
// compares the results with Figure 16 of the Raft paper.
package elections
