package script

import (
	"os"
	"testing"

	"github.com/raftmark/raftmark/internal/forksafe"
)

// Write writes an executable shell script with the given commands to path.
func Write(tb testing.TB, path, commands string) {
	tb.Helper()
	unblock := forksafe.Block() // otherwise, running the script could fail with ETXTBSY
	defer unblock()

	if err := os.WriteFile(path, []byte("#!/bin/sh\n"+commands+"\n"), 0o700); err != nil {
		tb.Fatal(err)
	}
}
