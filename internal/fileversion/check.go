package fileversion

import (
	"fmt"
	"strconv"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/parser"
)

// Error reports that a file has an unsupported version.
type Error struct {
	Line  int    // 1-based line of the version key
	Found string // as written in the file
	Known int    // versions 1 to Known can be read
}

// Error implements error.
func (e *Error) Error() string {
	known := "version 1"
	if e.Known > 1 {
		known = fmt.Sprintf("versions 1 to %d", e.Known)
	}
	if n, err := strconv.ParseUint(e.Found, 10, 64); err != nil || n == 0 {
		return fmt.Sprintf("version: found %.40s, this raftmark reads %s", e.Found, known)
	}
	return fmt.Sprintf("version: found %s, this raftmark reads %s: upgrade raftmark to read this file", e.Found, known)
}

// Check returns an *Error if text has a top-level version outside the range 1 to known. It ignores text that does not
// parse, and leaves that error to the decoder.
func Check(text []byte, known int) error {
	root, err := parser.ParseBytes(text, 0)
	if err != nil {
		return nil
	}
	path, err := yaml.PathString("$.version")
	if err != nil {
		return err
	}
	node, err := path.FilterFile(root)
	if err != nil || node == nil { // no version key
		return nil
	}
	found := node.GetToken()
	if n, err := strconv.Atoi(found.Value); err == nil && 1 <= n && n <= known {
		return nil
	}
	return &Error{Line: found.Position.Line, Found: found.Value, Known: known}
}
