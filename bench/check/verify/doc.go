// Package verify reads the keys of a load back, and provides its history for the checks of package check. The history
// comes in parts by key, so that memory does not depend on the length of the load, and time is proportional to it.
//
//	loadgen.Trace ──split by key──► part ──ReadBack──► check.History ──► the caller's checks
package verify
