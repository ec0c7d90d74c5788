package workloads

import (
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/loadgen"
)

func writeLayers(t *testing.T) {
	t.Helper()
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{
		"mix":      "recordcount=100\nreadproportion=1\nupdateproportion=3\nfieldcount=2\n",
		"size":     "# mine\nrecordcount=400\n",
		"reads":    "readproportion=1.5\n",
		"length":   "fieldlength=50\n",
		"database": "redis.host = localhost\nredis.password=hunter2\n",
		"hot":      "requestdistribution=hotspot\nhotspotopnfraction=0.9\n",
		"uniform":  "key_dist: uniform\npreload: false\n",
		"counters": "mix: {incr: 0.5, set: 0.5}\nsizes: 64B..1KiB\n",
		"updates":  "updateproportion=0.1\n",
		"whole":    "workload=core\nrecordcount=50\n",
		"ordered":  "key_dist: sequential\n",
		"inserts":  "insertproportion=1\n",
		"typo":     "kees: 5\n",
	} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

func TestLaterLayersOverrideOnlyWhatTheySet(t *testing.T) {
	writeLayers(t)
	for names, change := range map[string]func(w *loadgen.Workload){
		"mix size":      func(w *loadgen.Workload) { w.Keys = 400 },
		"mix reads":     func(w *loadgen.Workload) { w.ReadShare = 1.5 / 4.5 },
		"mix length":    func(w *loadgen.Workload) { w.PayloadBytes = 100 },
		"mix database":  func(*loadgen.Workload) {},
		"mix uniform":   func(w *loadgen.Workload) { w.Preload = false },
		"ycsb-a size":   func(w *loadgen.Workload) { w.Keys = 400 },
		"ycsb-a reads":  func(w *loadgen.Workload) { w.ReadShare = 0.75 },
		"ycsb-d size":   func(w *loadgen.Workload) { w.Keys = 400 },
		"ycsb-f ycsb-a": func(w *loadgen.Workload) { w.CASShare = 0 },
		"ycsb-a hot": func(w *loadgen.Workload) {
			w.KeyDist = loadgen.KeysHotspot
			w.HotspotOps = 0.9
		},
		"hot uniform": func(w *loadgen.Workload) {
			w.KeyDist = loadgen.KeysUniform
			w.HotspotOps = 0
			w.Preload = false
		},
		"ordered inserts": func(*loadgen.Workload) {},
		"counters reads": func(w *loadgen.Workload) {
			w.ReadShare = 0.6
			w.IncrShare = 0.2
		},
		"counters length": func(w *loadgen.Workload) {
			w.PayloadBytes = 500
			w.Sizes = loadgen.Sizes{}
		},
	} {
		want, err := load(strings.Fields(names)[0])
		if err != nil {
			t.Fatal(err)
		}
		change(&want)

		got, err := Merge(strings.Fields(names)...)
		if err != nil || !reflect.DeepEqual(got.Workload, want) {
			t.Errorf("%s: got %+v and error %v, want %+v", names, got.Workload, err, want)
		}
	}
}

func TestWholeYCSBWorkloadHasItsDefaultsWhereNoEarlierLayerDiffers(t *testing.T) {
	writeLayers(t)
	want := loadgen.Workload{
		Keys:         50,
		KeyDist:      loadgen.KeysUniform,
		Scatter:      true,
		ReadShare:    0.95,
		PayloadBytes: 1000,
	}

	got, err := Merge("uniform", "whole")
	if err != nil || !reflect.DeepEqual(got.Workload, want) {
		t.Errorf("got %+v and error %v, want %+v", got.Workload, err, want)
	}
}

func TestMergeKeepsTheOriginOfEachSetting(t *testing.T) {
	writeLayers(t)
	m, err := Merge("ycsb-f", "size", "database")
	if err != nil || m.Origins["Keys"] != "size:2: recordcount" || m.Origins["CASShare"] != "ycsb-f: mix.cas" {
		t.Errorf("got origins %v and error %v, want the keys from the file and the mix from the preset", m.Origins, err)
	}
	if got, want := strings.Join(m.Notes, "|"), `size, database: ignored: "redis.host", "redis.password"`; got != want {
		t.Errorf("got notes %s, want %s", got, want)
	}

	for names, want := range map[string]string{
		"ycsb-d updates": `updates:1: updateproportion = "0.1": want 0 with the distribution latest`,
		"mix typo":       `typo:1: unknown field "kees"`,
		"absent mix":     `workload "absent"`,
	} {
		if _, err := Merge(strings.Fields(names)...); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", names, err, want)
		}
	}
}
