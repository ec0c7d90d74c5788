package model

import (
	"slices"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
)

// If a single system is compared with the baseline (system "floor"), labels omit that system's name. If two systems are
// compared, labels name both.
func TestLabelNamesSystemOnlyIfAmbiguous(t *testing.T) {
	for _, c := range []struct {
		systems []string
		want    []string
	}{
		{[]string{"floor", "raftmark"}, []string{"pebble, baseline", "pebble", "segments, baseline", "segments"}},
		{[]string{"etcd-raft", "raftmark"}, []string{"pebble, etcd-raft", "pebble, raftmark", "segments, etcd-raft",
			"segments, raftmark"}},
	} {
		r := &result.Result{}
		for _, log := range []string{"pebble", "segments"} {
			for _, system := range c.systems {
				r.Summary.Arms = append(r.Summary.Arms, result.Arm{
					Name:   "log=" + log + ",system=" + system,
					Config: map[string]any{"system": system},
				})
			}
		}
		var got []string
		for _, a := range New(r).Arms {
			got = append(got, a.Label)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%v: got %q, want %q", c.systems, got, c.want)
		}
	}
}

func TestListsOfSettingsAreWrittenAsYAML(t *testing.T) {
	var a Arm
	a.Config = map[string]any{"links": []any{map[string]any{"delay": "500µs", "from": 1.0}}}
	if got, want := a.Settings()["links"], "[{delay: 500µs, from: 1}]"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
