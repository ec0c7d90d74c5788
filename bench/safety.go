package bench

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system/testbed"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// fitSafety removes from a safety search the faults and operations that this host or any arm does not support. It
// returns a finding for each. Other kinds of experiment reject such a scenario instead.
func (o *Options) fitSafety(ctx context.Context, systems descriptions) (omitted []result.Finding, err error) {
	if o.Scenario.Safety == nil {
		return nil, nil
	}

	s := o.Scenario.Clone()
	arms, err := scenario.Arms(s)
	if err != nil {
		return nil, err
	}

	omit := func(what, why string) bool {
		if why != "" {
			omitted = append(omitted, result.NewFinding(finding.LeftOut, 0, finding.Values{"what": what, finding.Detail: why}))
		}
		return why != ""
	}
	whyNotHere := func(kind string) string {
		why := whyUnsupported(arms, systems, kind)
		if why == "" && len(systems) > 0 {
			if err := testbed.Unavailable(ctx, []string{kind}); err != nil {
				return err.Error()
			}
		}
		return why
	}

	s.Faults = slices.DeleteFunc(s.Faults, func(plan scenario.FaultPlan) bool {
		return omit(plan.Kind, whyNotHere(plan.Kind))
	})
	if len(s.Faults) == 0 {
		return nil, fmt.Errorf("no fault of the scenario can be injected: %s", omitted[0])
	}
	if err := checkPartitions(o.Scenario, arms, whyNotHere); err != nil {
		return nil, err
	}

	i := slices.IndexFunc(systems, func(d described) bool { return !d.file.HasCAS() })
	if i >= 0 && s.Safety.CASShare > 0 {
		s.Safety.CASShare = 0
		why := "the system file " + systems[i].file.Name + " has no cas request"
		if systems[i].file.Supports(loadgen.CAS) {
			why += "; if its client process implements the message, add cas: {message: cas}"
		}
		omit("CAS", why)
	}

	o.Scenario = s
	return omitted, nil
}

// validateSafety returns an error if a safety search would lose its partitions on any host.
func (o Options) validateSafety(systems descriptions) error {
	if o.Scenario.Safety == nil {
		return nil
	}

	arms, err := scenario.Arms(o.Scenario)
	if err != nil {
		return err
	}
	return checkPartitions(o.Scenario, arms, func(kind string) string { return whyUnsupported(arms, systems, kind) })
}

// checkPartitions returns an error if a search asks to partition its leader, but whyNot has a reason against each such
// fault. They are its main test for stale reads.
func checkPartitions(s Scenario, arms []scenario.Arm, whyNot func(kind string) string) error {
	asked := scenario.DeposingFault(s)
	failsOver := func(a scenario.Arm) bool { return scenario.CanFailOver(a.Scenario) }
	possible := func(p scenario.FaultPlan) bool { return scenario.Deposes(p.Kind) && whyNot(p.Kind) == "" }
	if asked == "" || !slices.ContainsFunc(arms, failsOver) || slices.ContainsFunc(s.Faults, possible) {
		return nil
	}

	return fmt.Errorf("a safety search without a partition can miss stale reads: search on one host with three or more "+
		"nodes, or remove the partitions from the scenario ('raftmark list scenarios safety' prints it); "+
		"%s cannot be injected: %s", asked, whyNot(asked))
}

// whyUnsupported returns the reason why no host can inject a fault in every arm, or "".
func whyUnsupported(arms []scenario.Arm, systems descriptions, kind string) (why string) {
	for _, arm := range arms {
		why = cmp.Or(why, scenario.Unsupported(arm.Scenario, kind))
	}
	for _, d := range systems {
		why = cmp.Or(why, testbed.Unsupported(d.product, kind))
	}
	return why
}
