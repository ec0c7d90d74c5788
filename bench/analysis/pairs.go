package analysis

import (
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// Impairs reports whether a setting or an axis injects delay, loss or pauses for the whole run.
func Impairs(key string) bool {
	group, _, _ := strings.Cut(key, ".")
	return slices.Contains([]string{
		"rtt", "loss", "link", "links", "client_link", "regions", "round_trips", "clients", "sync_delay", "slow_follower",
		"host_bandwidth",
	}, group)
}

// IsCondition reports whether an axis varies the load or an impairment, and not the system.
func IsCondition(axis string) bool {
	return Impairs(axis) ||
		slices.Contains([]string{"rate", "payload", "read_share", "keys", "key_dist", "load.workload", "lost_region"}, axis)
}

// Conditions maps each arm to the part of its name that describes its load and impairments. Arms with the same
// conditions are alternatives to each other. If no two arms have the same, the conditions are what is compared, and the
// map is nil.
func Conditions(arms []string) map[string]string {
	conditions := map[string]string{}
	distinct := map[string]bool{}
	for _, arm := range arms {
		conditions[arm] = strings.Join(slices.DeleteFunc(strings.Split(arm, ","), func(part string) bool {
			axis, _, _ := strings.Cut(part, "=")
			return !IsCondition(axis)
		}), ",")
		distinct[conditions[arm]] = true
	}
	if len(distinct) == len(arms) {
		return nil
	}
	return conditions
}

// ModeledLoss reports whether TCP's packet loss was modeled in any arm, and whether another arm lost real datagrams.
// Such mixed arms are not comparable.
func ModeledLoss(arms ...result.Arm) (modeled, mixed bool) {
	dropped := false
	for i := range arms {
		config := arms[i].Config
		link, _ := config["link"].(map[string]any)
		if loss, _ := link["loss"].(float64); loss > 0 {
			transport, _ := config["transport"].(string)
			network := transportkind.Named(transport).Network
			lab := config["placement"] == "netns" || config["placement"] == "testbed"
			dropped = dropped || network == transportkind.OverUDP
			modeled = modeled || (!lab && network == transportkind.OverTCP)
		}
	}
	return modeled, modeled && dropped
}

// DecisiveMetrics returns the metrics that an experiment with a budget must decide. p99 is not among them, because it
// jumps between two values if about 1% of the operations are delayed.
func DecisiveMetrics() []string {
	return []string{
		metric.Throughput, metric.ResponseP50, metric.ServiceP50, metric.CommitP50, metric.ResponseP90,
		metric.SlowestOf100, metric.Outage,
	}
}

// Decisive reports whether the experiment s had to decide the metric. s may be nil.
func (k Key) Decisive(s *result.Sequential) bool {
	if s == nil || k.At == AllPoints || k.At == BestLevel || k.At == FixedRate {
		return false
	}
	if s.Metrics == nil { // an older result
		main := []string{metric.Throughput, metric.ResponseP50, metric.ServiceP50, metric.TailMean, metric.Outage}
		return slices.Contains(main, k.Name)
	}
	return slices.Contains(s.Metrics, k.Name)
}

// robustWeight is the error rate of a comparison of medians or throughputs, relative to one of tails or outages. Only
// the former can reveal a difference of a few percent within a usual budget.
const robustWeight = 3

// PairRule returns the rule by which an experiment with a budget stops measuring a decisive metric.
func PairRule(s *result.Sequential, k Key) stats.Rule {
	rule := stats.Rule{Comparisons: s.Comparisons, HigherIsBetter: k.HigherIsBetter()}
	if s.Precision == 0 || len(s.Pairs) == 0 {
		return rule
	}

	weight := func(name string) float64 {
		if metric.Named(name).Robust {
			return robustWeight
		}
		return 1
	}

	sum := 0.0
	for _, p := range s.Pairs {
		sum += weight(p.Metric)
	}

	rule.Weight = weight(k.Name) * float64(len(s.Pairs)) / sum
	return rule
}

// pairRules returns [PairRule] as a function that computes the rule of each metric once.
func pairRules(s *result.Sequential) func(name string) stats.Rule {
	known := map[string]stats.Rule{}
	return func(name string) stats.Rule {
		if _, ok := known[name]; !ok {
			known[name] = PairRule(s, Key{Name: name})
		}
		return known[name]
	}
}

// Decide completes r.Summary.Sequential. It compares each decisive metric between all valid arms with the same
// [Conditions], unless their bounds leave no ratio, the arms mix real and [ModeledLoss], or one is ruled out by
// its overload. Each pair has the ratio that the table of the result then has. It stays [Open] until it is decided and
// precise by its [PairRule] too.
func Decide(r *result.Result) {
	var arms []string
	named := map[string]result.Arm{}
	for _, arm := range r.Summary.Arms {
		arms, named[arm.Name] = append(arms, arm.Name), arm
	}

	conditions := Conditions(arms)
	pairs := []result.Pair{}
	t := TabulateValues(r)
	_, all := seriesOf(r, t)
	for _, s := range slices.DeleteFunc(all, func(s *series) bool { return !s.Decisive(r.Summary.Sequential) }) {
		s = s.among(func(arm string) bool { return !ruledOut(t, named[arm], conditions) })
		for a, from := range s.arms {
			for b := a + 1; b < len(s.arms); b++ {
				_, mixed := ModeledLoss(named[from], named[s.arms[b]])
				if !mixed && conditions[from] == conditions[s.arms[b]] && HaveRatio(s.values[a], s.values[b]) {
					pairs = append(pairs, result.Pair{Metric: s.Name, At: s.At, From: from, To: s.arms[b]})
				}
			}
		}
	}

	s := r.Summary.Sequential
	s.Pairs = pairs
	s.Comparisons = len(pairs)
	ruleOf := pairRules(s)
	for i, p := range pairs {
		from, _ := t.Arm(p.From).Value(p.Metric, p.At)
		to, _ := t.Arm(p.To).Value(p.Metric, p.At)
		printed := Quotient(stats.Rule{}, from, to)
		corrected := Quotient(ruleOf(p.Metric), from, to)
		pairs[i].Estimate = Estimate(printed)
		pairs[i].Imprecise = corrected.Imprecise ||
			(corrected.Outcome == stats.Inconclusive && printed.Outcome != stats.Inconclusive)
		if settledExceptForCPUWait(ruleOf(p.Metric), from, to) {
			pairs[i].Estimate = notRanked(pairs[i].Estimate)
			pairs[i].Imprecise = false
		}
	}
}

// ruledOut reports whether an arm is still overloaded after a second round, although an alternative carries the load.
// More rounds could not change its status, and would take their time from the others.
func ruledOut(t *result.Table, arm result.Arm, conditions map[string]string) bool {
	carries := func(other result.TableArm) bool {
		return other.Status == result.StatusOK && conditions[other.Name] == conditions[arm.Name]
	}
	return t.Arm(arm.Name).Status == result.StatusOverloaded && len(arm.SteadyRuns) >= 2 &&
		slices.ContainsFunc(t.Arms, carries)
}

// Open returns the pairs that need more rounds, because they are inconclusive or have not reached the precision.
func Open(pairs []result.Pair) []result.Pair {
	return slices.DeleteFunc(slices.Clone(pairs), func(p result.Pair) bool {
		return stats.Outcome(p.Outcome) != stats.Inconclusive && !p.Imprecise
	})
}

// Inconclusive returns the pairs that are not decided.
func Inconclusive(pairs []result.Pair) []result.Pair {
	return slices.DeleteFunc(slices.Clone(pairs), func(p result.Pair) bool {
		return stats.Outcome(p.Outcome) != stats.Inconclusive
	})
}
