package snapshot

import (
	"errors"
	"fmt"
	"io"

	"github.com/raftmark/raftmark/storage"
)

// CheckFormats returns an error that wraps storage.ErrFormat if the received snapshot in o.Dir has an unknown format.
// If the file holds state machine data, CheckFormats also passes that data to the given callback for checking. It
// writes nothing. Corruption is reported when the snapshot is installed.
func CheckFormats(o Options, state func(what string, stream io.Reader) error) error {
	o = o.WithDefaults()
	path := o.FS.PathJoin(o.Dir, receivedName)
	file, err := o.FS.Open(path)
	if err != nil {
		return nil
	}
	defer func() { _ = file.Close() }()

	stream, _, err := newReader(file)
	if errors.Is(err, storage.ErrFormat) {
		return fmt.Errorf("%s: %w", path, err)
	}
	if err != nil || stream.receipt {
		return nil
	}
	return state(path, stream)
}
