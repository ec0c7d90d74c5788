package layout

import "testing"

// The page shows how many trials actually ran. The planned number in the scenario's description could differ, so the
// page omits that number.
func TestDescriptionOmitsPlannedTrialCount(t *testing.T) {
	const scenario = "name: failures\ndescription: Every fault on five processes, TCP and QUIC, with 6 trials an arm, " +
		"4 of " +
		"those made of several steps. All else is as usual.\n"
	if got, want := description([]byte(scenario)), "Every fault on five processes, TCP and QUIC. All else is as "+
		"usual."; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := description([]byte("description: Outages, with 24 trials per arm.")); got != "Outages." {
		t.Errorf("got %q, want the description without the trial count", got)
	}
}

func TestDescriptionIsParsedAsYAML(t *testing.T) {
	for scenario, want := range map[string]string{
		"description: >-\n  Two zones:\n  one is far.\nnodes: 3\n": "Two zones: one is far.",
		"description: 'It''s far.' # a comment\n":                  "It's far.",
		"nodes: 3\n":     "",
		"description: [": "",
	} {
		if got := description([]byte(scenario)); got != want {
			t.Errorf("%q: got %q, want %q", scenario, got, want)
		}
	}
}
