package answer

import (
	"cmp"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/table"
)

// Limits of the first screen.
const (
	columnsMax = 3
	leadMax    = 2
)

// Answer is the first screen of a comparison. It is empty if the result has only one arm, or no quotable one.
type Answer struct {
	Title string
	Lead  []string     // further findings that the title does not imply
	Arms  *table.Table // the values of each arm, and its ratio in Metric
	// Metric is the first of the given metrics in which arms differ, or else the first.
	Metric analysis.Key
}

// Of compares the arms of a study by the given metrics, most important first. It shows the first three that the result
// has.
func Of(s *model.Study, metrics []analysis.Key) Answer {
	s = s.Stored()
	metrics = measured(s, metrics)
	if len(s.Arms) < 2 || len(metrics) == 0 {
		return Answer{}
	}
	metrics = metrics[:min(len(metrics), columnsMax)]

	var rankings []ranking
	for _, key := range metrics {
		for _, arms := range alternatives(s) {
			if r := rank(s, key, arms); len(r.arms) > 1 {
				rankings = append(rankings, r)
			}
		}
	}

	a := Answer{Metric: metrics[0]}
	sentences := format.Distinct(overloadSentence(s))
	if len(rankings) > 0 {
		main := mainRanking(rankings)
		a.Metric = main.key
		sentences = append(sentences, findings(main, rankings)...)
	}
	if len(sentences) == 0 {
		return Answer{}
	}

	a.Title = format.Titled(sentences[0])
	for _, sentence := range sentences[1:min(len(sentences), 1+leadMax)] {
		a.Lead = append(a.Lead, format.Titled(sentence)+".")
	}

	if achieved := (analysis.Key{Name: metric.Throughput}); len(overloaded(s)) > 0 && !slices.Contains(metrics, achieved) {
		metrics = append(measured(s, []analysis.Key{achieved}), metrics...)
	}
	a.Arms = armsTable(s, metrics, a.Metric)
	return a
}

// measured returns the metrics of which a quotable arm has a value.
func measured(s *model.Study, metrics []analysis.Key) (kept []analysis.Key) {
	for _, key := range metrics {
		has := func(arm result.TableArm) bool {
			_, ok := arm.Value(key.Name, key.At)
			return ok && arm.Status.Quotable()
		}
		if slices.ContainsFunc(s.Results.Arms, has) && !slices.Contains(kept, key) {
			kept = append(kept, key)
		}
	}
	return kept
}

// alternatives groups the arms by their load and network. If those are what is compared, all arms form one group.
func alternatives(s *model.Study) (groups [][]string) {
	var names []string
	for _, arm := range s.Results.Arms {
		names = append(names, arm.Name)
	}

	conditions := analysis.Conditions(names)
	for _, name := range names {
		i := slices.IndexFunc(groups, func(g []string) bool { return conditions[g[0]] == conditions[name] })
		if i < 0 {
			groups = append(groups, []string{name})
		} else {
			groups[i] = append(groups[i], name)
		}
	}
	return groups
}

// mainRanking returns the largest difference in the most important metric that has one, or else the first ranking.
func mainRanking(all []ranking) ranking {
	i := slices.IndexFunc(all, ranking.differs)
	if i < 0 {
		return all[0]
	}

	sameMetric := slices.DeleteFunc(slices.Clone(all), func(r ranking) bool { return r.key != all[i].key || !r.differs() })
	return slices.MaxFunc(sameMetric, func(a, b ranking) int { return cmp.Compare(a.gap(), b.gap()) })
}

// findings returns the sentences of the main ranking, and those of other rankings that a reader would not expect from
// it: another winner, or another outcome in the same or a more important metric.
func findings(main ranking, all []ranking) []string {
	var reversals, others []string
	important := true
	for i, r := range all {
		important = important && (r.key == main.key || i == 0 || all[i-1].key != main.key)
		switch {
		case r.differs() && r.winner() != main.winner():
			reversals = append(reversals, r.sentences()[0])
		case important && r.form() != main.form():
			others = append(others, r.sentences()[0])
		}
	}

	own := main.sentences()
	return format.Distinct(slices.Concat(own[:1], reversals, own[1:], others)...)
}
