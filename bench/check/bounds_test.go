package check

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/loadgen"
)

// exponentialHistory returns a register history that takes Porcupine exponential time: n overlapping writes, and reads
// of them.
func exponentialHistory(n int) []porcupine.Operation {
	var ops []porcupine.Operation
	for i := range n {
		value := fmt.Sprint(i)
		ops = append(ops,
			porcupine.Operation{Input: access{kind: loadgen.Set, value: value, answered: true}, Call: 0, Return: 1000},
			porcupine.Operation{Input: access{kind: loadgen.Get, value: value, answered: true}, Call: 0, Return: 1000},
		)
	}
	// Two sequential reads after all writes return different values, so the history is not linearizable.
	return append(ops,
		porcupine.Operation{Input: access{kind: loadgen.Get, value: "0", answered: true}, Call: 1001, Return: 1002},
		porcupine.Operation{Input: access{kind: loadgen.Get, value: "1", answered: true}, Call: 1003, Return: 1004})
}

// A linearizability search that exceeds its memory limit returns the verdict unknown.
func TestSearchStopsAtMemoryLimit(t *testing.T) {
	if got := search(exponentialHistory(5), "", time.Hour, 1<<20); got != porcupine.Illegal {
		t.Errorf("search within the memory limit: got %v, want %v", got, porcupine.Illegal)
	}
	if got := search(exponentialHistory(40), "", time.Hour, 1<<20); got != porcupine.Unknown {
		t.Errorf("search beyond the memory limit: got %v, want %v", got, porcupine.Unknown)
	}
}

// On a stalled host all operations overlap. The checker must still reach a verdict on a history of only reads and
// writes.
func TestFullyConcurrentHistoryGetsVerdict(t *testing.T) {
	ops := exponentialHistory(10_000)
	for _, c := range []struct {
		ops  []porcupine.Operation
		want Verdict
	}{{ops[:len(ops)-1], VerdictOK}, {ops, VerdictViolation}} {
		if got := checkRegister(c.ops, time.Now().Add(time.Hour)); got != c.want {
			t.Errorf("%d operations: got verdict %s, want %s", len(c.ops), got, c.want)
		}
	}
}

func TestReadLimitsOperationsAndLineLength(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	h := &History{}
	for i := range uint64(10) {
		h.Ops = append(h.Ops, Op{Seq: i, Kind: loadgen.Set, Key: "k", Value: fmt.Sprint(i), Done: time.Microsecond})
	}

	var file bytes.Buffer
	if err := h.Write(&file); err != nil {
		t.Fatal(err)
	}

	fileBytes := file.Bytes()
	for opsMax, wantDropped := range map[int]int64{9: 1, 10: 0} {
		got, err := Read(bytes.NewReader(fileBytes), ReadLimits{OpsMax: opsMax})
		if err != nil || len(got.Ops) != min(opsMax, 10) || got.Dropped != wantDropped {
			t.Errorf("OpsMax %d: got %d operations read, %d dropped and error %v", opsMax, len(got.Ops), got.Dropped, err)
			continue
		}
		want := VerdictOK
		if wantDropped > 0 {
			want = VerdictUnknown
		}
		if verdict := Linearizable(got, time.Minute).Verdict; verdict != want {
			t.Errorf("OpsMax %d: got verdict %s, want %s", opsMax, verdict, want)
		}
	}

	var longLineFile bytes.Buffer
	gzipWriter := gzip.NewWriter(&longLineFile)
	_, _ = io.Copy(gzipWriter, io.LimitReader(zeroReader{}, 1<<28)) // compresses to about 256 KiB
	_ = gzipWriter.Close()
	if _, err := Read(&longLineFile, ReadLimits{}); !errors.Is(err, ErrNotHistory) ||
		!strings.Contains(err.Error(), "longer") {
		t.Errorf("reading a 256 MiB line: got error %v, want ErrNotHistory because the line is too long", err)
	}
}

// zeroReader is an endless reader of zero bytes.
type zeroReader struct{}

func (zeroReader) Read(p []byte) (int, error) { clear(p); return len(p), nil }

func TestSameLogsComparesNodeLogsAndStates(t *testing.T) {
	nodeLog := func(id uint64, change func(*NodeLog)) NodeLog {
		n := NodeLog{Run: "run 1", Nodes: 2, Node: id, After: 3, Upto: 10, Chain: "c", StateIndex: 10, State: "s"}
		if change != nil {
			change(&n)
		}
		return n
	}

	for name, c := range map[string]struct {
		change func(*NodeLog)
		want   Verdict
	}{
		"equal":             {nil, VerdictOK},
		"different entries": {func(n *NodeLog) { n.Chain = "d" }, VerdictViolation},
		"different state":   {func(n *NodeLog) { n.State = "t" }, VerdictViolation},
		"different range": {func(n *NodeLog) {
			n.Upto = 9
			n.Chain = "d"
		}, VerdictUnknown},
		"different index": {func(n *NodeLog) {
			n.StateIndex = 9
			n.State = "t"
		}, VerdictUnknown},
		"different run":    {func(n *NodeLog) { n.Run = "run 2" }, VerdictUnknown},
		"the same node":    {func(n *NodeLog) { n.Node = 1 }, VerdictUnknown},
		"a larger cluster": {func(n *NodeLog) { n.Nodes = 3 }, VerdictOK}, // the first log defines the cluster size
	} {
		got := SameLogs([]NodeLog{nodeLog(1, nil), nodeLog(2, c.change)})
		if got.Verdict != c.want || (c.want == VerdictOK) != (len(got.Examples) == 0) {
			t.Errorf("%s: got report %+v, want verdict %s", name, got, c.want)
		}
	}

	if got := SameLogs([]NodeLog{nodeLog(1, nil)}); got.Verdict != VerdictUnknown || got.Entries != 7 {
		t.Errorf("with the log of only one of two nodes: got report %+v, want verdict unknown and 7 entries", got)
	}
}
