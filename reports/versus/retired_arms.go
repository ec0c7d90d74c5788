package versus

import (
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
)

// withoutRetiredArms omits the base's arms without disconnect hints, which overviews had up to 0.6.0, if the new result
// lacks them. They must not keep a limit from passing.
func (c *Comparison) withoutRetiredArms(was, now *result.Result) *result.Result {
	kept := *was
	kept.Summary.Arms = slices.DeleteFunc(slices.Clone(was.Summary.Arms), func(a result.Arm) bool {
		return strings.HasPrefix(a.Name, "disconnect_hints=false,") && counterpart(was, now, a.Name) == nil
	})
	if n := len(kept.Summary.Arms); n == 0 || n == len(was.Summary.Arms) {
		return was
	}

	c.tables[&kept] = c.tableOf(was)
	c.Notes = append(c.Notes, "The outages without disconnect hints are left out, because only the base measured them.")
	return &kept
}
