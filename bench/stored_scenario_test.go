package bench

import (
	"bytes"
	"testing"

	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/redact"
)

func TestStoredScenarioHasTheElectionTimeoutsInEffect(t *testing.T) {
	s, err := scenario.Parse("s.yaml", []byte("name: far\nplacement: netns\nlink: {delay: 32ms}\n"))
	if err != nil {
		t.Fatal(err)
	}

	text, err := storedScenario(s)
	if err != nil || !bytes.Contains(text, []byte("election timeouts of 640ms to 1.28s")) {
		t.Fatalf("got %s and error %v, want the scaled timeouts", text, err)
	}
	if election, _ := config(armsOf(s)[0].Scenario)["election"].(map[string]any); election["min"] != "640ms" {
		t.Errorf("got %v in the arm's configuration, want the scaled timeouts", election)
	}

	// A result can be resumed only if its scenario gives the stored text again.
	stored := redact.Redactor{}.Scenario(text)
	parsed, err := scenario.Parse("scenario.yaml", stored)
	if again, _ := storedScenario(parsed); err != nil || !bytes.Equal(again, stored) {
		t.Errorf("got %s and error %v, want %s", again, err, stored)
	}
}
