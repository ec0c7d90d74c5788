package versus

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/hosts"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/internal/setup"
)

// ConditionsError lists the conditions that differ between a result and the base result.
type ConditionsError struct {
	Dir         string
	Differences []string
}

// Error implements error.
func (e *ConditionsError) Error() string {
	return fmt.Sprintf("%s was measured under different conditions: %s", e.Dir, strings.Join(e.Differences, "; "))
}

// change is a difference between two results. If arm is set, the difference applies only to the arm with that name.
type change struct{ arm, what, now, was string }

func (c change) String() string {
	text := strings.TrimSpace(fmt.Sprintf("%s %s, not %s", c.what, c.now, c.was))
	if c.arm != "" {
		return c.arm + ": " + text
	}
	return text
}

func changeTexts(all []change) []string {
	texts := make([]string, len(all))
	for i, c := range all {
		texts[i] = c.String()
	}
	return texts
}

// changes collects differences.
type changes []change

func (all *changes) compare(what string, was, now any) {
	if was != now {
		*all = append(*all, change{what: what, now: fmt.Sprint(now), was: fmt.Sprint(was)})
	}
}

// compareKnown is like compare, but ignores a value that one of the results does not record.
func (all *changes) compareKnown(what, was, now string) {
	if was != "" && now != "" {
		all.compare(what, was, now)
	}
}

// differences returns the host and arm conditions that differ between two results and would confound a comparison.
func differences(base, other *result.Result, pairs []pair) []change {
	return byArm(pairs, func(p pair) []change { return setupChanges(base, other, p, setup.Condition) })
}

// variables returns the differences in configuration and service that do not prevent a comparison.
func variables(base, other *result.Result, pairs []pair) []change {
	return byArm(pairs, func(p pair) []change {
		all := setupChanges(base, other, p, setup.UnderTest, setup.Amount)
		all.compareNodes(p)
		all.comparePreload(p)
		all.compareClients(p)
		was, now := analysis.SystemOf(&base.Manifest, p.base), analysis.SystemOf(&other.Manifest, p.fresh)
		all.compare("server version", cmp.Or(was.Version, unset), cmp.Or(now.Version, unset))
		return all
	})
}

const unset = setup.Unset

// setupChanges returns the differences of the given kinds between two arms, including those of their hosts.
func setupChanges(base, other *result.Result, p pair, kinds ...setup.Kind) (all changes) {
	was := setup.Setup{Host: setup.HostOf(&base.Manifest), Arm: setup.ArmOf(base, p.base)}
	now := setup.Setup{Host: setup.HostOf(&other.Manifest), Arm: setup.ArmOf(other, p.fresh)}
	for _, d := range setup.Differences(was, now) {
		if slices.Contains(kinds, d.Kind) {
			all.compare(d.What, d.Was, d.Now)
		}
	}
	return all
}

// compareHosts records the differences between the hosts of two results, for host properties of the given kind.
func (all *changes) compareHosts(base, other *result.Result, kind hosts.Kind) {
	was := hosts.Of(&base.Manifest)
	now := hosts.Of(&other.Manifest)
	for _, d := range hosts.Differences(&was, &now) {
		if d.Kind == kind {
			all.compare(d.What, d.Was, d.Now)
		}
	}
}

// byArm returns the changes of each pair of arms. A change that all arms share is listed once.
func byArm(pairs []pair, changesOf func(pair) []change) []change {
	var all []change
	count := map[change]int{}
	for _, p := range pairs {
		for _, c := range changesOf(p) {
			count[c]++
			c.arm = p.fresh.Name
			all = append(all, c)
		}
	}

	var kept []change
	for _, c := range all {
		shared := c
		shared.arm = ""
		if count[shared] == len(pairs) {
			c = shared
		}
		if !slices.Contains(kept, c) {
			kept = append(kept, c)
		}
	}

	return kept
}

// versions returns the differences in software versions, which are the usual subject of a comparison.
func versions(base, other *result.Result) []change {
	var all changes
	commit := func(m result.Manifest) string {
		return cmp.Or(format.Listed(model.Commits(&m, 7, " with changes")), "unknown")
	}
	a := base.Manifest
	b := other.Manifest
	all.compare("commit", commit(a), commit(b))

	if len(a.Programs)+len(b.Programs) > 0 {
		a.Programs = nil
		b.Programs = nil
		all.compare("the benchmark's commit", commit(a), commit(b))
	}

	all.compare("Go", strings.TrimPrefix(a.Environment.GoVersion, "go"), strings.TrimPrefix(b.Environment.GoVersion, "go"))
	if len(all) == 0 { // otherwise the commit or Go version already explains a different binary
		all.compareHosts(base, other, hosts.Program)
	}

	all.compareKnown("SMT", a.Environment.SMT, b.Environment.SMT)
	all.compareKnown("frequency governor", a.Environment.Governor, b.Environment.Governor)
	if a.Environment.Niceness != nil || b.Environment.Niceness != nil {
		niceness := func(m result.Manifest) string {
			if m.Environment.Niceness == nil {
				return "unrecorded"
			}
			return strconv.Itoa(*m.Environment.Niceness)
		}
		all.compare("niceness", niceness(a), niceness(b))
	}

	all.compare("kernel", a.Environment.Kernel, b.Environment.Kernel)
	all.compareHosts(base, other, hosts.Kernel)
	return all
}
