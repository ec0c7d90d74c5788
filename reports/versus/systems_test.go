package versus_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/versus"
)

func TestSystemFilesAreCompared(t *testing.T) {
	gen := newResultGenerator(t)
	resultWithSystem := func(seed uint64, change func(*result.System)) *result.Result {
		r := gen.result(seed, 6, 1)
		for _, arm := range r.Summary.Arms {
			s := result.System{Arm: arm.Name, Version: "3.4", Promise: "synced", Vars: map[string]string{"timeout": "1000"}}
			s.Routing = "leader"
			change(&s)
			r.Manifest.Systems = append(r.Manifest.Systems, s)
		}
		return r
	}

	base := resultWithSystem(1, func(*result.System) {})
	for want, c := range map[string]struct {
		change  func(*result.System)
		wantErr bool
	}{
		"the same settings":           {func(s *result.System) { s.DriverP50Us = 9 }, false},
		"server version 3.7, not 3.4": {func(s *result.System) { s.Version = "3.7" }, false},
		"vars.timeout 150, not 1000":  {func(s *result.System) { s.Vars["timeout"] = "150" }, false},
		"durability none, not synced": {func(s *result.System) { s.Promise = "none" }, true},
		"routing all, not leader":     {func(s *result.System) { s.Routing = "all" }, true},
		"routing unrecorded, not":     {func(s *result.System) { s.Routing = "" }, false},
		"FUSE disks true, not false":  {func(s *result.System) { s.FUSE = true }, true},
	} {
		comparison, err := versus.Compare(base, []*result.Result{resultWithSystem(2, c.change)}, versus.Options{})
		text := fmt.Sprint(err)
		if err == nil {
			text = comparison.Text()
		}
		if c.wantErr != (err != nil) || !strings.Contains(text, want) {
			t.Errorf("want rejection = %v and output that contains %q, got output %s", c.wantErr, want, text)
		}
	}
}
