package network

import (
	"fmt"
	"maps"
	"slices"

	"github.com/raftmark/raftmark/reports/internal/show"
	"github.com/raftmark/raftmark/reports/table"
)

func percent(share float64) string { return fmt.Sprintf("%.3g %%", 100*share) }

func milliseconds(us float64) string { return fmt.Sprintf("%.3g ms", us/1000) }

func plural(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return table.Count(int64(n)) + " " + noun + "s"
}

func sortedKeys(m map[string]int) []string { return slices.Sorted(maps.Keys(m)) }

// words returns the display name of the network, such as "10 ms, 1 % loss".
func (c *cell) words() string { return milliseconds(c.rttUs) + ", " + percent(c.loss) + " loss" }

// called names a network in a table, with its payload if that is not the payload of the map.
func (s *Study) called(c *cell) string {
	if c.payload == s.payload {
		return c.words()
	}
	return c.words() + ", " + show.Size(int(c.payload))
}
