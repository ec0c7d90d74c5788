package fusedisk

import (
	"encoding/json"
	"errors"
	"io"

	"github.com/raftmark/raftmark/internal/interrupt"
	"github.com/raftmark/raftmark/internal/quantity"
)

// command is one line of input to the disk process. It has exactly one field set, and gets one answer.
type command struct {
	Start     *Options        `json:"start,omitempty"` // must be the first command
	Stall     bool            `json:"stall,omitempty"`
	Slow      quantity.Spread `json:"slow,omitzero"`
	Heal      bool            `json:"heal,omitempty"`
	WriteBack bool            `json:"write_back,omitempty"`
	Cut       bool            `json:"cut,omitempty"`
	Counts    bool            `json:"counts,omitempty"`
}

type answer struct {
	Error       string `json:"error,omitempty"`
	Unavailable bool   `json:"unavailable,omitempty"` // Error is the cause of ErrUnavailable
	Counts      Counts `json:"counts"`
}

// unavailableError marks a cause of [ErrUnavailable] within the disk process.
type unavailableError struct{ error }

// Main runs the disk process. It executes commands until its input is closed, and then unmounts the disk. A program
// that starts disks must call Main from its subcommand [program.Disk].
func Main(in io.Reader, out io.Writer) (err error) {
	interrupt.OutlivePipes() // SIGPIPE would kill the process before it unmounts
	var s served
	defer func() { err = errors.Join(err, s.close()) }()

	commands := json.NewDecoder(in)
	answers := json.NewEncoder(out)
	for {
		var c command
		if err := commands.Decode(&c); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		a, err := s.do(c)
		if err != nil {
			a.Error = err.Error()
			_, a.Unavailable = errors.AsType[unavailableError](err)
		}
		if err := answers.Encode(a); err != nil {
			return nil // the parent has exited
		}
	}
}
