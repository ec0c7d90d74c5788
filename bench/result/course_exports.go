package result

import (
	"slices"
	"strconv"

	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
)

// stepRuns holds one step of an operational scenario from each run that completed it.
type stepRuns struct {
	course string // the kind of the scenario
	name   string // the step's number and kind, such as "2.catch-up"; Step.Name has node IDs, which vary between runs
	runs   []*Step
}

func stepsOf(arm *Arm) (all []stepRuns) {
	index := map[string]int{}
	for _, course := range arm.Courses {
		for i := range course.Steps {
			step := &course.Steps[i]
			if step.DoneUs < 0 {
				continue
			}
			name := strconv.Itoa(i+1) + "." + step.Kind
			if _, ok := index[name]; !ok {
				index[name], all = len(all), append(all, stepRuns{course: course.Kind, name: name})
			}
			all[index[name]].runs = append(all[index[name]].runs, step)
		}
	}

	return all
}

func (s *Step) tookUs() float64 { return float64(s.DoneUs - s.FromUs) }

// steps writes one line per step and run.
func (b *benchWriter) steps(arm Arm) {
	for _, s := range stepsOf(&arm) {
		for _, step := range s.runs {
			b.line(benchName(s.course)+subNames(arm.Name)+"/step="+s.name, 1,
				benchValue(step.tookUs()/1e6, durationUnit)+benchValues(metric.Step, step))
		}
	}
}

// steps adds the duration and the metrics of each step to the CI files, as medians over runs.
func (c *ciEntries) steps(arm *Arm) {
	for _, s := range stepsOf(arm) {
		at := arm.Name + " / step " + s.name + " / "
		took, n := s.median(func(s *Step) (float64, bool) { return s.tookUs(), true })
		c.add(at+"duration", metric.Metric{Unit: metric.Micros}, took, n)

		for _, f := range metric.Step.Fields() {
			var low *float64
			if f.Name == metric.Outage {
				low, _ = s.median(func(s *Step) (float64, bool) { return s.OutageMs - s.OutageIdleMs, true })
			}
			value, n := s.median(func(s *Step) (float64, bool) { return f.Value(s) })
			c.addBounded(at+f.CI, f.Metric, low, value, n)
		}
	}
}

// median returns the median over the n runs that have a value, or nil if none has.
func (s stepRuns) median(of func(*Step) (float64, bool)) (median *float64, n int64) {
	var values []float64
	for _, step := range s.runs {
		if v, ok := of(step); ok {
			values = append(values, v)
		}
	}
	if len(values) == 0 {
		return nil, 0
	}

	slices.Sort(values)
	return new(stats.Median(values)), int64(len(values))
}
