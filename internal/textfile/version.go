package textfile

import (
	"fmt"
	"strconv"
	"strings"
)

// checkVersion returns an *Error if the document has a top-level version that is not between 1 and known.
func (d *Document) checkVersion(known int) error {
	found := Find(d.Root, "version")
	if found == nil {
		return nil
	}
	if n, err := strconv.Atoi(found.Value); err == nil && 1 <= n && n <= known {
		return nil
	}

	reads := "version 1"
	if known > 1 {
		reads = fmt.Sprintf("versions 1 to %d", known)
	}
	if n, err := strconv.ParseUint(found.Value, 10, 64); err == nil && n > 0 {
		reads += ": upgrade raftmark to read this file"
	}

	version, _, _ := strings.Cut(found.Value, "\n")
	return &Error{Line: found.Line, Err: fmt.Errorf("version: found %.40s, this raftmark reads %s", version, reads)}
}
