package scenario

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/host/netlab"
)

func withClients(clients string) string {
	return strings.Replace(threeRegions, "clients: virginia", "clients: "+clients, 1)
}

func TestClientsHaveShares(t *testing.T) {
	for clients, want := range map[string]string{
		"virginia":                                "[]",
		"[oregon]":                                "[]",
		"{ohio: 100%}":                            "[]",
		"{oregon: 30%, virginia: 0.7}":            "[{oregon 0.3} {virginia 0.7}]",
		"{virginia: 60, ohio: 30, oregon: 10}":    "[{virginia 0.6} {ohio 0.3} {oregon 0.1}]",
		"[virginia, oregon]":                      "[{virginia 0.5} {oregon 0.5}]",
		"[virginia, ohio, oregon]":                "[{virginia 0.333} {ohio 0.333} {oregon 0.333}]",
		"{virginia: 33%, ohio: 33%, oregon: 33%}": "[{virginia 0.333} {ohio 0.333} {oregon 0.333}]",
	} {
		s := parseRegions(t, withClients(clients))
		var shares []string
		for _, region := range ClientRegions(s) {
			shares = append(shares, fmt.Sprintf("{%s %.3g}", region.Name, region.Share))
		}
		if got := fmt.Sprint(shares); got != want {
			t.Errorf("%s: got %s, want %s", clients, got, want)
		}

		text, err := Marshal(s)
		if err != nil {
			t.Fatal(err)
		}
		if again := parseRegions(t, string(text)); !reflect.DeepEqual(again.Clients, s.Clients) {
			t.Errorf("%s: got %v after storing it, want %v", clients, again.Clients, s.Clients)
		}
	}
}

func TestErrorsOfClientsAreOneLine(t *testing.T) {
	for clients, want := range map[string]string{
		"[]":                             `clients is "": must be one of virginia, ohio, oregon`,
		"[virginia, texas]":              `clients is "texas": must be one of virginia, ohio, oregon`,
		"[ohio, ohio]":                   `clients is "ohio" twice`,
		"[[ohio]]":                       "want a region, a list of regions, or shares",
		"{ohio: many}":                   `region "ohio": `,
		"{ohio: 70, oregon: 20}":         "clients is 90% in all: must be shares that add up to 100%",
		"{ohio: 70%, oregon: 20%}":       "clients is 90% in all",
		"{ohio: 99%, oregon: 1%}":        "clients.oregon is 1%: must be 2% or more",
		"{ohio: 110%, oregon: -10%}":     "clients.oregon is -10%",
		"[ohio, oregon]\nsaturation: {}": "clients is several regions: must be one region with the section saturation",
	} {
		_, err := Parse("us.yaml", []byte(withClients(clients)))
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%q: got the error %v, want one line with %q", clients, err, want)
		}
	}
}

func TestEachRegionOfClientsHasItsOwnLinks(t *testing.T) {
	plan := LabPlan(parseRegions(t, withClients("[ohio, oregon]")), 0)
	for origin, want := range [][5]time.Duration{{12, 12, 1, 1, 52}, {64, 64, 52, 52, 1}} {
		for i, ms := range want {
			if got := roundTrip(plan, netlab.ClientHostOf(origin), i+1); got != ms*time.Millisecond {
				t.Errorf("origin %d, node %d: got a round trip of %v, want %d ms", origin, i+1, got, ms)
			}
		}
	}
}

// With the leader in virginia, ohio or oregon, a write takes 13, 24 or 116 ms from virginia, and 76, 64 or 53 ms from
// oregon.
func TestBestLeaderConsidersAllClients(t *testing.T) {
	for clients, want := range map[string]string{
		"{virginia: 70%, oregon: 30%}": "virginia 31.9ms 76ms",
		"[virginia, oregon]":           "ohio 44ms 64ms",
		"{virginia: 10%, oregon: 90%}": "oregon 59.3ms 116ms",
	} {
		s := parseRegions(t, withClients(clients))
		best := s.bestLeader()
		if got := fmt.Sprint(PlaceOf(s, best), " ", WriteTrip(s, best), " ", SlowestWriteTrip(s, best)); got != want {
			t.Errorf("%s: got the place, the mean and the maximum %s, want %s", clients, got, want)
		}
	}
}
