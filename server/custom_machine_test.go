package server

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	statemachine "github.com/raftmark/raftmark/machine"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/storage"
)

// countMachine is a custom state machine that counts commands.
type countMachine struct{ n int }

func (c *countMachine) Apply([]byte) []byte   { c.n++; return fmt.Append(nil, c.n) }
func (c *countMachine) Save() ([]byte, error) { return fmt.Append(nil, c.n), nil }
func (c *countMachine) Load(saved []byte) error {
	_, err := fmt.Sscan(string(saved), &c.n)
	return err
}

// singleNodeConfig returns the configuration of a single-node cluster. If custom is set, its state machine is a
// countMachine.
func singleNodeConfig(dir string, custom bool) Config {
	c := Config{
		Node:          1,
		DataDir:       dir,
		Peers:         map[raft.NodeID]Peer{1: {Peer: "127.0.0.1:0"}},
		WALPrimeBytes: storage.WALPrimeOff,
	}
	if custom {
		c.OpenMachine = func(dir string) (replica.Machine, error) { return statemachine.Open(dir, &countMachine{}) }
	}
	return c
}

func TestCustomStateMachineSurvivesRestart(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for run := range 3 {
		c := singleNodeConfig(dir, true)
		c.AdminListener = listen(t)
		n, err := Start(c)
		if err != nil {
			t.Fatal(err)
		}

		awaitRead(t, n.Replica())
		result, err := n.Replica().ProposeWait(t.Context(), []byte("count"))
		if want := fmt.Sprint(run + 1); err != nil || string(result) != want {
			t.Errorf("incarnation %d: got %q, %v, want %s", run, result, err, want)
		}
		if got, want := fmt.Sprint(n.Status()), `"transport":{"Lanes":`; !strings.Contains(got, want) {
			t.Errorf("got the status %s, want it to contain %s", got, want)
		}
		if err := n.Replica().Compact(t.Context()); err != nil { // the command is now only in the state machine
			t.Error(err)
		}

		response, err := http.Get("http://" + n.AdminAddr() + "/status?hash=1")
		if err != nil || response.StatusCode != http.StatusInternalServerError {
			t.Errorf("hash of a custom state machine: got %v, %v, want an error", response, err)
		} else {
			_ = response.Body.Close()
		}
		if err := n.Stop(t.Context()); err != nil {
			t.Error(err)
		}
	}
}

// A different kind of state machine would misinterpret the commands in the log, and lack the effects of the compacted
// commands.
func TestStartRefusesAnotherKindOfStateMachine(t *testing.T) {
	for _, custom := range []bool{true, false} {
		dir := t.TempDir()
		n, err := Start(singleNodeConfig(dir, custom))
		if err != nil {
			t.Fatal(err)
		}
		if err := n.Stop(t.Context()); err != nil {
			t.Error(err)
		}
		want := "belongs to a node with the state machine of package kv"
		if custom {
			want = "belongs to a node with a program's own state machine"
		}
		if _, err := Start(singleNodeConfig(dir, !custom)); !IsConfig(err) || !strings.Contains(err.Error(), want) {
			t.Errorf("switch of the state machine (custom first: %v): got %v, want %q", custom, err, want)
		}
	}
}

// If the state file was written in a newer format, Start fails before it writes anything. The newer release that wrote
// the file can therefore still use the directory.
func TestStartRefusesNewerCustomStateWithoutWriting(t *testing.T) {
	dir := t.TempDir()
	n, err := Start(singleNodeConfig(dir, true))
	if err != nil {
		t.Fatal(err)
	}

	state := filepath.Join(storage.OwnMachineDir(dir), "STATE")
	incarnations := filepath.Join(dir, "INCARNATION")
	if err := errors.Join(n.Stop(t.Context()), os.WriteFile(state, []byte("rmstate\x09"), 0o600)); err != nil {
		t.Fatal(err)
	}

	before, err := os.ReadFile(incarnations)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Start(singleNodeConfig(dir, true)); !errors.Is(err, storage.ErrFormat) {
		t.Errorf("got %v, want %v", err, storage.ErrFormat)
	}
	if after, err := os.ReadFile(incarnations); err != nil || !bytes.Equal(after, before) {
		t.Errorf("got %s, %v, want the file unchanged: %s", after, err, before)
	}
}

func TestStartReportsOpenMachineFailure(t *testing.T) {
	openErr := errors.New("broken")
	for _, c := range []struct {
		err  error
		want string
	}{{openErr, "open state machine: broken"}, {nil, "Config.OpenMachine returned nil"}} {
		config := singleNodeConfig(t.TempDir(), true)
		config.OpenMachine = func(string) (replica.Machine, error) { return nil, c.err }
		if _, err := Start(config); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got %v, want %q", err, c.want)
		}
	}
}

func TestCustomStateMachineRejectsConflictingSettings(t *testing.T) {
	c := singleNodeConfig("data", true)
	c.Machine = MachineMem
	c.LogStorage = StorageMem
	c.ClientListen = "127.0.0.1:7001"
	err := c.WithDefaults().Validate()
	for _, want := range []string{
		`machine: "mem", want none`, `log_storage: "mem", want pebble`, `client_listen: "127.0.0.1:7001", want none`,
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// A node that starts after the log was compacted receives the state as a snapshot.
func TestCustomStateMachineReceivesSnapshot(t *testing.T) {
	t.Parallel()
	peers := map[raft.NodeID]Peer{}
	listeners := map[raft.NodeID]net.Listener{}
	for id := raft.NodeID(1); id <= 3; id++ {
		listeners[id] = listen(t)
		peers[id] = Peer{Peer: listeners[id].Addr().String()}
	}

	states := map[raft.NodeID]*countMachine{}
	start := func(id raft.NodeID) *replica.Replica {
		c := singleNodeConfig(t.TempDir(), true)
		c.Node = id
		c.Peers = peers
		c.PeerListener = listeners[id]
		c.Raft.SnapshotKeepEntries = replica.SnapshotKeepNone
		c.Raft.TailBytesMax = 1 << 10 // otherwise the leader would send the entries from memory
		c.OpenMachine = func(dir string) (replica.Machine, error) {
			states[id] = &countMachine{}
			return statemachine.Open(dir, states[id])
		}
		n, err := Start(c)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = n.Abort() })
		return n.Replica()
	}

	initialReplicas := []*replica.Replica{start(1), start(2)}
	largeCommand := make([]byte, 1<<20)
	deadline := time.Now().Add(waitLimit)
	for committed := 0; committed < 5; {
		for _, r := range initialReplicas {
			if _, err := r.ProposeWait(t.Context(), largeCommand); err == nil {
				committed++
			} else if time.Now().After(deadline) {
				t.Fatal(err)
			}
		}
	}

	for _, r := range initialReplicas {
		awaitRead(t, r)
		if err := r.Compact(t.Context()); err != nil {
			t.Fatal(err)
		}
	}

	want := states[1].n
	lateReplica := start(3)
	awaitRead(t, lateReplica)
	if got, firstIndex := states[3].n, lateReplica.Status().FirstIndex; got < want || want < 5 || firstIndex < 5 {
		t.Errorf("got %d applied commands, first log index %d; want at least %d commands (5 or more) and an index >= 5",
			got, firstIndex, want)
	}
}

// awaitRead waits until the replica has applied all committed entries.
func awaitRead(t *testing.T, r *replica.Replica) {
	t.Helper()
	for deadline := time.Now().Add(waitLimit); ; {
		_, err := r.ReadIndex(t.Context())
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			t.Fatal(err)
		}
	}
}
