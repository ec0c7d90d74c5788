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
	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage/sweep"
)

// The acceptable outcomes of a corruption.
const (
	refused     = "refused"        // the node refuses to start, and names the corrupt component
	stopsLater  = "stops later"    // the node starts, but later stops with such an error
	repaired    = "repaired"       // the state machine lost entries, and caught up again
	equal       = "no difference"  // the corrupt bytes are unused
	lostLogTail = "lost log tail"  // the log's tail was lost, and repaired before the node voted
	dropped     = "drops the file" // a received snapshot is discarded and sent again
)

func panicOn(err error) { invariant.Check(err == nil, "in-memory file system: %v", err) }

// state is a node's stored state before it starts.
type state struct {
	log      raft.LogState
	entries  []raft.Entry // (log.First, log.Last]
	applied  raft.Index
	hash     kv.Hash
	received string // the snapshot awaiting installation, or why it cannot be read
}

// state reads the complete stored state.
func (p *parts) state() (s state, err error) {
	s.log = p.loaded
	for at := s.log.First.Index; at < s.log.Last.Index; {
		span, err := p.log.Read(at, s.log.Last.Index, 1<<20)
		if err != nil {
			return s, err
		}
		s.entries = append(s.entries, span.Entries...)
		at = span.LastIndex()
	}
	if s.applied, s.hash, err = p.machine.Hash(); err != nil {
		return s, err
	}
	name, stream, ok, err := p.snapshots.Received()
	if err != nil {
		s.received = "unreadable"
		return s, nil // the replica decides how to handle it
	}
	if ok {
		s.received = name.Last.String()
		if _, err := io.Copy(io.Discard, stream); err != nil {
			s.received = "corrupt"
		}
		err = stream.Close()
	}
	return s, err
}

// compare returns the outcome that describes how s differs from the state before the corruption, or "" if the states
// are equal. It returns an error for a difference that the node has not detected.
func (s *state) compare(before *state) (difference string, err error) {
	now, previous := s.log.HardState, before.log.HardState
	lost := now.Recover != (raft.EntryID{})
	switch {
	case now.Term < previous.Term || now.Term == previous.Term && now.Vote != previous.Vote && previous.Vote != raft.None:
		return "", fmt.Errorf("silent corruption: lost vote: got %+v, was %+v", now, previous)
	case !lost && (s.log.First != before.log.First || s.log.ConfigurationIndex != before.log.ConfigurationIndex ||
		!s.log.Configuration.Equal(before.log.Configuration)):
		return "", fmt.Errorf("silent corruption: the log begins with %+v, was %+v", s.log, before.log)
	case s.log.Last != before.log.Last && !lost:
		return "", fmt.Errorf("silent corruption: the log ends at %v, was %v", s.log.Last, before.log.Last)
	case lost && !now.Recover.UpToDate(before.log.Last):
		return "", fmt.Errorf("silent corruption: recovery point %v, but the log ended at %v", now.Recover, before.log.Last)
	case s.applied > before.applied:
		return "", fmt.Errorf("silent corruption: applied %d, was %d", s.applied, before.applied)
	case s.applied == before.applied && s.hash != before.hash:
		return "", fmt.Errorf("silent corruption: the state at %d is %v, was %v", s.applied, s.hash, before.hash)
	}
	if at, ok := compareOverlap(s.log.First.Index, s.entries, before.log.First.Index, before.entries, lost); !ok {
		return "", fmt.Errorf("silent corruption: entry %d differs", at)
	}
	switch {
	case lost:
		return lostLogTail, nil
	case s.received != before.received:
		return dropped, nil
	case s.applied < before.applied:
		return repaired, nil
	}
	return "", nil
}

// compareOverlap compares the entries of a and b at the indexes that both contain, and returns the first index at which
// they differ. a starts after index aAfter, and b after bAfter. If lost is set, entries of different terms may differ,
// because losing the log's tail can undo a truncation.
func compareOverlap(
	aAfter raft.Index, a []raft.Entry, bAfter raft.Index, b []raft.Entry, lost bool,
) (at raft.Index, ok bool) {
	for at := max(aAfter, bAfter) + 1; at <= aAfter+raft.Index(len(a)) && at <= bAfter+raft.Index(len(b)); at++ {
		x, y := &a[at-aAfter-1], &b[at-bAfter-1]
		if !sameEntry(x, y) && (!lost || x.Term == y.Term) {
			return at, false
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
	table := &table{counts: map[string]map[string]int{}}
	s := sweep.Start(t, "node: corrupt files of a stopped or killed node")
	type testCase struct {
		base *baseline
		corruption
	}
	var all []testCase
	for i := range 4 {
		var b baseline
		err := inBubble(t, func() (err error) { b, err = newBaseline(i%2 == 1, i >= 2); return err })
		if err != nil {
			t.Fatal(err)
		}
		list := corruptions(b.files)
		t.Logf("%s, segment log %v: %s, %d corruptions", b.name, b.useSegments, b.describe(), len(list))
		for _, d := range list {
			all = append(all, testCase{&b, d})
		}
	}
	stride := 1
	if !s.Long() {
		stride = 37
	}
	s.Each((len(all)+stride-1)/stride, func(i int) error {
		o := all[i*stride]
		outcome, err := o.base.runCorruption(t, i, o.corruption)
		if err != nil {
			return fmt.Errorf("%s node, %s %s: %w", o.base.name, o.what, o.text, err)
		}
		s.Fault(o.what)
		s.Outcome(outcome)
		table.add(o.kind, outcome)
		return nil
	})
	table.publish(t, s.Long(), "corruption.md")
}

// Rejoining the cluster is expensive. If a corruption leaves the stored state unchanged, the victim therefore rejoins
// in only one of rejoinOneIn cases.
const rejoinOneIn = 4

// describe summarizes the victim's data directory.
func (b *baseline) describe() string {
	bytes, count := 0, 0
	for name, data := range b.files {
		if strings.HasPrefix(name, dataDir(victim)) && !strings.HasSuffix(name, "/") {
			bytes += len(data)
			count++
		}
	}
	return fmt.Sprintf("%d files, %d bytes, log (%v, %v], applied %d, term %d, vote %d, received %q", count, bytes,
		b.state.log.First, b.state.log.Last, b.state.applied, b.state.log.HardState.Term, b.state.log.HardState.Vote,
		b.state.received)
}

// runCorruption corrupts the victim's data directory, and returns the outcome.
func (b *baseline) runCorruption(t *testing.T, number int, d corruption) (outcome string, err error) {
	all := maps.Clone(b.files)
	d.do(all)
	// Open the storage outside a synctest bubble first, because Pebble leaks goroutines when it fails to open.
	difference, outcome, err := b.inspect(all.load())
	if outcome != "" || err != nil {
		return outcome, err
	}
	if difference == "" && number%rejoinOneIn != 0 {
		return equal, nil // the complete state was read and compared
	}
	err = inBubble(t, func() (err error) {
		c := newCluster(3, baselineOptions(), newDisk(vfs.NewCrashableMem(), 0, 2))
		c.starts, c.segments = 1000, b.segments
		c.disk.fs = all.load()
		outcome, err = b.rejoin(c, difference)
		return errors.Join(err, c.failures.err())
	})
	return outcome, err
}

// inspect opens the victim's data directory, and compares its state with the baseline.
func (b *baseline) inspect(fs vfs.FS) (difference, outcome string, err error) {
	p, err := openParts(victim, fs, b.useSegments)
	if err != nil {
		return "", refused, checkNamesComponent(err)
	}
	now, err := p.state()
	closeErr := p.close()
	if err != nil {
		return "", refused, checkNamesComponent(err)
	}
	difference, err = now.compare(&b.state)
	return difference, "", errors.Join(err, closeErr)
}

// rejoin starts the victim and the other nodes, waits for them to converge, and returns the outcome.
func (b *baseline) rejoin(c *cluster, difference string) (outcome string, err error) {
	if err := c.start(victim); err != nil {
		return refused, checkNamesComponent(err)
	}
	v := c.node(victim)
	defer func() {
		for _, n := range c.running() {
			if n != v {
				err = errors.Join(err, n.Halt())
			}
		}
		if haltErr := v.Halt(); v.Err() == nil {
			err = errors.Join(err, haltErr)
		}
	}()
	for _, id := range []raft.NodeID{1, 3} {
		if err := c.start(id); err != nil {
			return "", err
		}
	}
	err = c.converge()
	if failed := v.Err(); failed != nil {
		return stopsLater, checkNamesComponent(failed)
	}
	if err != nil {
		return "", err
	}
	if s := v.Status(); s.Recover != (raft.EntryID{}) {
		return "", fmt.Errorf("the victim has caught up, but is still recovering: %+v", s)
	}
	if err := errors.Join(sameEntries(c), b.checkKeys(v)); err != nil {
		return "", err
	}
	if difference == "" {
		return equal, nil
	}
	return difference, nil
}

// checkKeys checks that n has all acknowledged writes.
func (b *baseline) checkKeys(n *node) error {
	for _, key := range slices.Sorted(maps.Keys(b.want)) {
		reply, err := n.machine.Read(kv.AppendGet(nil, []byte(key)))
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

// sameEntries compares the logs of all nodes, where they overlap.
func sameEntries(c *cluster) error {
	logs := map[raft.Index]raft.Entry{}
	for _, n := range c.running() {
		s := n.Status()
		for at := s.FirstIndex; at < s.LastIndex; {
			span, err := n.log.Read(at, s.LastIndex, 1<<20)
			if errors.Is(err, raft.ErrCompacted) { // compacted concurrently
				at++
				continue
			}
			if err != nil {
				return err
			}
			for _, e := range span.Entries {
				at++
				other, ok := logs[at]
				if ok && !sameEntry(&other, &e) {
					return fmt.Errorf("silent corruption: entry %d of node %d differs from another node's", at, n.id)
				}
				logs[at] = e
			}
		}
	}
	return nil
}
