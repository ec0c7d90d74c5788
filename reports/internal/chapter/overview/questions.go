package overview

import (
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/page"
)

// question is a heading of the page, and the parts that answer it.
type question struct {
	text   string
	topics []topic
}

// topic says what the overview takes from a part. describe is called only if the part is valid.
type topic struct {
	part     string
	describe func(Part) content
}

// content is what a part contributes to the page.
type content struct {
	metrics []analysis.Key // of the part's excerpt, most important first
	subject string         // replaces the label of the first metric
	load    string         // the load of the first metric, such as "at 1,000 ops/s"
	title   string         // replaces the comparison of the arms
	lead    string
	form    form
	charts  []page.Block
	rows    []row         // of the first screen's table
	lines   []page.Number // below that table
}

// form says how an excerpt states its finding.
type form int

const (
	ranked   form = iota // each arm is compared with the best, in a table of its own
	listed               // the values are only listed, because one run of each arm cannot rank them
	pairwise             // as on the first screen, whose ratios were chosen before the run and so decide more
)

func questions(x overview.Index) []question {
	first := overview.QuestionLatency
	switch {
	case x.Deployment == nil:
	case x.Compared == "stack" || x.Compared == "transport":
		first = overview.QuestionTransport
	case x.Compared != "":
		first = overview.QuestionCompared
	}

	return []question{
		{first, []topic{{overview.Latency, Part.latency}}},
		{overview.QuestionThroughput, []topic{
			{overview.Sustained, Part.sustained}, {overview.Capacity, Part.capacity}, {overview.Throughput, Part.knee},
		}},
		{overview.QuestionBatching, []topic{{overview.Batching, Part.batching}}},
		{overview.QuestionLeader, []topic{{overview.Regions, Part.leaderPlaces}}},
		{overview.QuestionFailover, []topic{{overview.Standard, Part.outage}, {overview.Loaded, Part.loadedOutage}}},
		{overview.QuestionRegionLoss, []topic{{overview.RegionLoss, Part.regionLoss}}},
	}
}

// addAnswers answers each question, and returns what the parts contribute to the first screen.
func (r *Report) addAnswers(named map[string]Part, x overview.Index) (rows []row, lines []page.Number) {
	for _, q := range questions(x) {
		a := page.Answer{Question: q.text}
		var omitted []string
		for _, t := range q.topics {
			p, listed := named[t.part]
			if why := x.Omitted[t.part]; why != "" || !listed {
				omitted = format.Distinct(append(omitted, why)...)
				continue
			}

			var c content
			if p.valid() {
				c = t.describe(p)
			}

			e := p.excerpt(c)
			a.Findings = append(a.Findings, e)
			r.PartAnswers[t.part] = p.answerLine(e)
			rows = append(rows, slices.DeleteFunc(c.rows, func(r row) bool { return !p.has(r.key) })...)
			lines = append(lines, c.lines...)
		}

		if len(a.Findings)+len(omitted) == 0 { // it belongs to the other kind of overview
			continue
		}
		if len(a.Findings) == 0 {
			a.Findings = []page.Excerpt{{Title: sentences(omitted...)}}
		} else {
			last := &a.Findings[len(a.Findings)-1]
			last.Trust = append(last.Trust, omitted...)
		}
		r.Answers = append(r.Answers, a)
	}
	return rows, lines
}
