package systemfile

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/raftmark/raftmark/bench/system/product"
)

func TestCommandHasTheProgramOnThePathOfEnvAndTheListenAddress(t *testing.T) {
	dir := t.TempDir()
	server := filepath.Join(dir, "my-store")
	if err := os.WriteFile(server, []byte("#!/bin/sh\n"), 0o700); err != nil {
		t.Fatal(err)
	}

	f := parse(t, `version: 1
name: store
env: {PATH: "/absent:`+dir+`"}
start: my-store {{listen}} {{client.listen}} {{client}}
write: {resp: "SET {{key}} {{value}}"}
read: {resp: "GET {{key}}"}
`)
	s := f.sample(nil)
	s.node = product.Node{Host: "203.0.113.5", Ports: []int{7000}, On: &product.Host{Listen: "10.0.0.5"}}

	got, err := f.processes[0].render(s)
	if want := []string{server, "10.0.0.5", "10.0.0.5:7000", "203.0.113.5:7000"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q and error %v, want %q", got, err, want)
	}
	if !f.Uses(listen) {
		t.Error("the file would be refused on a host with a translated address")
	}
}
