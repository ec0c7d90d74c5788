package result

import (
	"strconv"

	"github.com/raftmark/raftmark/bench/result/metric"
)

// StepRuns holds one step of an operational scenario from each run that completed it.
type StepRuns struct {
	Course string // the kind of the scenario
	Name   string // the step's number and kind, such as "2.catch-up"; Step.Name has node IDs, which vary between runs
	Runs   []*Step
}

// StepsOf returns the completed steps of an arm's operational scenario.
func StepsOf(arm *Arm) (all []StepRuns) {
	index := map[string]int{}
	for _, course := range arm.Courses {
		for i := range course.Steps {
			step := &course.Steps[i]
			if step.DoneUs < 0 {
				continue
			}
			name := strconv.Itoa(i+1) + "." + step.Kind
			if _, ok := index[name]; !ok {
				index[name], all = len(all), append(all, StepRuns{Course: course.Kind, Name: name})
			}
			all[index[name]].Runs = append(all[index[name]].Runs, step)
		}
	}

	return all
}

// TookUs returns the duration of a completed step.
func (s *Step) TookUs() float64 { return float64(s.DoneUs - s.FromUs) }

// steps writes one line per step and run.
func (b *benchWriter) steps(arm Arm) {
	for _, s := range StepsOf(&arm) {
		for _, step := range s.Runs {
			b.line(benchName(s.Course)+subNames(arm.Name)+"/step="+s.Name, 1,
				benchValue(step.TookUs()/1e6, durationUnit)+benchValues(metric.Step, step))
		}
	}
}
