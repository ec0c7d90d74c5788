package scenario

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/scenario/scenariodoc"
)

func TestEveryNameOfASettingLeadsToItsAxis(t *testing.T) {
	want := map[string]string{
		"conns":                    "load.conns",
		"workload":                 "load.workload",
		"read-share":               "read_share",
		"jitter":                   "link.jitter",
		"raft.message_entries_max": "message_entries_max",
		"log_storage":              "log",
		"state-machine":            "machine",
		"election_min":             "election.min",
		"reads":                    "node.reads",
		"no_pre_vote":              "node.raft.no_pre_vote",
		"seed":                     "",
		"hot-share":                "",
		"":                         "",
	}
	for _, axis := range AxisKeys() {
		want[axis] = axis
	}
	for name, axis := range want {
		if got := AxisFor(name); got != axis {
			t.Errorf("%q: got the axis %q, want %q", name, got, axis)
		}
	}

	axes := scenariodoc.Axes()
	for _, axis := range axes {
		if got := AxisFor(axis.Key); axis.Key != "" && scenariodoc.Find(axes, got).Key != axis.Key {
			t.Errorf("%s: got the axis %q, which sets another key", axis.Key, got)
		}
	}
}

func TestRefusedAxisIsExplained(t *testing.T) {
	for axis, want := range map[string]string{
		"conns=1,4":                     "did you mean load.conns?",
		"hot_share=0.1,0.2":             "no axis varies the scenario key load.hot_share",
		"node.log_storage=mem,segments": "the axis of log_storage is log",
	} {
		s := Default()
		s.Name = "test"
		err := s.Axis(axis)
		if err == nil {
			_, err = Arms(s)
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got the error %v, want %q in it", axis, err, want)
		}
	}
}
