// Command testreport runs go test, and prints each package when it finishes, the output of failed tests, and one line
// of totals with the reasons for skipped tests. With SLOWEST=20 in the environment, it also lists that many tests.
//
//	go run ./tools/testreport go test -json -short ./...
//
// It fails if and only if the command does. It needs only the standard library, so make test also works offline.
package main
