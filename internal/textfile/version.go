package textfile

import (
	"fmt"
	"strconv"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
)

// checkVersion returns an *Error unless a file's top-level version is between 1 and the highest supported version.
func checkVersion(root *ast.File, known int) error {
	node, err := (&yaml.PathBuilder{}).Root().Child("version").Build().FilterFile(root)
	if err != nil || node == nil { // no version key
		return nil
	}

	found := node.GetToken()
	reads := "version 1"
	if n, err := strconv.Atoi(found.Value); err == nil && 1 <= n && n <= known {
		return nil
	}

	if known > 1 {
		reads = fmt.Sprintf("versions 1 to %d", known)
	}
	if n, err := strconv.ParseUint(found.Value, 10, 64); err == nil && n > 0 {
		reads += ": upgrade raftmark to read this file"
	}

	err = fmt.Errorf("version: found %.40s, this raftmark reads %s", found.Value, reads)
	return &Error{Line: found.Position.Line, Err: err}
}
