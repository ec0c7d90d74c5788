// Package mutants implements mutation testing: it breaks one rule at a time, and checks that a simulated run, a script
// or a test fails.
//
// A mutant replaces exactly one occurrence of a text in a source file. The compiler gets the modified file through go
// build -overlay, so the production code needs no hooks. A regular test checks that each mutant still applies.
//
//	make mutants                   run all mutants; print the test or seed count that killed each
//	make mutants MUTANTS=M06,M17   run the selected mutants
//
// mutants.txt lists the mutants. Those named M... break safety or liveness, and those named C... break the checkers.
package mutants
