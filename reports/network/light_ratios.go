package network

import (
	"slices"

	"github.com/raftmark/raftmark/internal/analysis/stacks"
	"github.com/raftmark/raftmark/reports/plot"
)

// lightRatios returns the heat map of earlier releases, whose data file programs read, for a study with advice. Their
// load is today's light load.
func (s *Study) lightRatios() []plot.Figure {
	light := Study{payload: int64(stacks.Light().PayloadBytes)}
	light.cells = slices.DeleteFunc(slices.Clone(s.cells), func(c *cell) bool { return c.load != stacks.Light().Name })
	if len(light.of(light.payload)) == 0 {
		return nil
	}
	return []plot.Figure{light.mapFigure(mapName, light.payload).Figure}
}
