package report

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/google/pprof/profile"
)

// encodeProfile returns an encoded CPU profile with a sampling period of 10 ms. counts maps each function name to its
// number of samples. In the profile, main is the caller of all these functions.
func encodeProfile(t testing.TB, counts map[string]int64) []byte {
	p := &profile.Profile{
		SampleType: []*profile.ValueType{{Type: "samples", Unit: "count"}},
		PeriodType: &profile.ValueType{Type: "cpu", Unit: "nanoseconds"},
		Period:     10e6,
	}

	location := func(name string) *profile.Location {
		f := &profile.Function{ID: uint64(len(p.Function) + 1), Name: name}
		l := &profile.Location{ID: f.ID, Line: []profile.Line{{Function: f}}}
		p.Function, p.Location = append(p.Function, f), append(p.Location, l)
		return l
	}

	caller := location("main")
	for name, n := range counts {
		p.Sample = append(p.Sample, &profile.Sample{Location: []*profile.Location{location(name), caller}, Value: []int64{n}})
	}

	var out bytes.Buffer
	if err := p.Write(&out); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func TestProfileDiffShowsOnlySignificantChangesPerOperation(t *testing.T) {
	nodeProfile := encodeProfile(t, map[string]int64{"same": 50, "removed": 25})
	base, err := mergeProfiles([][]byte{nodeProfile, nodeProfile})
	if err != nil {
		t.Fatal(err)
	}

	candidate, err := mergeProfiles([][]byte{encodeProfile(t, map[string]int64{"same": 210, "<added>": 80})})
	if err != nil {
		t.Fatal(err)
	}

	d := compareProfiles(profileSide{base, 10_000}, profileSide{candidate, 20_000})
	if got, want := d.Changes(), []FunctionChange{{"<added>", 0, 40}, {"removed", 50, 0}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}

	page, err := d.HTML("<base>", "new")
	for _, want := range []string{
		`#ff7878"/><text x="2" y="12">&lt;added&gt;`, `#7896ff"/><text x="2" y="12">removed`,
		`#d9d9d9"/><text x="2" y="12">same`, `translate(0 17)"><title>main`, "&lt;base&gt;",
	} {
		if err != nil || !strings.Contains(string(page), want) {
			t.Errorf("the page lacks %q (%v)", want, err)
		}
	}
}

func FuzzMerge(f *testing.F) {
	f.Add(encodeProfile(f, map[string]int64{"a": 1}))
	f.Add(encodeProfile(f, nil))
	f.Add([]byte("404 page not found"))
	f.Fuzz(func(t *testing.T, data []byte) {
		if p, err := mergeProfiles([][]byte{data}); err == nil {
			if _, err := compareProfiles(profileSide{p, 1}, profileSide{p, 0}).HTML("a", "b"); err != nil {
				t.Error(err)
			}
		}
	})
}
