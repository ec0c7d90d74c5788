package layout

import "testing"

// The page shows how many trials actually ran. The planned number in the scenario's description could differ, so the
// function asked, which returns the description, removes that number.
func TestDescriptionOmitsPlannedTrialCount(t *testing.T) {
	const scenario = "name: failures\ndescription: Every fault on five processes, TCP and QUIC, with 6 trials an arm, " +
		"4 of " +
		"those made of several steps. All else is as usual.\n"
	if got, want := asked([]byte(scenario)), "Every fault on five processes, TCP and QUIC. All else is as "+
		"usual."; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := asked([]byte("description: Outages, with 24 trials per arm.")); got != "Outages." {
		t.Errorf("got %q, want the description without the trial count", got)
	}
}
