package fusedisk

import (
	"encoding/json"
	"errors"
	"io"
	"time"

	"github.com/raftmark/raftmark/internal/interrupt"
)

// command is a line that the disk's process reads. Each has one of these, and gets one answer.
type command struct {
	Start     *Options      `json:"start,omitempty"` // the first one
	Stall     bool          `json:"stall,omitempty"`
	Slow      time.Duration `json:"slow,omitempty"`
	Heal      bool          `json:"heal,omitempty"`
	WriteBack bool          `json:"write_back,omitempty"`
	Cut       bool          `json:"cut,omitempty"`
	Counts    bool          `json:"counts,omitempty"`
}

type answer struct {
	Error       string `json:"error,omitempty"`
	Unavailable bool   `json:"unavailable,omitempty"` // what ErrUnavailable says
	Counts      Counts `json:"counts"`
}

// Main is the disk's process: it reads commands until in ends, and unmounts then. A program that starts disks has it
// behind its command [program.Disk].
func Main(in io.Reader, out io.Writer) (err error) {
	interrupt.OutlivePipes() // or it would end without unmounting when nobody hears its answer
	var s served
	defer func() { err = errors.Join(err, s.close()) }()
	commands, answers := json.NewDecoder(in), json.NewEncoder(out)
	for {
		var c command
		if err := commands.Decode(&c); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		a, err := s.do(c)
		if err != nil {
			a.Error, a.Unavailable = err.Error(), errors.Is(err, ErrUnavailable)
		}
		if err := answers.Encode(a); err != nil {
			return nil // nobody is there any more
		}
	}
}
