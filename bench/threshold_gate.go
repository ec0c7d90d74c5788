package bench

import (
	"encoding/json"

	"github.com/raftmark/raftmark/bench/result"
)

// Gate is the outcome of a list of thresholds on the measurement to which they belong.
type Gate struct {
	Held  Held     // the worst outcome
	Lines []string // one per threshold and arm
}

// MarshalJSON names the outcome as the lines do: passed, failed or inconclusive.
func (g Gate) MarshalJSON() ([]byte, error) {
	return json.Marshal(map[string]any{"outcome": g.Held.word(), "lines": append([]string{}, g.Lines...)})
}

// CheckThresholds applies the thresholds to every arm of a result. An invalid result passes none, and only an error
// rate can fail in it, so its gate has only the lines of the error rates that did not pass.
func CheckThresholds(thresholds []Threshold, r *result.Result) (Gate, error) {
	gate := Gate{Held: HeldYes}
	valid := r.Status() == result.StatusOK
	if !valid {
		gate.Held = HeldUnknown
	}

	for _, t := range thresholds {
		if !valid && !t.LimitsErrors() {
			continue
		}
		answers, sentences, err := t.CheckResult(r)
		if err != nil {
			return Gate{}, err
		}

		for i, held := range answers {
			if valid || held != HeldYes {
				gate.Lines = append(gate.Lines, sentences[i])
			}
			if gate.Held == HeldYes || held == HeldNo {
				gate.Held = held
			}
		}
	}
	return gate, nil
}
