package election

import (
	"flag"
	"fmt"
	"math"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
)

var virtualTimePerRow = flag.Duration("watched", time.Hour, "virtual time per row of the BenchmarkVanish table")

// BenchmarkVanish simulates leaders whose host disappears, and prints the table in docs/measurements/failover.md.
func BenchmarkVanish(b *testing.B) {
	results, err := Vanish(b.Context(), VanishOptions{Length: *virtualTimePerRow}, Places(), Detections())
	if err != nil {
		b.Fatal(err)
	}
	_, _ = os.Stdout.WriteString(vanishTable(results))
}

// This test checks the goals of raft.Config.AdaptiveTimeout when the leader's host disappears. On an idle host, the
// median outage must be at most 50 ms. Compared with the default timeouts, adaptive timeouts must not cause
// longer outages on high-latency links.
func TestAdaptiveTimeoutShortensOutageAfterHostLoss(t *testing.T) {
	need.FullSuite(t)
	o := VanishOptions{Length: 200 * time.Second, Every: 10 * time.Second}
	if race.Enabled {
		o.Length = 30 * time.Second // the race detector is slow, so only check that the outages end
	}

	defaults := Detections()[0]
	adaptive := Detections()[5]
	results, err := Vanish(t.Context(), o, Places(), []Detection{defaults, adaptive})
	if err != nil {
		t.Fatal(err)
	}

	for i := 0; i < len(results); i += 2 {
		withDefaults := &results[i]
		withAdaptive := &results[i+1]
		if minOutages := int(o.Length/o.Every) - 2; len(withDefaults.Outages) < minOutages ||
			len(withAdaptive.Outages) < minOutages {
			t.Fatalf("%s: got %d completed outages with default timeouts and %d with adaptive ones, want at least %d each",
				withAdaptive.Place.Name, len(withDefaults.Outages), len(withAdaptive.Outages), minOutages)
		}
		if race.Enabled {
			continue
		}

		defaultMedian := withDefaults.Outages[9]
		adaptiveMedian := withAdaptive.Outages[9]
		switch {
		case i == 0 && (adaptiveMedian > 50*time.Millisecond || defaultMedian < 150*time.Millisecond ||
			withAdaptive.Asked > 0):
			t.Errorf("idle host: got p50 outage %v (adaptive), %v (default) and %d pre-votes; want <= 50ms, >= 150ms and 0",
				adaptiveMedian, defaultMedian, withAdaptive.Asked)
		case i == 4 && adaptiveMedian > defaultMedian:
			t.Errorf("high-latency links: got a median outage of %v with adaptive timeouts, want at most %v (default)",
				adaptiveMedian,
				defaultMedian)
		}
	}
}

// The default timeouts cause about five spurious elections per hour on the busy host, so a short window has none.
func TestAdaptiveTimeoutCausesFewerSpuriousElectionsOnABusyHost(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)

	busy := Places()[1:2]
	defaults := Detections()[0]
	adaptive := Detections()[5]
	results, err := Vanish(t.Context(), VanishOptions{Length: 90 * time.Minute}, busy, []Detection{defaults, adaptive})
	if err != nil {
		t.Fatal(err)
	}
	if withDefaults, withAdaptive := results[0].Spurious, results[1].Spurious; withAdaptive >= withDefaults {
		t.Errorf("got %d spurious elections with adaptive timeouts, want fewer than the %d with default timeouts",
			withAdaptive, withDefaults)
	}
}

// vanishTable formats the results as a Markdown table.
func vanishTable(results []Watch) string {
	var b strings.Builder
	b.WriteString("| environment | election timeout | heartbeat interval | outage p50 | p90 | max " +
		"| spurious elections per day | pre-votes per day | messages per second |\n|---|---|--:|--:|--:|--:|--:|--:|--:|\n")
	for i := range results {
		w := &results[i]
		timeout := w.Detection.Timeouts.String()
		if w.Detection.Adaptive {
			timeout += ", adaptive"
		}
		outageQuantile := func(q float64) string {
			if len(w.Outages) == 0 {
				return "no leader"
			}
			return fmt.Sprintf("%.0f ms", inMs(w.Outages[max(0, int(math.Ceil(q*float64(len(w.Outages))))-1)]))
		}
		days := w.Length.Hours() / 24
		fmt.Fprintf(&b, "| %s | %s | %d ms | %s | %s | %s | %.1f | %.1f | %.0f |\n", w.Place.Name, timeout,
			w.Detection.Heartbeat.Milliseconds(), outageQuantile(0.5), outageQuantile(0.9), outageQuantile(1),
			float64(w.Spurious)/days,
			float64(w.Asked)/days, float64(w.Messages)/w.Length.Seconds())
	}
	return b.String()
}

func inMs(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }
