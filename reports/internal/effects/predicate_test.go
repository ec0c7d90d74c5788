package effects

import (
	"testing"

	"github.com/raftmark/raftmark/bench/result"
)

// If the point estimate alone would overstate an effect, the phrase that describes the effect includes the confidence
// interval or a bound.
func TestEffectPhraseDoesNotOverstateUncertainRatio(t *testing.T) {
	for want, e := range map[string]result.Estimate{
		"raises it 4.8 times":                     {Ratio: 4.8, Low: new(4.0), High: new(5.8)},
		"raises it 4.8 times (95% CI: 1.1 to 20)": {Ratio: 4.8, Low: new(1.14), High: new(19.9)},
		"raises it 2.7 times (95% CI: 1.03 to 7)": {Ratio: 2.7, Low: new(1.03), High: new(7.02)},
		"lowers it by 20% (95% CI: 2 to 35%)":     {Ratio: .8, Low: new(.65), High: new(.98)},
		"lowers it at least 10 times":             {Ratio: .1, High: new(.11)},
		"raises it by at least 50%":               {Ratio: 12, Low: new(1.5)},
	} {
		if got := predicate("it", e); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
