package versus

import (
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// methods returns the differences in how two results were measured. They have no key.
func methods(base, other *result.Result) (all []change) {
	for _, c := range model.MethodOf(base).Changes(model.MethodOf(other)) {
		all = append(all, change{was: c.Was, now: c.Now})
	}
	return all
}

// ofMethod reports whether a change between the parts of two overviews concerns how they measure, and not what.
func (c change) ofMethod() bool {
	// The other keys of a search, such as its latency limit, define the rate that it looks for.
	search := []string{"saturation.from", "saturation.to", "saturation.growth", "saturation.refine", "saturation.warmup"}
	return c.what == "" || model.RoleOf(c.what) == model.Amount || slices.Contains(search, c.what)
}

// separateMethod records the changes in the method of an overview's part, and returns the other changes as text.
func (c *Comparison) separateMethod(part string, all []change) (others []string) {
	var method []string
	for _, one := range all {
		if one.ofMethod() {
			method = append(method, one.String())
		} else {
			others = append(others, one.String())
		}
	}

	if len(method) > 0 {
		c.methods = append(c.methods, "The method of "+part+" changed: "+strings.Join(method, "; ")+".")
	}
	return others
}
