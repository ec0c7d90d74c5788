package bench

import (
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/scenario"
)

// storedScenario returns the text of scenario.yaml. Its keys stay as requested, so that a repeat with other links
// scales the election timeouts anew. A comment has the timeouts that the nodes of the arms used instead.
func storedScenario(s Scenario) ([]byte, error) {
	text, err := scenario.Marshal(s)
	if err != nil {
		return nil, err
	}

	var comments []string
	for _, arm := range armsOf(s) {
		used := arm.Scenario
		comment := fmt.Sprintf("# In effect: election timeouts of %s to %s, and a heartbeat of %s.\n",
			used.Election.Min, used.Election.Max, used.Heartbeat)
		if scenario.InLab(used) && used.Election != s.Election && !slices.Contains(comments, comment) {
			comments = append(comments, comment)
			text = append(text, comment...)
		}
	}
	return text, nil
}
