package telemetry

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"testing/fstest"
	"time"

	"github.com/raftmark/raftmark/internal/fakeroot"
)

// marksOf returns the journal's marks (timed events) of the given kind.
func marksOf(j Journal, kind Kind) []Mark {
	for _, s := range j.Series {
		if s.Kind == kind {
			return s.Marks
		}
	}
	return nil
}

func TestRecorderIsActiveOnlyWhileJournalIsPolled(t *testing.T) {
	r := NewRecorder(1, time.Hour, nil)
	defer r.Close()
	m := Mark{Term: 2, Index: 7, At: time.Hour, Until: time.Hour + 1}
	r.Add(Wrote, 0, m)
	if got := marksOf(r.Journal(0), Wrote); got != nil {
		t.Errorf("got marks %v before the first read of the journal, want none", got)
	}
	r.Add(Wrote, 0, m)
	journal := r.Journal(0)
	decoded, err := Decode(journal.Encode())
	if got := marksOf(decoded, Wrote); err != nil || !slices.Equal(got, []Mark{m}) {
		t.Errorf("after the first read: got marks %v and error %v, want the mark %v", got, err, m)
	}
	if !r.expire(r.now()+idleAfter) || r.Active() {
		t.Error("the recorder is still active although its journal was not read for idleAfter")
	}
}

func TestJournalReportsOverwrittenMarks(t *testing.T) {
	r := NewRecorder(1, 0, nil)
	defer r.Close()
	r.Journal(0)
	for i := range time.Duration(stageMarksMax + 10) {
		r.Add(Proposed, 0, Mark{Index: uint64(i), At: time.Hour + i, Until: time.Hour + i})
	}
	j := r.Journal(0)
	if marks := marksOf(j, Proposed); len(marks) != stageMarksMax || marks[0].Index != 10 || j.From != time.Hour+10 {
		t.Errorf("got %d marks and journal start time %v, "+
			"want %d marks and start time %v (the oldest mark that was not overwritten)", len(marks),
			j.From, stageMarksMax, time.Hour+10)
	}
}

func TestProcReadsLinuxCounters(t *testing.T) {
	root := t.TempDir()
	if _, ok := openProc(root).hostBusy(); ok {
		t.Error("hostBusy returned a value although /proc is missing")
	}

	const schedstat = "proc/self/task/7/schedstat"
	files := fstest.MapFS{}
	for name, text := range map[string]string{
		schedstat:          "100 20 3\n",
		"proc/stat":        "cpu 1 0 1 50 9 0 0 4\ncpu0 0\ncpu1 0\n",
		"proc/pressure/io": "some avg10=0.00 total=6\n",
	} {
		files[name] = &fstest.MapFile{Data: []byte(text)}
	}

	if err := os.CopyFS(root, files); err != nil {
		t.Fatal(err)
	}
	p := openProc(root)
	defer p.close()

	p.findThreads()
	p.runQueue()
	if err := os.WriteFile(filepath.Join(root, schedstat), []byte("130 70 4\n"), 0o644); err != nil {
		t.Fatal(err)
	}

	var got []uint64
	for _, read := range []func() (uint64, bool){p.runQueue, p.cpuTime, p.hostBusy, p.steal, p.ioPressure} {
		value, _ := read()
		got = append(got, value)
	}
	if want := []uint64{50, 30, 30e6, 20e6, 6000}; !slices.Equal(got, want) {
		t.Errorf("got run-queue wait, CPU time, host busy time, steal time and I/O pressure %v, want %v", got, want)
	}
}

func TestParentCgroupThrottlingIsDetectedAfterCgroupChange(t *testing.T) {
	for _, v := range []struct{ line, mount, statBefore, statAfter string }{
		{"0::", "", "throttled_usec 5", "throttled_usec 8"},
		{"3:cpu,cpuacct:", "cpu,cpuacct", "throttled_time 5000", "throttled_time 8000"},
	} {
		root := t.TempDir()
		write := func(text string, name ...string) {
			file := filepath.Join(root, filepath.Join(name...))
			if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, []byte(text), 0o644)); err != nil {
				t.Fatal(err)
			}
		}
		write(v.line+"/", "proc/self/cgroup")
		p := openProc(root)
		write(v.line+"/pod/node", "proc/self/cgroup")
		write(v.statBefore, "sys/fs/cgroup", v.mount, "pod/node/cpu.stat")
		write(v.statBefore, "sys/fs/cgroup", v.mount, "pod/cpu.stat")
		p.findCgroups()
		write(v.statAfter, "sys/fs/cgroup", v.mount, "pod/cpu.stat")
		if got, ok := p.throttled(); got != 3000 || !ok {
			t.Errorf("cgroup line %s: got a throttled time of %d ns, want 3000", v.line, got)
		}
		p.close()
	}
}

// Eight CPUs exhaust a quota of 2 CPUs after 25 ms, and each then waits for 75 ms. That happens in two periods.
func TestThrottledTimeIsWallTime(t *testing.T) {
	for stat, files := range map[string]fakeroot.Files{
		"throttled_usec 1200000": {"sys/fs/cgroup/cpu.max": "200000 100000\n"},
		"throttled_time 1200000000": {
			"sys/fs/cgroup/cpu.cfs_quota_us":  "200000",
			"sys/fs/cgroup/cpu.cfs_period_us": "100000",
		},
	} {
		files["proc/self/cgroup"], files["sys/fs/cgroup/cpu.stat"] = "0::/\n", "nr_throttled 5\nthrottled_time 0\n"
		p := openProc(files.Root(t))
		if err := os.WriteFile(p.cgroups[0].file.Name(), []byte("nr_throttled 7\n"+stat), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, _ := p.throttled(); got != 150e6 {
			t.Errorf("%s: got %d ns, want 150 ms", stat, got)
		}
		p.close()
	}
}

func TestHostBusyCoversOnlyAllowedCPUs(t *testing.T) {
	for mask, want := range map[string]uint64{"2": 20e6, "3": 50e6, "6": 50e6} {
		p := openProc(fakeroot.Files{
			"proc/self/status": "Cpus_allowed:\t" + mask + "\n",
			"proc/stat":        "cpu  10 0 0 6 0 0 0 0\ncpu0 8 0 0 0 0 0 0 0\ncpu1 2 0 0 6 0 0 0 0\nintr 5\n",
		}.Root(t))
		if got, _ := p.hostBusy(); got != want {
			t.Errorf("mask %s: got %d ns, want %d", mask, got, want)
		}
		p.close()
	}
}

func TestHostBusyReadsAllCPUsOfALargeHost(t *testing.T) {
	stat := "cpu  4000 0 0 0 0 0 0 0\n"
	for cpu := range 2000 {
		stat += "cpu" + strconv.Itoa(cpu) + " 2 0 0 0 0 0 0 0\n"
	}
	p := openProc(fakeroot.Files{"proc/stat": stat}.Root(t))
	defer p.close()
	if got, ok := p.hostBusy(); !ok || got != 20e6 {
		t.Errorf("got %d ns and ok = %v, want 20 ms", got, ok)
	}
}

func FuzzDecode(f *testing.F) {
	f.Add((&Journal{Series: []Series{{Kind: Sent, Peer: 2, Marks: []Mark{{1, 2, 3, 4}}}}}).Encode())
	f.Add([]byte(`{"schema":"` + Schema + `","series":[{"count":99999999999}]}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		if j, err := Decode(data); err == nil {
			if decodedAgain, err := Decode(j.Encode()); err != nil ||
				!slices.Equal(marksOf(decodedAgain, Sent), marksOf(j, Sent)) {
				t.Errorf("after encoding and decoding again: got journal %v and error %v, want %v", decodedAgain, err, j)
			}
		}
	})
}

// congestedPeers is a Network with fixed counters.
type congestedPeers map[uint64]time.Duration

func (congestedPeers) Retransmits() uint64                   { return 0 }
func (c congestedPeers) Congested() map[uint64]time.Duration { return c }

func TestSamplerRecordsIncreaseOfCongestedTimePerPeer(t *testing.T) {
	r := NewRecorder(1, 0, congestedPeers{2: 3 * time.Second, 3: time.Second, 4: time.Second})
	r.active.Store(true)
	s := sampler{Recorder: r, congested: congestedPeers{2: time.Second, 3: time.Second, 4: time.Minute}}
	s.sample(socketsEvery, time.Hour)
	want := Mark{Index: uint64(2 * time.Second), At: time.Hour - 2*time.Second, Until: time.Hour}
	if len(r.rings) != 1 || r.rings[0].kind != Congested || r.rings[0].peer != 2 || r.rings[0].marks[0] != want {
		t.Errorf("got %d series, want only the mark %+v for peer 2", len(r.rings), want)
	}
}
