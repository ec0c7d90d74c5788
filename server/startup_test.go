package server

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/pebble"
)

// startCase is one row of the table in docs/reference/startup.md: how a node starts, given its data directory and its
// settings.
type startCase struct {
	dir, settings, outcome string

	configure  func(*Config)
	members    string // the members that the node reports, or "" if it is waiting to be added
	wantLeader bool
	warning    string // the expected warning, or "" for none
	err        error  // the expected error from Start
}

// dirFixture creates a data directory, and lists the table rows that run on that directory, in order. Each row leaves
// the directory in the state that the next row expects.
type dirFixture struct {
	create func(t *testing.T, c Config)
	rows   []startCase
}

const ignoredWarning = "configured membership ignored"

// startFixtures returns the rows of the startup table, grouped by the data directory that they need.
func startFixtures(peers map[raft.NodeID]Peer) []dirFixture {
	peersSelf := func(c *Config) { c.Peers = map[raft.NodeID]Peer{1: peers[1]} }
	peers123 := func(c *Config) { c.Peers = map[raft.NodeID]Peer{1: peers[1], 2: peers[2], 3: peers[3]} }
	peers145 := func(c *Config) { c.Peers = map[raft.NodeID]Peer{1: peers[1], 4: peers[4], 5: peers[5]} }
	join := func(c *Config) { peersSelf(c); c.Join = true }
	startedOnceDir := func(configure func(*Config)) func(*testing.T, Config) {
		return func(t *testing.T, c Config) {
			configure(&c)
			if err := startTCPNode(t, c).Abort(); err != nil {
				t.Fatal(err)
			}
		}
	}

	emptyDir := func(*testing.T, Config) {}
	const voterState, waitingState, singleNodeState = "voter among 1, 2 and 3", "waiting to be added",
		"single-node cluster"
	const oldFormat = "from 0.0.1, never compacted"
	oldFormatRows := []startCase{
		{oldFormat, "`--join`", "Refused: the log does not name the members.",
			join, "", false, "", replica.ErrNoMembers},
		{oldFormat, "`--peer` for itself, or none", "Refused, if it has ever met another member.",
			peersSelf, "", false, "", replica.ErrNoMembers},
		{oldFormat, "`--peer` for 1, 2 and 3", "Records them permanently.", peers123, "1 2 3", false, "", nil},
		{oldFormat, "later: `--peer` for itself, or none", "Resumes with a warning.",
			peersSelf, "1 2 3", false, ignoredWarning, nil},
	}

	voterRows := []startCase{
		{voterState, "unchanged", "Resumes.", peers123, "1 2 3", false, "", nil},
		{voterState, "`--peer` for itself, or none", "Resumes with a warning.",
			peersSelf, "1 2 3", false, ignoredWarning, nil},
		{voterState, "`--peer` for others", "Resumes with a warning.", peers145, "1 2 3", false, ignoredWarning, nil},
		{voterState, "`--join`", "Resumes with a warning.", join, "1 2 3", false, ignoredWarning, nil},
		{voterState, "another `--id`", "Refused.",
			func(c *Config) { peers145(c); c.Node = 4 }, "", false, "", storage.ErrWrongNode},
	}

	return []dirFixture{
		{emptyDir, []startCase{{"new", "`--peer` for 1, 2 and 3", "Becomes an initial voter.",
			peers123, "1 2 3", false, "", nil}}},
		{emptyDir, []startCase{{"new", "`--peer` for itself, or none", "Becomes a single-node cluster.",
			peersSelf, "1", true, "", nil}}},
		{emptyDir, []startCase{{"new", "`--join`", "Waits to be added.", join, "", false, "", nil}}},
		{startedOnceDir(peers123), voterRows},
		{formerMemberDir(peers, true), voterRows},
		{formerMemberDir(peers, false), voterRows},
		{startedOnceDir(join), []startCase{
			{waitingState, "`--peer` for 1, 2 and 3", "Keeps waiting, with a warning.",
				peers123, "", false, ignoredWarning, nil},
			{waitingState, "`--peer` for itself, or none", "Keeps waiting, with a warning.", peersSelf, "", false,
				ignoredWarning, nil},
		}},
		{bootstrappedDir(peersSelf), []startCase{
			{singleNodeState, "`--join`", "Stays alone. To join a cluster, start with a new data directory.",
				join, "1", true, ignoredWarning, nil},
			{singleNodeState, "`--peer` for 1, 2 and 3", "Stays alone. To grow, use `raftmark ctl members add`.",
				peers123, "1", true, ignoredWarning, nil},
		}},
		{oldFormatDir(1), oldFormatRows},
		{oldFormatDir(2), oldFormatRows},
		{oldFormatDir(raft.None), oldFormatRows},
	}
}

// bootstrappedDir creates the data directory of a node that has been the leader.
func bootstrappedDir(configure func(*Config)) func(*testing.T, Config) {
	return func(t *testing.T, c Config) {
		configure(&c)
		n := startTCPNode(t, c)
		poll.Until(t, "the node has a cluster ID", func() bool { return n.ClusterID() != 0 })
		if err := n.Abort(); err != nil {
			t.Fatal(err)
		}
	}
}

// formerMemberDir creates the data directory of node 1 after it has run in a cluster of nodes 1 to 3, as the leader if
// asLeader is set, and as a follower otherwise.
func formerMemberDir(peers map[raft.NodeID]Peer, asLeader bool) func(*testing.T, Config) {
	return func(t *testing.T, c Config) {
		c.Peers = map[raft.NodeID]Peer{1: peers[1], 2: peers[2], 3: peers[3]}
		n := startTCPNode(t, c)
		otherNode := startTCPNode(t, Config{Node: 2, DataDir: t.TempDir(), Peers: c.Peers})
		transferSource := n
		transferTarget := otherNode
		if asLeader {
			transferSource = otherNode
			transferTarget = n
		}
		poll.Until(t, "node 1 has the intended role and a cluster ID", func() bool {
			if transferSource.isLeader() {
				_ = transferSource.replica.Transfer(t.Context(), transferTarget.config.Node) // retried on failure
			}
			return transferTarget.isLeader() && n.ClusterID() != 0
		})
		if err := errors.Join(n.Abort(), otherNode.Abort()); err != nil {
			t.Fatal(err)
		}
	}
}

// oldFormatDir creates a data directory as written by release e8195fe, which did not record the initial members. The
// node has connected to a peer and cast the given vote.
func oldFormatDir(vote raft.NodeID) func(*testing.T, Config) {
	return func(t *testing.T, c Config) { writeOldFormatLog(t, c, vote) }
}

func writeOldFormatLog(t *testing.T, c Config, vote raft.NodeID) {
	log, err := pebble.Open(storage.Options{Dir: c.DataDir, Cluster: "test", Node: c.Node, Sync: storage.SyncNone})
	if err != nil {
		t.Fatal(err)
	}
	_, err = log.Load()
	wait, appendErr := log.Append(&raft.HardState{Term: 1, Vote: vote},
		[]raft.Span{{Entries: []raft.Entry{{Term: 1, Kind: raft.EntryNoop}}}})
	if err := errors.Join(err, appendErr); err != nil {
		t.Fatal(err)
	}
	peerStore, err := storage.OpenPeerLives(c.DataDir, slog.Default())
	if err == nil {
		err = peerStore.Admit(2, storage.IncarnationID{Disk: 5, Incarnation: 1, Nonce: 7}, true)
	}
	if err := errors.Join(err, wait(), log.Close(), os.Remove(filepath.Join(c.DataDir, "CLUSTER"))); err != nil {
		t.Fatal(err)
	}
}

// The first successful start decides whether a node bootstraps or joins a cluster.
func TestFailedFirstStartDoesNotPersistBootstrapMode(t *testing.T) {
	busyListener := listen(t)
	defer func() { _ = busyListener.Close() }()
	failures := map[string]func(*Config){
		"no certificates": func(c *Config) { c.Transport, c.TLSDir = TransportTLS, filepath.Join(t.TempDir(), "none") },
		"peer port taken": func(c *Config) { c.PeerListen = busyListener.Addr().String() },
	}

	for name, causeFailure := range failures {
		for _, join := range []bool{true, false} {
			c := Config{Cluster: "test", Node: 1, DataDir: t.TempDir(), Peers: freshPeers(t, 1, 1), Join: !join}
			c.Sync = storage.SyncNone
			c.Machine = MachineMem
			c.WALPrimeBytes = storage.WALPrimeOff
			failingConfig := c
			causeFailure(&failingConfig)
			if n, err := Start(failingConfig); err == nil {
				t.Fatalf("%s: Start succeeded, want an error (Abort returned %v)", name, n.Abort())
			}

			c.Join = join
			n := startTCPNode(t, c)
			isWaiting := n.replica.Status().Configuration.IsZero()
			initialVoters := n.settingsCheck.now().Founders
			if isWaiting != join || (initialVoters == 0) != join {
				t.Errorf("%s, then Join=%v: got waiting=%v, initial voters %x; want waiting without voters only with Join",
					name, join, isWaiting, initialVoters)
			}
			if err := n.Abort(); err != nil {
				t.Fatal(err)
			}
		}
	}
}

// TestStartupTable runs every row of the table in docs/reference/startup.md.
func TestStartupTable(t *testing.T) {
	t.Parallel()
	peers := freshPeers(t, 1, 5)
	for _, f := range startFixtures(peers) {
		base := Config{Node: 1, DataDir: t.TempDir()}
		f.create(t, base)
		for _, row := range f.rows {
			t.Run(row.dir+", "+row.settings, func(t *testing.T) { row.run(t, base) })
		}
	}
}

func (row startCase) run(t *testing.T, c Config) {
	var logOutput bytes.Buffer
	c.Logger = slog.New(slog.NewTextHandler(&logOutput, &slog.HandlerOptions{Level: slog.LevelWarn}))
	row.configure(&c)
	if row.err != nil {
		c.Cluster = "test"
		c.PeerListen = c.Peers[c.Node].Peer
		if n, err := startOnFreedPorts(t, c); !errors.Is(err, row.err) {
			t.Errorf("Start = %v, %v; want %v", n, err, row.err)
		}
		return
	}

	n := startTCPNode(t, c)
	poll.Until(t, fmt.Sprintf("the node reports the members %q and IsLeader = %v", row.members, row.wantLeader),
		func() bool {
			s := n.Status()
			return s.Raft.Members.Configuration == row.members && s.IsLeader() == row.wantLeader
		})
	if err := n.Abort(); err != nil {
		t.Error(err)
	}
	if strings.Contains(logOutput.String(), ignoredWarning) != (row.warning != "") {
		t.Errorf("got the log output %q, want output with the warning %q", logOutput.String(), row.warning)
	}
}

// TestStartupTableIsDocumented checks that the tables in the manual have every tested row.
func TestStartupTableIsDocumented(t *testing.T) {
	var pages string
	for _, name := range []string{"startup.md", "compatibility.md"} {
		page, err := os.ReadFile(filepath.Join("..", "docs", "reference", name))
		if err != nil {
			t.Fatal(err)
		}
		pages += string(page)
	}

	for _, f := range startFixtures(nil) {
		for _, row := range f.rows {
			line := fmt.Sprintf("| %s | %s | %s |", row.dir, row.settings, row.outcome)
			if !strings.Contains(pages, line) {
				t.Errorf("neither startup.md nor compatibility.md in docs/reference has the line\n%s", line)
			}
		}
	}
}
