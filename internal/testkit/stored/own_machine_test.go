package stored

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/raftmark/raftmark/machine"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/storage"
)

// ownMachineSample names the stored data directory of a single node with a custom state machine. The command "ab" is
// in the node's STATE file, and the command "c" is only in its log.
const ownMachineSample = Second + "-own-machine"

// text is a custom state machine whose state is the concatenation of all commands.
type text struct{ all []byte }

func (s *text) Apply(command []byte) []byte {
	s.all = append(s.all, command...)
	return bytes.Clone(s.all)
}
func (s *text) Save() ([]byte, error)   { return s.all, nil }
func (s *text) Load(saved []byte) error { s.all = bytes.Clone(saved); return nil }

func startOwnMachine(t *testing.T, dir string) *server.Node {
	t.Helper()
	node, err := server.Start(server.Config{
		Node: 1, DataDir: dir, Peers: map[raft.NodeID]server.Peer{1: {Peer: "127.0.0.1:0"}}, AdoptCopiedFolder: true,
		WALPrimeBytes: storage.WALPrimeOff, Raft: server.RaftLimits{SnapshotKeepEntries: replica.SnapshotKeepNone},
		OpenMachine: func(dir string) (replica.Machine, error) { return machine.Open(dir, &text{}) },
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = node.Abort() })
	until(t, "the node is the leader", func() bool {
		s := node.Status()
		return s.Ready && s.IsLeader() &&
			s.ClusterID != 0
	})
	return node
}

// propose commits a command, and checks the state machine's reply.
func propose(t *testing.T, node *server.Node, command, want string) {
	t.Helper()
	if got, err := node.Replica().ProposeWait(t.Context(), []byte(command)); err != nil || string(got) != want {
		t.Fatalf("propose %q: got %q, %v, want %q", command, got, err, want)
	}
}

func TestStoredCustomMachineOpensIntact(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := Unpack(ownMachineSample, dir); err != nil {
		t.Fatal(err)
	}
	propose(t, startOwnMachine(t, dir), "d", "abcd")
}

// TestRecordOwnMachine writes the sample to testdata, using the checked-out version of the library. See the package
// comment.
func TestRecordOwnMachine(t *testing.T) {
	as := os.Getenv("RAFTMARK_RECORD_LIBRARY_AS")
	if as == "" {
		t.Skip("RAFTMARK_RECORD_LIBRARY_AS is not set")
	}
	dir, to := t.TempDir(), filepath.Join("testdata", as+"-own-machine")
	node := startOwnMachine(t, dir)
	propose(t, node, "ab", "ab")
	if err := node.Replica().Compact(t.Context()); err != nil {
		t.Fatal(err)
	}
	propose(t, node, "c", "abc")
	if err := node.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	var packed bytes.Buffer
	if err := pack(&packed, os.DirFS(dir)); err != nil {
		t.Fatal(err)
	}
	if err := os.MkdirAll(to, 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(to, dataFile), packed.Bytes(), 0o644); err != nil {
		t.Fatal(err)
	}
}
