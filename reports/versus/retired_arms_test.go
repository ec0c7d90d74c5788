package versus

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
)

func TestOverviewWithoutTheAxisOfHintsPairsWithAnEarlierOne(t *testing.T) {
	was, err := result.Open("../testdata/releases/20270108T175212Z-standard")
	if err != nil {
		t.Fatal(err)
	}

	now := &result.Result{}
	for _, arm := range was.Summary.Arms {
		if name, hinted := strings.CutPrefix(arm.Name, "disconnect_hints=true,"); hinted {
			arm.Name = name
			now.Summary.Arms = append(now.Summary.Arms, arm)
		}
	}

	c := &Comparison{tables: map[*result.Result]*result.Table{}}
	pairs, unmatched := pairArms(c.withoutRetiredArms(was, now), now)
	if len(pairs) != 3 || len(unmatched) > 0 {
		t.Fatalf("got %d pairs and the notes %q, want 3 and none", len(pairs), unmatched)
	}
	for _, p := range pairs {
		if p.base.Name != "disconnect_hints=true,"+p.fresh.Name {
			t.Errorf("%s is paired with %s", p.fresh.Name, p.base.Name)
		}
	}
}
