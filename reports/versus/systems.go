package versus

import (
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// addSides records the caveats of results that have different systems.
func (c *Comparison) addSides(results ...*result.Result) {
	if !slices.ContainsFunc(results, func(r *result.Result) bool { return len(r.Manifest.Systems) > 0 }) {
		return
	}

	var studies []*model.Study
	for _, r := range results {
		studies = append(studies, model.New(r))
	}

	sides := layout.SidesOf(studies...)
	c.sides = append(c.sides, sides...)
	c.cautions = append(c.cautions, sides.Caveats()...).Ranked()
}
