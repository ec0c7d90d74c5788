package election

import (
	"flag"
	"fmt"
	"math"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/testkit/race"
)

var watched = flag.Duration("watched", time.Hour, "virtual time per row of the BenchmarkVanish table")

// BenchmarkVanish prints the table that docs/measurements/failover.md quotes.
func BenchmarkVanish(b *testing.B) {
	watches, err := Vanish(b.Context(), VanishOptions{Length: *watched}, Places(), Detections())
	if err != nil {
		b.Fatal(err)
	}
	_, _ = os.Stdout.WriteString(vanishTable(watches))
}

// The goals of raft.Config.AdaptiveTimeout: a median outage of at most 50 ms on a quiet host, no more spurious
// elections than the default timeouts on a busy one, and no longer outages over long links.
func TestVanishedLeaders(t *testing.T) {
	o := VanishOptions{Length: 200 * time.Second, Every: 10 * time.Second}
	if race.Enabled {
		o.Length = 30 * time.Second // ten times slower, so only check that the outages end
	}
	defaults, adaptive := Detections()[0], Detections()[5]
	watches, err := Vanish(t.Context(), o, Places(), []Detection{defaults, adaptive})
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; i < len(watches); i += 2 {
		before, now := &watches[i], &watches[i+1]
		if minOutages := int(o.Length/o.Every) - 2; len(before.Outages) < minOutages || len(now.Outages) < minOutages {
			t.Fatalf("%s: got %d and %d outages that ended, want %d or one more",
				now.Place.Name, len(before.Outages), len(now.Outages), minOutages)
		}
		if race.Enabled {
			continue
		}
		old, median := before.Outages[9], now.Outages[9]
		switch {
		case i == 0 && (median > 50*time.Millisecond || old < 150*time.Millisecond || now.Asked > 0):
			t.Errorf("quiet: got a median of %v, by default %v, and %d pre-votes; want at most 50 ms, at least 150 ms, and none",
				median, old, now.Asked)
		case i == 2 && now.Needless > before.Needless:
			t.Errorf("busy: got %d spurious elections, by default %d", now.Needless, before.Needless)
		case i == 4 && median > old:
			t.Errorf("far: got a median of %v, by default %v", median, old)
		}
	}
}

// vanishTable formats the results as a Markdown table.
func vanishTable(watches []Watch) string {
	var b strings.Builder
	b.WriteString("| where | election timeout | heartbeats | outage p50 | p90 | max | needless elections a day " +
		"| pre-votes a day | messages a second |\n|---|---|--:|--:|--:|--:|--:|--:|--:|\n")
	for i := range watches {
		w := &watches[i]
		timeout := w.Detection.Timeouts.String()
		if w.Detection.Adaptive {
			timeout += ", adaptive"
		}
		outage := func(q float64) string {
			if len(w.Outages) == 0 {
				return "no leader"
			}
			return fmt.Sprintf("%.0f ms", inMs(w.Outages[max(0, int(math.Ceil(q*float64(len(w.Outages))))-1)]))
		}
		days := w.Length.Hours() / 24
		fmt.Fprintf(&b, "| %s | %s | %d ms | %s | %s | %s | %.1f | %.1f | %.0f |\n", w.Place.Name, timeout,
			w.Detection.Heartbeat.Milliseconds(), outage(0.5), outage(0.9), outage(1), float64(w.Needless)/days,
			float64(w.Asked)/days, float64(w.Messages)/w.Length.Seconds())
	}
	return b.String()
}

func inMs(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }
