package scenario

import (
	"reflect"
	"testing"

	"github.com/raftmark/raftmark/loadgen"
)

func TestRunPreloadsIfItsReadsNeedIt(t *testing.T) {
	for text, want := range map[string]bool{
		"load: {read_share: 0.1}": true,
		"saturation: {}":          true,
		"load: {key_dist: hashed, read_share: 1, payload: 1MiB}": true,
		"load: {key_dist: hashed, read_share: 0.9}":              false,
		"load: {read_share: 0}":                                  false,
		"load: {preload: false}":                                 false,
		"axes: {load.preload: [off]}":                            false,
		"load: {payload: 1MiB}":                                  false,
		"load: {keys: 10000000}":                                 false,
		"course: {kind: members}":                                false,
	} {
		s, err := Parse("f", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		arms, err := Arms(storedAndParsed(t, s))
		if err != nil || LoadOptions(arms[0].Scenario).Workload.Preload != want {
			t.Errorf("%s: got error %v, want preload = %v", text, err, want)
		}
	}
}

func storedAndParsed(t *testing.T, s Scenario) Scenario {
	t.Helper()
	text, err := Marshal(s)
	if err == nil {
		s, err = Parse("stored", text)
	}
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestStoredScenarioKeepsTheWholeWorkload(t *testing.T) {
	want := loadgen.Workload{
		Keys:        7,
		KeyDist:     loadgen.KeysZipfian,
		ZipfS:       1.5,
		HotspotKeys: 0.1,
		HotspotOps:  0.9,
		HotShare:    0.4,
		ReadShare:   0.1,
		IncrShare:   0.2,
		CASShare:    0.3,
		InsertShare: 0.5,
		Preload:     true,
		Sizes:       loadgen.Sizes{Dist: loadgen.SizesLognormal, Min: 16, Median: 100, Sigma: 1, Max: 1 << 20},
		Filler:      loadgen.FillerText,
	}

	s := Default()
	s.SetWorkload(want)

	s = storedAndParsed(t, s)
	if got := LoadOptions(s).Workload; !reflect.DeepEqual(got, want) || s.Load.Payload != 165 {
		t.Errorf("got %+v with a mean of %v, want %+v with 100 B × e^0.5", got, s.Load.Payload, want)
	}
}
