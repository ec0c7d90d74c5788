package relay

import (
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/internal/valid"
)

// command is one line of input to the relay process, with one field set. Start is set in the first line only.
type command struct {
	Start  *start `json:"start,omitempty"`
	Set    *Plan  `json:"set,omitempty"`
	Cut    *[]Way `json:"cut,omitempty"` // replaces the set of partitioned link directions
	Report bool   `json:"report,omitempty"`
}

// start is the first command. It lists the host number of each TUN device. The devices are passed as consecutive file
// descriptors, starting at 3.
type start struct {
	Hosts []int `json:"hosts"`
	Plan  Plan  `json:"plan"`
}

// answer is the line that the relay process writes after it has executed a command.
type answer struct {
	Error  string  `json:"error,omitempty"`
	Report *Report `json:"report,omitempty"`
}

// validate checks a command. The sender also calls it, because some invalid values cannot be encoded as JSON.
func (c command) validate() error {
	switch {
	case c.Start != nil:
		return c.Start.validate()
	case c.Set != nil:
		return c.Set.Validate()
	case c.Cut != nil:
		var errs valid.Errors
		for i, way := range *c.Cut {
			way.validate(&errs, fmt.Sprintf("Ways[%d].", i))
		}
		return errs.Err()
	}
	return nil
}

func (s start) validate() error {
	var errs valid.Errors
	errs.Check(len(s.Hosts) > 0, "Devices: none, want at least one")
	for i, host := range s.Hosts {
		name := fmt.Sprintf("Devices[%d].Host", i)
		errs.Between(name, host, 1, HostMax)
		errs.Check(!slices.Contains(s.Hosts[:i], host), "%s: %d, want each host once", name, host)
	}
	if err := s.Plan.Validate(); err != nil {
		errs = append(errs, err)
	}
	return errs.Err()
}
