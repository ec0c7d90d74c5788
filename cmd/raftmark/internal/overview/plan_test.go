package overview

import (
	"fmt"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario/applies"
)

func TestDefaultsFollowTheRoundTripOfHosts(t *testing.T) {
	trip := RoundTrip(bench.HostsFound{Hosts: []result.Host{
		{RoundTripUs: result.Quantiles{P50: new(10_000.0)}, RoundTripsUs: []float64{0, 30_000, 10_000}},
		{RoundTripsUs: []float64{30_000, 0, 0}},
		{},
	}})
	for given, want := range map[bool]string{false: "[2560]", true: "[1024]"} {
		s, _, err := bench.LoadScenarioWith("sustained", nil)
		if err != nil {
			t.Fatal(err)
		}
		Size(&s, Host{RoundTrip: trip}, func(string) bool { return given })
		if got := fmt.Sprint(s.Capacity.Clients); got != want {
			t.Errorf("round trip %v, clients given %t: got the clients %s, want %s", trip, given, got, want)
		}
	}
}

func TestDefaultBudgetFollowsTheRoundTrip(t *testing.T) {
	for _, c := range []struct {
		plan       Plan
		trip, want time.Duration
	}{
		{Plan{Compared: "log"}, 0, 2 * time.Minute},
		{Plan{Compared: "log"}, 50 * time.Millisecond, 200 * time.Second},
		{Plan{Compared: "log", Budget: time.Minute}, 50 * time.Millisecond, 30 * time.Second},
		{Plan{}, 50 * time.Millisecond, 0},
	} {
		s, _, err := bench.LoadScenarioWith("capacity", nil)
		if err != nil {
			t.Fatal(err)
		}
		c.plan.ShareBudget(&s)
		Size(&s, Host{RoundTrip: c.trip}, func(flag string) bool { return flag == "budget" && c.plan.Budget > 0 })
		if got := time.Duration(s.Budget); got != c.want {
			t.Errorf("%+v with a round trip of %v: got the budget %v, want %v", c.plan, c.trip, got, c.want)
		}
	}
}

func TestThresholdDoesNotChangeTheClients(t *testing.T) {
	s, _, err := bench.LoadScenarioWith("sustained", nil)
	if err != nil {
		t.Fatal(err)
	}

	Size(&s, Host{Fsync: 5 * time.Millisecond}, func(flag string) bool { return flag == "threshold" })
	if got := s.Capacity.Clients[0]; got != 4096 {
		t.Errorf("got %d clients, want the 4096 of this disk", got)
	}
}

func TestComparedSystemsGetFewerClients(t *testing.T) {
	for axis, want := range map[string]int{"log": 1024, "system": 256} {
		s, _, err := bench.LoadScenarioWith("sustained", nil)
		if err != nil {
			t.Fatal(err)
		}

		Plan{Compared: axis}.adapt(&s)
		if got := s.Capacity.Clients[0]; got != want {
			t.Errorf("%s: got %d clients, want %d", axis, got, want)
		}
	}
}

func TestTrialsTakeTurnsWhereClustersCanBePaused(t *testing.T) {
	for _, c := range []struct {
		name, reads, want string
		features          []string
	}{
		{"standard", "index", "slices [{leader-kill 6} {leader-pause 6}]", nil},
		{"standard", "lease", "rounds [{leader-kill 6} {leader-pause 6}]", nil},
		{"failover-loaded", "index", "slices [{leader-pause 3}]", nil},
		{"failover-loaded", "index", " [{leader-kill 3}]", []string{applies.Service}},
	} {
		s, _, err := bench.LoadScenarioWith(c.name, nil)
		if err != nil {
			t.Fatal(err)
		}

		s.Node = map[string]string{"reads": c.reads}
		Plan{Features: c.features}.Shape(&s)
		Size(&s, Host{}, func(string) bool { return false })
		if got := fmt.Sprint(s.Interleave, " ", s.Faults); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
