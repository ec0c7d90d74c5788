package network

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/reports/internal/show"
	"github.com/raftmark/raftmark/reports/table"
)

// spanned writes the range of values.
func spanned(values []float64, text func(float64) string) string {
	least, greatest := text(slices.Min(values)), text(slices.Max(values))
	if least == greatest {
		return least
	}
	number, unit, _ := strings.Cut(least, " ")
	if strings.HasSuffix(greatest, " "+unit) {
		least = number
	}
	return least + " to " + greatest
}

func percent(share float64) string { return fmt.Sprintf("%.3g %%", 100*share) }

func milliseconds(us float64) string { return fmt.Sprintf("%.3g ms", us/1000) }

func plural(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return table.Count(int64(n)) + " " + noun + "s"
}

func sortedKeys(m map[string]int) []string { return slices.Sorted(maps.Keys(m)) }

// words name the network: 10 ms, 1 % loss.
func (c *cell) words() string { return milliseconds(c.rttUs) + ", " + percent(c.loss) + " loss" }

// called names a network in a table, with its payload if that is not the payload of the map.
func (s *Study) called(c *cell) string {
	if c.payload == s.payload {
		return c.words()
	}
	return c.words() + ", " + show.Size(int(c.payload))
}
