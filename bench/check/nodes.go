package check

import "fmt"

// NodeLog is one node's state at the end of a run: the chain hash over its entries (After, Upto], and the hash of its
// state machine at StateIndex.
type NodeLog struct {
	Run         string // identifies the run
	Nodes       int    // cluster size
	Node        uint64
	After, Upto uint64
	Chain       string
	StateIndex  uint64
	State       string
}

// LogsReport is the result of SameLogs.
type LogsReport struct {
	Verdict  Verdict  `json:"verdict"`
	Runs     int      `json:"runs"`
	Entries  uint64   `json:"entries"` // entries compared, over all runs
	Examples []string `json:"examples"`
}

func (r *LogsReport) fault(v Verdict, format string, args ...any) {
	if r.Verdict != VerdictViolation {
		r.Verdict = v
	}
	if len(r.Examples) < examplesMax {
		r.Examples = append(r.Examples, fmt.Sprintf(format, args...))
	}
}

// SameLogs compares the entries and state of each node with those of the first node of the same run. A difference
// violates State Machine Safety. If a node is missing or hashed a different range, the verdict is unknown.
func SameLogs(nodes []NodeLog) LogsReport {
	report := LogsReport{Verdict: VerdictOK}
	first := map[string]*NodeLog{}
	count := map[string]int{}
	var runs []string
	for i := range nodes {
		n := &nodes[i]
		count[n.Run]++
		a := first[n.Run]
		if a == nil {
			first[n.Run] = n
			runs = append(runs, n.Run)
			report.Entries += n.Upto - min(n.After, n.Upto)
			continue
		}

		switch {
		case n.After != a.After || n.Upto != a.Upto || n.StateIndex != a.StateIndex || n.Node == a.Node:
			report.fault(VerdictUnknown, "%s: nodes %d and %d reported incomparable hashes", n.Run, a.Node, n.Node)
		case n.Chain != a.Chain:
			report.fault(VerdictViolation, "%s: nodes %d and %d hold different entries in (%d, %d]", n.Run, a.Node, n.Node,
				a.After, a.Upto)
		case n.State != a.State:
			report.fault(VerdictViolation, "%s: nodes %d and %d have different states at %d", n.Run, a.Node, n.Node,
				a.StateIndex)
		}
	}

	report.Runs = len(runs)
	for _, run := range runs {
		if a := first[run]; count[run] != a.Nodes {
			report.fault(VerdictUnknown, "%s: %d of %d nodes answered", run, count[run], a.Nodes)
		}
	}
	return report
}

// Worse returns the worse of two verdicts.
func Worse(a, b Verdict) Verdict {
	for _, v := range []Verdict{VerdictViolation, VerdictUnknown} {
		if a == v || b == v {
			return v
		}
	}
	return VerdictOK
}
