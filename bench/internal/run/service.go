package run

import (
	"github.com/raftmark/raftmark/internal/harness/system"
	"github.com/raftmark/raftmark/loadgen"
)

// serve has the run measure a service. Its keys are its own: those of earlier runs are still there.
func (r *Run) serve(s system.Service) {
	r.service, r.keys = s, serviceKeys+loadgen.FreshKeyPrefix()
}

// serviceKeys begins all keys that are written to a service, so that their owner can tell them from others.
const serviceKeys = "raftmark:"

// keysNote says how the keys begin that stay at a service.
func (r *Run) keysNote() string {
	if r.keys == "" {
		return ""
	}
	return "; its keys begin with " + r.keys
}
