package stored

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/machine"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/storage"
)

// customMachineSample names a sample in testdata: the data directory of a single node with a custom state machine, as
// an earlier release wrote it. The command "ab" is in the node's STATE file, and the command "c" is only in its log.
const customMachineSample = Second + "-own-machine"

// concatMachine is a custom state machine whose state is the concatenation of all commands.
type concatMachine struct{ commands []byte }

func (s *concatMachine) Apply(command []byte) []byte {
	s.commands = append(s.commands, command...)
	return bytes.Clone(s.commands)
}
func (s *concatMachine) Save() ([]byte, error)   { return s.commands, nil }
func (s *concatMachine) Load(state []byte) error { s.commands = bytes.Clone(state); return nil }

func startCustomMachineNode(t *testing.T, dir string) *server.Node {
	t.Helper()
	node, err := server.Start(server.Config{
		Node:           1,
		DataDir:        dir,
		Peers:          map[raft.NodeID]server.Peer{1: {Peer: "127.0.0.1:0"}},
		AdoptCopiedDir: true,
		WALPrimeBytes:  storage.WALPrimeOff,
		Raft:           server.RaftLimits{SnapshotKeepEntries: replica.SnapshotKeepNone},
		OpenMachine:    func(dir string) (replica.Machine, error) { return machine.Open(dir, &concatMachine{}) },
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = node.Abort() })

	poll.Until(t, "the node is the leader", func() bool {
		s := node.Status()
		return s.Ready && s.IsLeader() && s.ClusterID != 0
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
	if err := Unpack(customMachineSample, dir); err != nil {
		t.Fatal(err)
	}
	propose(t, startCustomMachineNode(t, dir), "d", "abcd")
}

// TestRecordOwnMachine records the custom state machine sample in testdata, using the checked-out version of the
// library. See the package comment.
func TestRecordOwnMachine(t *testing.T) {
	sampleName := os.Getenv("RAFTMARK_RECORD_LIBRARY_AS")
	if sampleName == "" {
		t.Skip("RAFTMARK_RECORD_LIBRARY_AS is not set")
	}

	dir := t.TempDir()
	sampleDir := filepath.Join("testdata", sampleName+"-own-machine")
	node := startCustomMachineNode(t, dir)
	propose(t, node, "ab", "ab")
	if err := node.Replica().Compact(t.Context()); err != nil {
		t.Fatal(err)
	}

	propose(t, node, "c", "abc")
	if err := node.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}

	var archive bytes.Buffer
	if err := pack(&archive, os.DirFS(dir)); err != nil {
		t.Fatal(err)
	}
	if err := os.MkdirAll(sampleDir, 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(sampleDir, dataFile), archive.Bytes(), 0o644); err != nil {
		t.Fatal(err)
	}
}
