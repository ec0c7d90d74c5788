package scenario

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/host/netlab"
	"github.com/raftmark/raftmark/bench/host/netlab/relay"
	"github.com/raftmark/raftmark/bench/result"
)

const unequalLines = threeRegions + `
link: {loss: 1%, burst: 2, bandwidth: 10MB/s}
links:
  - {from: oregon, bandwidth: 1MB/s, queue: 64KiB}
  - {from: oregon, to: ohio, one_way: true, loss: 0, jitter: 3ms}
  - {from: ohio, to: ohio, loss: 2%}
client_link: {loss: 3%, jitter: 1ms}
host_bandwidth: 100MB/s
`

func TestRegionsShareOneLinePerDirection(t *testing.T) {
	const client = netlab.ClientHost
	s := parseRegions(t, unequalLines)
	plan := LabPlan(s, 0)
	if err := plan.Validate(); err != nil {
		t.Fatal(err)
	}

	for _, c := range []struct {
		from, to  int
		line, own string
	}{
		{1, 3, "[1 2 250] [3 4] {0.01 2 10000000 0}", "6ms ± 0s, 0"},
		{client, 4, "[1 2 250] [3 4] {0.01 2 10000000 0}", "6ms ± 1ms, 0.03"},
		{5, client, "[5] [1 2 250] {0.01 2 1000000 65536}", "32ms ± 1ms, 0.03"},
		{3, 5, "[3 4] [5] {0.01 2 1000000 65536}", "26ms ± 0s, 0"},
		{5, 3, "[5] [3 4] {0 0 1000000 65536}", "26ms ± 3ms, 0"},
		{1, 2, "[1] [2] {0 0 0 0}", "500µs ± 0s, 0"},
		{client, 2, "[250] [2] {0 0 0 0}", "500µs ± 500µs, 0.03"},
		{4, 3, "[4] [3] {0.02 0 0 0}", "500µs ± 0s, 0"},
	} {
		line := plan.Lines[slices.IndexFunc(plan.Lines, func(l relay.Line) bool {
			return slices.Contains(l.From, c.from) && slices.Contains(l.To, c.to)
		})]
		own := plan.Between(c.from, c.to)
		got := fmt.Sprintf("%v %v %v and %v ± %v, %v", line.From, line.To, line.Channel, own.Delay, own.Jitter, own.Loss)
		if want := c.line + " and " + c.own; got != want {
			t.Errorf("from %d to %d: got %s, want %s", c.from, c.to, got, want)
		}
	}

	if want := map[int]int64{1: 1e8, 2: 1e8, 3: 1e8, 4: 1e8, 5: 1e8}; !reflect.DeepEqual(plan.HostRates, want) {
		t.Errorf("got the hosts' limits %v, want %v", plan.HostRates, want)
	}
	if loss, jitter := LossAndJitter(s); loss != 0.02 || jitter != 3*ms {
		t.Errorf("got a loss of %v and a jitter of %v between the nodes, want 0.02 and 3ms", loss, jitter)
	}
}

func TestLinesAreStored(t *testing.T) {
	s := parseRegions(t, unequalLines)
	text, err := Marshal(s)
	if err != nil {
		t.Fatal(err)
	}
	if again := parseRegions(t, string(text)); !reflect.DeepEqual(again, s) {
		t.Errorf("got %+v, want %+v from\n%s", again, s, text)
	}

	links := TopologyOf(s).Links
	last := result.RegionLink{
		From:       "oregon",
		To:         "ohio",
		Conditions: result.LinkConditions{JitterUs: 3000, BytesPerS: 1e6, QueueBytes: 64 << 10},
	}
	if len(links) != 7 || links[6] != last {
		t.Errorf("got the links %+v, want six lines and the inside of ohio, ending with %+v", links, last)
	}
}

func TestLossAxisReachesTheLinesThatGiveNoLoss(t *testing.T) {
	s := parseRegions(t, threeRegions+"links: [{from: oregon, bandwidth: 1MB/s}, {from: ohio, to: oregon, loss: 0}]")
	if err := s.Axis("loss=5%"); err != nil {
		t.Fatal(err)
	}

	plan := LabPlan(s, 0)
	got := []float64{plan.Shared(1, 2).Loss, plan.Shared(1, 3).Loss, plan.Shared(1, 5).Loss, plan.Shared(3, 5).Loss}
	if want := []float64{0, 0.05, 0.05, 0}; !slices.Equal(got, want) {
		t.Errorf("got the losses %v, want %v", got, want)
	}
}

func TestLossAxisNeedsALine(t *testing.T) {
	const office = "regions: {dc: 1, office: 0}\nround_trips: {dc: {office: 9ms}}\nclients: office\n"
	for text, want := range map[string]string{
		"regions: {dc: 3}\nclients: dc":               "only between regions",
		office + "links: [{from: dc, loss: 1%}]":      "for every pair of regions",
		office + "links: [{from: dc, jitter: 100us}]": "",
	} {
		if got := parseRegions(t, text).Unused("loss"); !strings.Contains(got, want) || (got == "") != (want == "") {
			t.Errorf("%s: got the reason %q, want %q", text, got, want)
		}
	}
}

func TestErrorsNameTheEntryOfLinks(t *testing.T) {
	for text, want := range map[string]string{
		"links: [{from: 3, loss: 1%}]":              "links[0].from is 3: must be one of the regions virginia, ohio, oregon",
		"links: [{loss: 1%}]":                       "links[0].from is missing",
		"links: [{from: ohio, to: texas}]":          "links[0].to is texas",
		"links: [{from: ohio, delay: 1ms}]":         "links[0].delay is 1ms: must be left out with regions",
		"links: [{from: ohio, profile: ocean}]":     `links[0].profile is "ocean": must be left out with regions`,
		"links: [{from: ohio, burst: 2}]":           "links[0].burst is 2: must be left out unless a loss is set",
		"links: [{from: ohio, bandwidth: 1kB/s}]":   "links[0].bandwidth is 1kB/s: must be 0, or 10kB/s or more",
		"host_bandwidth: 1kB/s":                     "host_bandwidth is 1kB/s: must be 0, or 10kB/s or more",
		"links: [{from: ohio, to: ohio, loss: .9}]": "links[0].loss is 0.9",
	} {
		_, err := Parse("us.yaml", []byte(threeRegions+text))
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%s: got the error %v, want one line with %q", text, err, want)
		}
	}
}
