package run

import (
	"github.com/raftmark/raftmark/internal/harness/system"
	"github.com/raftmark/raftmark/loadgen"
)

// serve configures the run to measure an external service. It picks a fresh key prefix, because the service still holds
// the keys of earlier runs.
func (r *Run) serve(s system.Service) {
	r.service = s
	r.keys = serviceKeys + loadgen.FreshKeyPrefix()
}

// serviceKeys prefixes all keys written to a service, so that its operator can identify them.
const serviceKeys = "raftmark:"

// keysNote describes the prefix of the keys that remain on a service.
func (r *Run) keysNote() string {
	if r.keys == "" {
		return ""
	}
	return "; its keys begin with " + r.keys
}
