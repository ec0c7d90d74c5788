package snapshot

import (
	"errors"
	"fmt"
	"io"

	"github.com/raftmark/raftmark/storage"
)

// CheckFormats returns an error that wraps storage.ErrFormat when the received snapshot in o.Dir is of a format that is
// not known here, and otherwise what state says of the stream in it. It writes nothing, and leaves damage to whoever
// installs the snapshot.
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
