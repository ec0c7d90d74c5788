package product

import (
	"errors"
	"fmt"
	"strings"

	"github.com/raftmark/raftmark/bench/host/program"
)

// Missing returns the programs that the server needs but that are not installed on this host.
func (p Product) Missing() (missing []string) {
	for _, name := range p.Programs {
		if _, err := program.LookPath(name); err != nil {
			missing = append(missing, name)
		}
	}
	return missing
}

// NotInstalled returns the error for programs that a host lacks, with the hint to install them.
func (p Product) NotInstalled(h *Host, missing []string) error {
	text := fmt.Sprintf("system %s: %s not found on PATH", p.Name, strings.Join(missing, ", "))
	if h != nil {
		text += " of host " + h.Name
	}
	if p.Install != "" {
		text += "; to install it: " + p.Install
	}
	return errors.New(text)
}
