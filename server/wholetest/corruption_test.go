package wholetest

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/internal/invariant"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/sweep"
)

// The acceptable outcomes of a corruption.
const (
	outcomeRefused         = "refused"        // the node refuses to start, and names the corrupt component
	outcomeStopsLater      = "stops later"    // the node starts, but later stops and names the corrupt component
	outcomeRepaired        = "repaired"       // the state machine lost entries, and caught up again
	outcomeUnchanged       = "no difference"  // the corrupt bytes are unused
	outcomeLostLogTail     = "lost log tail"  // the log's tail was lost, and repaired before the node voted
	outcomeSnapshotDropped = "drops the file" // a received snapshot is discarded and sent again
)

func panicOn(err error) { invariant.Check(err == nil, "in-memory file system: %v", err) }

// state is a node's stored state before it starts.
type state struct {
	log              raft.LogState
	entries          []raft.Entry // the entries in the range (log.First, log.Last]
	appliedIndex     raft.Index
	hash             kv.Hash
	receivedSnapshot string // the snapshot awaiting installation, or why it cannot be read
}

// state reads the complete stored state.
func (p *nodeStorage) state() (s state, err error) {
	s.log = p.initialLogState
	for index := s.log.First.Index; index < s.log.Last.Index; {
		span, err := p.log.Read(index, s.log.Last.Index, 1<<20)
		if err != nil {
			return s, err
		}
		s.entries = append(s.entries, span.Entries...)
		index = span.LastIndex()
	}

	if s.appliedIndex, s.hash, err = p.stateMachine.Hash(); err != nil {
		return s, err
	}
	name, stream, ok, err := p.snapshots.Received()
	if err != nil {
		s.receivedSnapshot = "unreadable"
		return s, nil // the replica decides how to handle it
	}
	if ok {
		s.receivedSnapshot = name.Last.String()
		if _, err := io.Copy(io.Discard, stream); err != nil {
			s.receivedSnapshot = "corrupt"
		}
		err = stream.Close()
	}
	return s, err
}

// compare returns the outcome that describes how s differs from the state before the corruption, or "" if the states
// are equal. It returns an error for a difference that the node has not detected.
func (s *state) compare(before *state) (difference string, err error) {
	current := s.log.HardState
	previous := before.log.HardState
	tailLost := current.Recover != (raft.EntryID{})
	switch {
	case current.Term < previous.Term || (current.Term == previous.Term && current.Vote != previous.Vote &&
		previous.Vote != raft.None):
		return "", fmt.Errorf("silent corruption: lost vote: got %+v, was %+v", current, previous)
	case !tailLost && (s.log.First != before.log.First || s.log.ConfigurationIndex != before.log.ConfigurationIndex ||
		!s.log.Configuration.Equal(before.log.Configuration)):
		return "", fmt.Errorf("silent corruption: the log begins with %+v, was %+v", s.log, before.log)
	case s.log.Last != before.log.Last && !tailLost:
		return "", fmt.Errorf("silent corruption: the log ends at %v, was %v", s.log.Last, before.log.Last)
	case tailLost && !current.Recover.UpToDate(before.log.Last):
		return "", fmt.Errorf("silent corruption: recovery point %v, but the log ended at %v", current.Recover,
			before.log.Last)
	case s.appliedIndex > before.appliedIndex:
		return "", fmt.Errorf("silent corruption: applied %d, was %d", s.appliedIndex, before.appliedIndex)
	case s.appliedIndex == before.appliedIndex && s.hash != before.hash:
		return "", fmt.Errorf("silent corruption: the state at %d is %v, was %v", s.appliedIndex, s.hash, before.hash)
	}

	if index, ok := compareOverlap(s.log.First.Index, s.entries, before.log.First.Index, before.entries, tailLost); !ok {
		return "", fmt.Errorf("silent corruption: entry %d differs", index)
	}
	switch {
	case tailLost:
		return outcomeLostLogTail, nil
	case s.receivedSnapshot != before.receivedSnapshot:
		return outcomeSnapshotDropped, nil
	case s.appliedIndex < before.appliedIndex:
		return outcomeRepaired, nil
	}
	return "", nil
}

// compareOverlap compares the entries of a and b at the indexes that both contain, and returns the first index at which
// they differ. a starts after index aPrev, and b starts after index bPrev. If tailLost is set, entries of different
// terms may differ, because losing the log's tail can undo a truncation.
func compareOverlap(
	aPrev raft.Index, a []raft.Entry, bPrev raft.Index, b []raft.Entry, tailLost bool,
) (index raft.Index, ok bool) {
	for index := max(aPrev, bPrev) + 1; index <= aPrev+raft.Index(len(a)) && index <= bPrev+raft.Index(len(b)); index++ {
		x := &a[index-aPrev-1]
		y := &b[index-bPrev-1]
		if !sameEntry(x, y) && (!tailLost || x.Term == y.Term) {
			return index, false
		}
	}
	return 0, true
}

func sameEntry(a, b *raft.Entry) bool {
	return a.Term == b.Term && a.Kind == b.Kind && bytes.Equal(a.Data, b.Data)
}

// componentPattern matches errors that name the corrupt component.
var componentPattern = regexp.MustCompile(
	`raft log|load the log|load log|the log |state machine|snapshot|WATERMARK|watermark`)

// checkNamesComponent returns nil if err names the corrupt component, and an error otherwise.
func checkNamesComponent(err error) error {
	if !componentPattern.MatchString(err.Error()) {
		return fmt.Errorf("the error does not name the corrupt component: %w", err)
	}
	return nil
}

// TestSweepCorruption applies one corruption at a time to a node's data directory.
func TestSweepCorruption(t *testing.T) {
	need.FullSuite(t)
	table := &table{counts: map[string]map[string]int{}}
	s := sweep.Start(t, "node: corrupt files of a stopped or killed node")
	type testCase struct {
		base *baseline
		corruption
	}
	var cases []testCase
	for i := range 4 {
		var b baseline
		err := inBubble(t, func() (err error) { b, err = newBaseline(i%2 == 1, i >= 2); return err })
		if err != nil {
			t.Fatal(err)
		}
		list := corruptions(b.files)
		t.Logf("%s, segment log %v: %s, %d corruptions", b.name, b.useSegments, b.describe(), len(list))
		for _, d := range list {
			cases = append(cases, testCase{&b, d})
		}
	}

	stride := 1
	if !s.Long() {
		stride = 37
	}

	s.Each((len(cases)+stride-1)/stride, func(i int) error {
		tc := cases[i*stride]
		outcome, err := tc.base.runCorruption(t, i, tc.corruption)
		if err != nil {
			return fmt.Errorf("%s node, %s %s: %w", tc.base.name, tc.method, tc.description, err)
		}
		s.Fault(tc.method)
		s.Outcome(outcome)
		table.add(tc.kind, outcome)
		return nil
	})
	table.publish(t, s.Long(), "corruption.md")
}

// Rejoining the cluster is expensive. Among the corruptions that leave the stored state unchanged, only one in
// rejoinOneIn is therefore followed by a rejoin.
const rejoinOneIn = 4

// describe summarizes the victim's data directory.
func (b *baseline) describe() string {
	bytes := 0
	count := 0
	for name, data := range b.files {
		if strings.HasPrefix(name, dataDir(victim)) && !strings.HasSuffix(name, "/") {
			bytes += len(data)
			count++
		}
	}
	return fmt.Sprintf("%d files, %d bytes, log (%v, %v], applied %d, term %d, vote %d, received %q", count, bytes,
		b.state.log.First, b.state.log.Last, b.state.appliedIndex, b.state.log.HardState.Term, b.state.log.HardState.Vote,
		b.state.receivedSnapshot)
}

// runCorruption corrupts the victim's data directory, and returns the outcome.
func (b *baseline) runCorruption(t *testing.T, number int, d corruption) (outcome string, err error) {
	corruptFiles := maps.Clone(b.files)
	d.apply(corruptFiles)
	// Open the storage outside a synctest bubble first, because Pebble leaks goroutines when it fails to open.
	difference, outcome, err := b.inspect(corruptFiles.load())
	if outcome != "" || err != nil {
		return outcome, err
	}
	if difference == "" && number%rejoinOneIn != 0 {
		return outcomeUnchanged, nil // the complete state was read and compared
	}

	err = inBubble(t, func() (err error) {
		c := newCluster(3, baselineOptions(), newDisk(vfs.NewCrashableMem(), 0, 2))
		c.startCount = 1000
		c.usesSegments = b.usesSegments
		c.disk.fs = corruptFiles.load()
		outcome, err = b.rejoin(c, difference)
		return errors.Join(err, c.failures.err())
	})
	return outcome, err
}

// inspect opens the victim's data directory, and compares its state with the baseline.
func (b *baseline) inspect(fs vfs.FS) (difference, outcome string, err error) {
	p, err := openNodeStorage(victim, fs, b.useSegments)
	if err != nil {
		return "", outcomeRefused, checkNamesComponent(err)
	}
	currentState, err := p.state()
	closeErr := p.close()
	if err != nil {
		return "", outcomeRefused, checkNamesComponent(err)
	}
	difference, err = currentState.compare(&b.state)
	return difference, "", errors.Join(err, closeErr)
}

// rejoin starts the victim and the other nodes, waits for them to converge, and returns the outcome.
func (b *baseline) rejoin(c *cluster, difference string) (outcome string, err error) {
	if err := c.start(victim); err != nil {
		return outcomeRefused, checkNamesComponent(err)
	}
	victimNode := c.node(victim)
	defer func() {
		for _, n := range c.running() {
			if n != victimNode {
				err = errors.Join(err, n.Halt())
			}
		}
		if haltErr := victimNode.Halt(); victimNode.Err() == nil {
			err = errors.Join(err, haltErr)
		}
	}()

	for _, id := range []raft.NodeID{1, 3} {
		if err := c.start(id); err != nil {
			return "", err
		}
	}

	err = c.converge()
	if err == nil {
		err = b.checkKeys(victimNode)
	}
	if errors.Is(err, storage.ErrCorrupt) { // only a lookup reads a table's Bloom filter
		err = errors.Join(err, c.converge()) // the node must stop at its next entry
	}
	if victimErr := victimNode.Err(); victimErr != nil {
		return outcomeStopsLater, checkNamesComponent(victimErr)
	}
	if err != nil {
		return "", err
	}
	if s := victimNode.Status(); s.Recover != (raft.EntryID{}) {
		return "", fmt.Errorf("the victim has caught up, but is still recovering: %+v", s)
	}
	if err := checkLogsMatch(c); err != nil {
		return "", err
	}
	if difference == "" {
		return outcomeUnchanged, nil
	}
	return difference, nil
}

// checkKeys checks that n has all acknowledged writes.
func (b *baseline) checkKeys(n *node) error {
	for _, key := range slices.Sorted(maps.Keys(b.want)) {
		reply, err := n.stateMachine.Read(kv.AppendGet(nil, []byte(key)))
		if err != nil {
			return err
		}
		r, err := kv.DecodeReply(reply)
		if err != nil {
			return err
		}
		if got := idOf(r.Bulk); got != b.want[key] {
			return fmt.Errorf("silent corruption: %s is %q, want the acknowledged %q", key, got, b.want[key])
		}
	}
	return nil
}

// checkLogsMatch compares the logs of all nodes, where they overlap.
func checkLogsMatch(c *cluster) error {
	entriesByIndex := map[raft.Index]raft.Entry{}
	for _, n := range c.running() {
		s := n.Status()
		for index := s.FirstIndex; index < s.LastIndex; {
			span, err := n.log.Read(index, s.LastIndex, 1<<20)
			if errors.Is(err, raft.ErrCompacted) { // compactions concurrently
				index++
				continue
			}
			if err != nil {
				return err
			}
			for _, e := range span.Entries {
				index++
				otherEntry, ok := entriesByIndex[index]
				if ok && !sameEntry(&otherEntry, &e) {
					return fmt.Errorf("silent corruption: entry %d of node %d differs from another node's", index, n.id)
				}
				entriesByIndex[index] = e
			}
		}
	}
	return nil
}
