package main

import "testing"

// Both the --live flag and the learn command serve a web page.
func TestLiveFlagAndLearnCommandRejectInvalidUse(t *testing.T) {
	wantRun(t, 2, "--live: cannot be used with --detach", "cluster", "up", "--live", "--detach", "--dir", t.TempDir())
	wantRun(t, 2, "--live: must be left out with the network lab", "bench", "network", "--live")
	wantRun(t, 2, "--port 70000: must be 0 to 65535", "learn", "--port", "70000")
}
