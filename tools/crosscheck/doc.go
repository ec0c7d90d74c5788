// Command crosscheck type-checks packages and their tests for other platforms. make cross runs it.
//
//	crosscheck GOOS/GOARCH PATTERN...
//
// It works from source and compiles nothing, so it takes a fraction of the time of a cross-compilation. It does not
// find errors of the linker or in the function bodies of dependencies; make cross-build does.
package main
