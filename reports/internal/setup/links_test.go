package setup

import (
	"testing"

	"github.com/raftmark/raftmark/bench/result"
)

func TestLinksOfAnEarlierReleaseDifferOnlyIfTheirEmulationChanged(t *testing.T) {
	type keys = map[string]any
	for _, c := range []struct {
		config keys
		want   int
	}{
		{keys{"link": keys{"jitter": "1ms"}}, 1},
		{keys{"link": keys{"profile": "ocean"}}, 1},
		{keys{"client_link": keys{"reorder": 0.01}}, 1},
		{keys{"links": []any{keys{"from": 1.0, "jitter": "1ms"}}}, 1},
		{keys{"link": keys{"delay": "5ms", "jitter": "0s", "loss": 0.01}}, 0},
		{keys{"regions": keys{"east": 3.0}, "link": keys{"loss": 0.01}}, 1},
		{keys{"regions": keys{"east": 3.0}}, 0},
		{keys{}, 0},
	} {
		of := func(version int) Setup {
			r := &result.Result{Manifest: result.Manifest{Links: version}}
			return Setup{Arm: ArmOf(r, &result.Arm{Config: c.config})}
		}

		got := Differences(of(0), of(result.LinksVersion))
		if len(got) != c.want || (c.want > 0 && got[0].Kind != Condition) {
			t.Errorf("%v: got the differences %+v, want %d in the conditions", c.config, got, c.want)
		}
	}
}
