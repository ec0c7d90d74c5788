package systemfile

import (
	"context"
	"strings"

	"github.com/raftmark/raftmark/bench/system/nodehost"
	"github.com/raftmark/raftmark/bench/system/product"
)

// programPath returns how the host of s starts a program that the file names.
func (s scope) programPath(name string) string {
	if strings.Contains(name, "/") {
		return s.hostPath(name)
	}
	return s.onPath(name)
}

// search is one search for a program. [File.found] remembers its result, because a request may run the program.
type search struct {
	on         *product.Host
	path, name string
}

// onPath returns the path of a program on the PATH of the file's env. If it is not there, onPath returns its name, for
// which the host searches its own PATH.
func (s scope) onPath(name string) string {
	if s.env["PATH"] == nil || s.inPath || strings.Contains(name, "/") {
		return name
	}

	s.inPath = true
	path, err := s.env["PATH"].render(s)
	if err != nil { // the rendering of env reports it
		return name
	}

	key := search{s.on, path, name}
	if found, ok := s.found.Load(key); ok {
		return found.(string)
	}
	found, _ := nodehost.Find(context.Background(), s.on, name, path) // the next call reports a lost host
	if found == "" {
		return name
	}
	s.found.Store(key, found)
	return found
}
