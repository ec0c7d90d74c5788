package observe

import (
	"cmp"
	"maps"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// Replies lists the runs whose most frequent error is a server's reply.
type Replies []Reply

// Reply is the most frequent error of a run.
type Reply struct {
	Run  int
	Text string
}

// Add takes the errors of a run.
func (r *Replies) Add(run int, loads Errors) {
	merged := map[string]loadgen.Reason{}
	for _, load := range loads {
		for key, reason := range load {
			reason.N += merged[key].N
			merged[key] = reason
		}
	}
	if len(merged) == 0 {
		return
	}

	most := slices.MaxFunc(slices.Collect(maps.Values(merged)), func(a, b loadgen.Reason) int {
		return cmp.Or(cmp.Compare(a.N, b.N), cmp.Compare(a.Text, b.Text))
	})
	if most.Reply {
		*r = append(*r, Reply{Run: run, Text: most.Text})
	}
}

// Quote returns a copy of findings in which those about unacknowledged operations quote their run's reply.
func (r Replies) Quote(findings []result.Finding) []result.Finding {
	findings = slices.Clone(findings)
	for i, f := range findings {
		at := slices.IndexFunc(r, func(reply Reply) bool { return reply.Run == f.Run })
		if at < 0 || (f.Code != finding.NotAcknowledged && f.Code != finding.NoneAcknowledged) {
			continue
		}

		values := finding.Values{finding.Detail: "most frequent error: " + r[at].Text, finding.Replied: true}
		maps.Copy(values, f.Values)
		findings[i].Values = values
	}
	return findings
}
