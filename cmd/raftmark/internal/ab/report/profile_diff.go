package report

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/google/pprof/profile"
)

// sigmas is the number of standard errors above which a change is significant.
const sigmas = 3

// mergeProfiles parses CPU profiles in pprof's format and adds them up.
func mergeProfiles(encoded [][]byte) (*profile.Profile, error) {
	var all []*profile.Profile
	for _, data := range encoded {
		p, err := profile.ParseData(data)
		if err != nil {
			return nil, fmt.Errorf("read CPU profile: %w", err)
		}
		if len(p.SampleType) == 0 || p.SampleType[0].Unit != "count" || p.PeriodType.Unit != "nanoseconds" {
			return nil, errors.New("read CPU profile: it has no sample counts with a period in nanoseconds")
		}
		all = append(all, p)
	}
	return profile.Merge(all)
}

// profileSide holds one build's merged CPU profile and the number of operations completed during profiling.
type profileSide struct {
	Profile    *profile.Profile
	Operations int
}

// profileDiff is the union of the call trees of two profiles.
type profileDiff struct {
	root *frame
	self map[string]*samples // self samples, by function name
	// usPerSample converts sample counts to microseconds per operation, for the baseline and candidate builds.
	usPerSample [2]float64
}

type samples [2]float64

type frame struct {
	name     string
	total    samples
	children map[string]*frame
}

func (f *frame) child(name string) *frame {
	if f.children[name] == nil {
		f.children[name] = &frame{name: name, children: map[string]*frame{}}
	}
	return f.children[name]
}

// compareProfiles aligns two profiles by function name.
func compareProfiles(base, candidate profileSide) *profileDiff {
	d := &profileDiff{root: &frame{name: "all", children: map[string]*frame{}}, self: map[string]*samples{}}
	for side, s := range []profileSide{base, candidate} {
		d.usPerSample[side] = float64(s.Profile.Period) / 1000 / float64(max(1, s.Operations))
		for _, sample := range s.Profile.Sample {
			n := float64(sample.Value[0])
			f := d.root
			f.total[side] += n
			for _, location := range slices.Backward(sample.Location) {
				for _, line := range slices.Backward(location.Line) { // visit callers before their inlined callees
					f = f.child(line.Function.Name)
					f.total[side] += n
				}
			}
			if d.self[f.name] == nil {
				d.self[f.name] = new(samples)
			}
			d.self[f.name][side] += n
		}
	}

	return d
}

// FunctionChange is the CPU time of a function in both builds, in microseconds per operation.
type FunctionChange struct {
	Function string  `json:"function"`
	BaseUs   float64 `json:"base_us"`
	NewUs    float64 `json:"new_us"`
}

// change returns a function's change, and whether it exceeds the sampling error.
func (d *profileDiff) change(function string, n samples) (FunctionChange, bool) {
	c := FunctionChange{Function: function, BaseUs: n[0] * d.usPerSample[0], NewUs: n[1] * d.usPerSample[1]}
	standardError := math.Sqrt((n[0] + n[1]) * d.usPerSample[0] * d.usPerSample[1]) // under the null hypothesis
	return c, math.Abs(c.NewUs-c.BaseUs) > sigmas*standardError
}

// Changes returns the functions whose self time changed by more than the sampling error, largest increase first.
func (d *profileDiff) Changes() (changes []FunctionChange) {
	for _, function := range slices.Sorted(maps.Keys(d.self)) {
		if c, beyondError := d.change(function, *d.self[function]); beyondError {
			changes = append(changes, c)
		}
	}
	slices.SortStableFunc(changes, func(a, b FunctionChange) int {
		return cmp.Compare(b.NewUs-b.BaseUs, a.NewUs-a.BaseUs)
	})
	return changes
}
