package systemfile

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/bench/system/product"
)

func TestStartDetectsReplacedServerExecutable(t *testing.T) {
	dir := t.TempDir()
	file, err := Parse(filepath.Join(dir, "mine.yaml"), []byte(
		"version: 1\nname: mine\nports: [client]\nstart: ./server {{client}}\n"+
			"write: {resp: 'SET {{key}} {{value}}'}\nread: {resp: 'GET {{key}}'}\n"))
	if err != nil {
		t.Fatal(err)
	}

	// prepareWithExecutable writes the server executable with the given content, and prepares a cluster that runs it.
	prepareWithExecutable := func(content string) error {
		if err := os.WriteFile(filepath.Join(dir, "server"), []byte(content), 0o755); err != nil {
			t.Fatal(err)
		}
		p, err := file.Product(nil)
		if err != nil {
			t.Fatal(err)
		}
		node := product.Node{ID: 1, Dir: t.TempDir(), Ports: []int{1}}
		c, err := p.New(product.Place{Nodes: []product.Node{node}})
		if err != nil {
			t.Fatal(err)
		}
		_, err = c.Commands(node)
		return errors.Join(err, c.Close())
	}
	if err := errors.Join(prepareWithExecutable("a build"), prepareWithExecutable("a build")); err != nil {
		t.Fatal(err)
	}
	if err := prepareWithExecutable("another build"); !errors.Is(err, program.ErrChanged) {
		t.Errorf("got %v, want %v", err, program.ErrChanged)
	}
}
