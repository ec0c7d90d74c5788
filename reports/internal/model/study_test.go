package model

import (
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
)

func TestArmsHaveDistinctChartNames(t *testing.T) {
	r := &result.Result{}
	for _, name := range []string{"v=1.5", "v=1-5", "v=a", "v=A", "v=a-4", "v=é", "v=è"} {
		r.Summary.Arms = append(r.Summary.Arms, result.Arm{Name: name})
	}
	s := New(r)
	names := map[string]bool{}
	labels := map[string]bool{}
	for _, a := range s.Arms {
		names[format.Slug(a.Name)+a.Suffix], labels[format.Slug(a.Label)+a.Suffix] = true, true
	}
	if len(names) != len(s.Arms) || len(labels) != len(s.Arms) || !names["v-1-5"] {
		t.Errorf("got name slugs %v and label slugs %v, want a distinct slug per arm and no suffix for the first arm", names,
			labels)
	}
}
