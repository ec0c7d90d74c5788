package main

import (
	"runtime"
	"strings"
)

// runsHere reports whether this operating system supports the arguments of a benchmark. Only Linux can start the nodes
// of a system file, and choose TCP's congestion control.
func runsHere(args string) bool {
	needsLinux := strings.Contains(args, "--system") || strings.Contains(strings.ToLower(args), "/cubic")
	return runtime.GOOS == "linux" || !needsLinux
}
