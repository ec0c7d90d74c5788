package format

import (
	"testing"

	"github.com/raftmark/raftmark/bench/result"
)

func TestOneSidedIntervalIsPrintedOnlyIfItSaysSomething(t *testing.T) {
	for want, e := range map[string]result.Estimate{
		"51.7 [at least 34.7]": {Ratio: 51.7, Low: new(34.7)},
		"900 [at least 2.00]":  {Ratio: 900, Low: new(2.0)},
		"2.70 [very wide]":     {Ratio: 2.7, Low: new(1.74e-6)},
		"0.90 [very wide]":     {Ratio: 0.9, High: new(5e5)},
	} {
		if got := Ratio(e); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
