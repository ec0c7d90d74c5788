package applies

import (
	"fmt"
	"strings"
	"testing"
)

func TestCheck(t *testing.T) {
	for _, c := range []struct {
		flags    string
		features []string
		want     string
	}{
		{"--hosts --load-host", of(Remote), "<nil>"},
		{"--hosts", of(Service), "--hosts: must be left out with placement service (--targets): it places"},
		{"--load-host", of(Process), "--load-host: must be used with placement remote (--hosts): "},
		{"--profile --no-faults", nil, "--profile: must be left out with --no-faults: "},
		{"--resume --budget --quiet", of(Arms), "<nil>"},
		{"--resume --budget --seed", of(Arms), "--seed: must be left out with --resume: "},
		{"--clients", of(OpenLoop), "<nil>"}, // only noted
	} {
		if got := fmt.Sprint(Check(strings.Fields(c.flags), c.features...)); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s with %q: got %s, want %s", c.flags, c.features, got, c.want)
		}
	}
}

// A rule that an earlier one hides would document a reason that is never given.
func TestEveryRuleCanMatch(t *testing.T) {
	for _, r := range Rules() {
		if len(r.With) > 0 == (len(r.Without) > 0) {
			t.Errorf("%q: want either With or Without", r.Subjects)
		}
		if r.AllFlagsBut {
			continue
		}
		for _, subject := range r.Subjects {
			matched := false
			for _, list := range [][]string{nil, r.With, append(of(Service), r.With...)} {
				bound, why := Match(r.Effect, subject, list)
				matched = matched || (bound != "" && why == r.Why)
			}
			if !matched {
				t.Errorf("%s: an earlier rule hides %q", subject, r.Why)
			}
		}
	}
}
