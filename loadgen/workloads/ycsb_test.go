package workloads

import (
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/loadgen"
)

const halfReads = "recordcount=100000\n# a comment\nreadproportion=0.5\nupdateproportion=0.5\n" +
	"requestdistribution=zipfian\n"

func loadText(t *testing.T, text string) (w loadgen.Workload, notes string, err error) {
	t.Helper()
	t.Chdir(t.TempDir())
	if err := os.WriteFile("mine", []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	m, err := Merge("mine")
	return m.Workload, strings.Join(m.Notes, "\n"), err
}

func TestPropertyFileEqualsThePresetHoweverItIsSaved(t *testing.T) {
	want, _ := load("ycsb-a")
	for _, text := range []string{
		halfReads,
		"\ufeff" + strings.ReplaceAll(halfReads, "\n", " \r\n"),
		"\xff\xfe" + strings.Join(strings.Split(halfReads, ""), "\x00") + "\x00",
		strings.ReplaceAll(halfReads, "\n", "\r"),
		strings.ReplaceAll(halfReads, "\n", " # why\n"),
		strings.ReplaceAll(halfReads, "=", " : "),
		strings.ReplaceAll(halfReads, "=", "\t"),
		strings.ReplaceAll(halfReads, "=", " = \\\n  "),
		strings.ReplaceAll(halfReads, "0.5", "50"),
		"workload=core\n" + halfReads,
		"# one file\n\ufeff" + halfReads,
		"! caf\xe9\\\nrecordcount=5\nworkload=com.yahoo.ycsb.workloads.CoreWorkload\n" + strings.TrimSpace(halfReads),
	} {
		got, _, err := loadText(t, text)
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%q: got %+v and error %v, want %+v", text, got, err, want)
		}
	}
}

func TestUnsupportedPropertiesAreRefused(t *testing.T) {
	for text, want := range map[string]string{
		"\nscanproportion=0.95": `mine:2: scanproportion = "0.95": want 0, because raftmark has no scans`,

		"requestdistribution=exponential":                    "uniform, zipfian, latest, hotspot, sequential",
		"requestdistribution=hotspot\nhotspotopnfraction=80": `mine:2: hotspotopnfraction = "80"`,
		"redis.port=6379":            "want a property of YCSB's core workload",
		"requestdistribution=latest": `default updateproportion = "0.05"`,
		"workload=my.TimeSeries":     "CoreWorkload",
		"readproportion=0,5":         `"0,5": want a number`,
		"recordcount=0":              "from 1 to",
		"fieldlength=1":              "mine:1: fieldlength × fieldcount = 10: want 16 to",
	} {
		_, _, err := loadText(t, text)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}

func TestRequestDistributionsKeepYCSBsMeaning(t *testing.T) {
	w, _, err := loadText(t, "requestdistribution=sequential")
	if err != nil || w.KeyDist != loadgen.KeysCyclic {
		t.Errorf("got %+v and error %v, want a cycle through the existing keys", w, err)
	}

	w, _, err = loadText(t, "requestdistribution=hotspot\nhotspotdatafraction=0.01\nhotspotopnfraction=0.9")
	if err != nil || w.KeyDist != loadgen.KeysHotspot || w.HotspotKeys != 0.01 || w.HotspotOps != 0.9 {
		t.Errorf("got %+v and error %v, want 90%% of the operations on 1%% of the keys", w, err)
	}
}

func TestIgnoredPropertiesAreNamedWithoutValues(t *testing.T) {
	w, notes, err := loadText(t, halfReads+"insertproportion=1.5\nthreadcount=8\ndb.passwd=hunter2")
	if err != nil || w.ReadShare != 0.2 || w.InsertShare != 0.75 {
		t.Errorf("got %+v and error %v, want 20%% reads, and 75%% inserts among the writes", w, err)
	}
	if !strings.HasSuffix(notes, `ignored: "db.passwd", "threadcount" (use --clients)`) {
		t.Errorf("got notes %q, want the two ignored keys", notes)
	}
}

func FuzzProperties(f *testing.F) {
	f.Add([]byte(halfReads))
	f.Add([]byte("fieldlengthdistribution uniform\nminfieldlength:\\\n7\ninsertproportion=1"))
	f.Add([]byte("requestdistribution=hotspot\nhotspotdatafraction=1%\nhotspotopnfraction=1"))
	f.Fuzz(func(t *testing.T, text []byte) {
		p := parseProperties("f", text)
		p.first = true
		m := Merged{Origins: map[string]string{}}
		if err := p.applyTo(&m); err != nil {
			return
		}

		w := m.Workload
		w.Keys = 1
		if err := (loadgen.Options{Workload: w}).WithDefaults().Validate(); err != nil {
			t.Errorf("got an invalid workload: %v", err)
		}
	})
}

func TestKeysAreScatteredUnlessTheInsertOrderIsOrdered(t *testing.T) {
	for text, want := range map[string]bool{
		halfReads:                         true,
		halfReads + "insertorder=hashed":  true,
		halfReads + "insertorder=ordered": false,
	} {
		if w, _, err := loadText(t, text); err != nil || w.Scatter != want {
			t.Errorf("%q: got Scatter = %t and error %v, want %t", text, w.Scatter, err, want)
		}
	}
}
