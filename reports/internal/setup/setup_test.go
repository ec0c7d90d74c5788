package setup

import (
	"testing"

	"github.com/raftmark/raftmark/bench/result"
)

func TestOutagesOfDifferentClientsBreakATrend(t *testing.T) {
	systems := []result.System{{Driver: "resp"}}
	service := []result.Server{{Address: "a:1"}}
	faults := []result.FaultSummary{{}}
	for name, c := range map[string]struct {
		earlier result.Manifest
		faults  []result.FaultSummary
		want    string
	}{
		"own nodes":    {result.Manifest{}, faults, ""},
		"system file":  {result.Manifest{Systems: systems}, faults, "250 ms"},
		"targets":      {result.Manifest{Service: service}, faults, "1000 ms"},
		"another rule": {result.Manifest{SuspectAfterMs: 50}, faults, "50 ms"},
		"no faults":    {result.Manifest{Systems: systems}, nil, ""},
	} {
		arm := &result.Arm{Faults: c.faults}
		r := &result.Result{Manifest: c.earlier}
		was := ArmOf(r, arm)
		r.Manifest.SuspectAfterMs = 100

		got := ""
		for _, d := range Breaks(Setup{Arm: was}, Setup{Arm: ArmOf(r, arm)}) {
			got += d.Was
		}
		if got != c.want {
			t.Errorf("%s: got the earlier value %q, want %q", name, got, c.want)
		}
	}
}
