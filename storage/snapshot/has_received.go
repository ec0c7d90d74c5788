package snapshot

import (
	"errors"
	"fmt"
	"io/fs"
)

// HasReceived reports whether o.Dir holds a received snapshot, which the node installs at startup. It modifies no file.
func HasReceived(o Options) (bool, error) {
	o = o.WithDefaults()
	_, err := o.FS.Stat(o.FS.PathJoin(o.Dir, receivedName))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return false, fmt.Errorf("look for a received snapshot: %w", err)
	}
	return err == nil, nil
}
