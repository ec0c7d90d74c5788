package bench

import "github.com/raftmark/raftmark/bench/result"

// Check is like CheckResult for one arm without its trials.
func (t Threshold) Check(arm result.Arm) (Held, string) {
	answers, sentences, _ := t.CheckAll([]result.Arm{arm})
	return answers[0], sentences[0]
}

// CheckAll is like CheckResult for arms without their trials.
func (t Threshold) CheckAll(arms []result.Arm) (answers []Held, sentences []string, err error) {
	return t.CheckResult(&result.Result{Summary: result.Summary{Arms: arms}})
}
