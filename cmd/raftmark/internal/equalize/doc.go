// Package equalize gives the systems of a comparison equal conditions: the same election timeout, the same
// connections, a host without the others, and runs in which each of them flushes its state. It changes only what the
// user has not set.
//
// The choices become part of the scenario, so a result stores them, and --resume keeps them. Reports do not rely on
// this package: they derive the remaining differences from what was measured.
package equalize
