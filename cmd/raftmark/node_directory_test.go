package main

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/loopback"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/storage"
)

// nodeProcess is a node that runs in a separate process.
type nodeProcess struct {
	cmd    *exec.Cmd
	exited chan struct{} // closed when the process has exited
	mu     sync.Mutex
	stderr bytes.Buffer
}

func (p *nodeProcess) Write(b []byte) (int, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.stderr.Write(b)
}

// logged reports whether the standard error of the process contains the given text.
func (p *nodeProcess) logged(substr string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return bytes.Contains(p.stderr.Bytes(), []byte(substr))
}

// startNode runs a node with configuration c as a process. The configuration file is written next to the data
// directory.
func startNode(t *testing.T, c server.Config) *nodeProcess {
	t.Helper()
	addrs := c.Peers[c.Node]
	c.PeerListen = addrs.Peer
	c.ClientListen = addrs.Client
	c.AdminListen = addrs.Admin
	c.Sync, c.Machine = storage.SyncNone, server.MachineMem // only processes crash, so fsync is not needed
	return startProcess(t, c)
}

// startProcess runs raftmark node as a process. If a wrapper command is given, such as a shell, the node runs under it.
func startProcess(t *testing.T, c server.Config, wrapper ...string) *nodeProcess {
	t.Helper()
	need.FullSuite(t)
	text, err := c.Encode()
	if err != nil {
		t.Fatal(err)
	}

	file := c.DataDir + ".yaml"
	if err := os.WriteFile(file, text, 0o644); err != nil {
		t.Fatal(err)
	}

	command := append(slices.Clone(wrapper), os.Args[0], "node", "--config", file)
	p := &nodeProcess{cmd: exec.Command(command[0], command[1:]...), exited: make(chan struct{})}
	p.cmd.Stderr = p
	if err := p.cmd.Start(); err != nil {
		t.Fatal(err)
	}

	go func() {
		_ = p.cmd.Wait() // the tests read ProcessState
		close(p.exited)
	}()
	t.Cleanup(func() { p.signalAndWait(t, syscall.SIGKILL) })
	return p
}

// signalAndWait sends a signal to the process, and waits for it to exit.
func (p *nodeProcess) signalAndWait(t *testing.T, signal os.Signal) {
	t.Helper()
	if err := p.cmd.Process.Signal(signal); err != nil && !errors.Is(err, os.ErrProcessDone) {
		t.Fatal(err)
	}
	<-p.exited
}

// freeNodeAddresses returns free addresses for n nodes, and reserves them until the test ends.
func freeNodeAddresses(t *testing.T, n int) map[raft.NodeID]server.Peer {
	t.Helper()
	var ports loopback.Ports
	t.Cleanup(func() { _ = ports.Close() })
	addresses, err := ports.Addresses(3 * n)
	if err != nil {
		t.Fatal(err)
	}
	peers := map[raft.NodeID]server.Peer{}
	for i := range n {
		peers[raft.NodeID(i+1)] = server.Peer{Peer: addresses[3*i], Client: addresses[3*i+1], Admin: addresses[3*i+2]}
	}
	return peers
}

// readiness returns the body of the node's /readyz reply, or the text of the error.
func readiness(peer server.Peer) string {
	r, err := http.Get("http://" + peer.Admin + "/readyz")
	if err != nil {
		return err.Error()
	}
	defer func() { _ = r.Body.Close() }()
	text, err := io.ReadAll(r.Body)
	return fmt.Sprint(string(text), err)
}

// tryWrite reports whether one of the nodes acknowledged a write.
func tryWrite(peers map[raft.NodeID]server.Peer, value string) bool {
	for _, peer := range peers {
		c, err := net.Dial("tcp", peer.Client)
		if err != nil {
			continue
		}
		_ = c.SetDeadline(time.Now().Add(time.Second))
		fmt.Fprintf(c, "SET key %s\r\n", value)
		line, _ := bufio.NewReader(c).ReadString('\n')
		_ = c.Close()
		if line == "+OK\r\n" {
			return true
		}
	}
	return false
}

// The test makes an operator's mistakes on a cluster of processes. A node refuses to start on a data directory that was
// copied or rolled back. If the operator forces the start, the peers reject the node and keep serving.
func TestCopiedOrRolledBackDirectoryIsRefused(t *testing.T) {
	dir := t.TempDir()
	peers := freeNodeAddresses(t, 3)
	config := func(id raft.NodeID) server.Config {
		return server.Config{
			Node:        id,
			DataDir:     filepath.Join(dir, fmt.Sprint("node-", id)),
			Peers:       peers,
			Heartbeat:   30 * time.Millisecond,
			ElectionMin: 300 * time.Millisecond, // tolerates a busy host
		}
	}

	nodes := map[raft.NodeID]*nodeProcess{}
	for id := range peers {
		nodes[id] = startNode(t, config(id))
	}

	awaitClusterReady := func() {
		t.Helper()
		for id, peer := range peers {
			poll.Until(t, fmt.Sprintf("node %d is ready", id), func() bool { return strings.HasPrefix(readiness(peer), "ok") })
		}
		poll.Until(t, "a write is acknowledged", func() bool { return tryWrite(peers, "before") })
	}

	awaitClusterReady()

	// Copy the directory of a stopped node.
	originalConfig := config(3)
	nodes[3].signalAndWait(t, syscall.SIGTERM)
	copyConfig := originalConfig
	copyConfig.DataDir = filepath.Join(dir, "copy")
	if err := os.CopyFS(copyConfig.DataDir, os.DirFS(originalConfig.DataDir)); err != nil {
		t.Fatal(err)
	}

	wantCopyRefused(t, copyConfig, "the directory is inode")

	// Start and stop the node twice on its original directory, and then roll that directory back to the copy.
	for range 2 {
		nodes[3] = startNode(t, originalConfig)
		awaitClusterReady()
		nodes[3].signalAndWait(t, syscall.SIGTERM)
	}

	overwriteFromBackup(t, originalConfig.DataDir, copyConfig.DataDir)
	wantCopyRefused(t, originalConfig, "INCARNATION is inode")

	// Force the start.
	originalConfig.AdoptCopiedDir = true
	rolledBackNode := startNode(t, originalConfig)
	poll.Until(t, "/readyz reports the rollback", func() bool {
		return strings.Contains(readiness(peers[3]), "was rolled back or copied")
	})
	poll.Until(t, "the node logs that it adopted the copy and is quarantined, and a peer logs its refusal", func() bool {
		return rolledBackNode.logged("copied data directory adopted") && rolledBackNode.logged("node quarantined") &&
			(nodes[1].logged("peer refused") || nodes[2].logged("peer refused"))
	})
	delete(peers, 3)
	poll.Until(t, "the other nodes acknowledge a write", func() bool { return tryWrite(peers, "after") })
	for id, peer := range peers {
		poll.Until(t, fmt.Sprintf("node %d stays ready", id), func() bool { return strings.HasPrefix(readiness(peer), "ok") })
	}
}

// wantCopyRefused starts a node with configuration c, and checks that the node exits with a usage error. The error must
// include evidence, the text that says how the copy was detected.
func wantCopyRefused(t *testing.T, c server.Config, evidence string) {
	t.Helper()
	p := startNode(t, c)
	select {
	case <-p.exited:
	case <-time.After(time.Minute):
		t.Fatal("the node started on a copied directory")
	}
	if code := p.cmd.ProcessState.ExitCode(); code != int(exit.UsageError) {
		t.Errorf("got exit code %d, want %d", code, exit.UsageError)
	}
	for _, substr := range []string{
		"data directory is a copy", evidence, "a copy can vote twice", "raftmark ctl members add",
		"--adopt-copied-dir",
	} {
		if !p.logged(substr) {
			t.Errorf("want %q in\n%s", substr, p.stderr.String())
		}
	}
}

// overwriteFromBackup replaces the files in dir with those in backup. As with cp, existing files keep their inodes.
func overwriteFromBackup(t *testing.T, dir, backup string) {
	t.Helper()
	for name := range readAllFiles(t, dir) {
		if _, err := os.Stat(filepath.Join(backup, name)); errors.Is(err, os.ErrNotExist) {
			err = os.Remove(filepath.Join(dir, name))
			if err != nil {
				t.Fatal(err)
			}
		}
	}
	for name, text := range readAllFiles(t, backup) {
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// readAllFiles returns the contents of all files below dir, by relative path.
func readAllFiles(t *testing.T, dir string) map[string][]byte {
	t.Helper()
	files := map[string][]byte{}
	tree := os.DirFS(dir)
	err := fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			files[name], err = fs.ReadFile(tree, name)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func TestReplacementNodeReusesAddressesOfDeadNode(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	dir := t.TempDir()
	peers := freeNodeAddresses(t, 3)
	start := func(id raft.NodeID, peers map[raft.NodeID]server.Peer) *nodeProcess {
		return startNode(t, server.Config{
			Node:          id,
			DataDir:       filepath.Join(dir, fmt.Sprint("node-", id)),
			Peers:         peers,
			Join:          id > 3,
			Heartbeat:     30 * time.Millisecond,
			ElectionMin:   300 * time.Millisecond,
			WALPrimeBytes: storage.WALPrimeOff,
		})
	}

	start(1, peers)
	start(2, peers)
	oldNode := start(3, peers)
	oldAddrs := peers[3]
	poll.Until(t, "node 3 is ready", func() bool { return strings.HasPrefix(readiness(oldAddrs), "ok") })
	replace := func() (int, string) {
		code, stdout, stderr := runInProcess(t.Context(), "ctl", "members", "replace", "3", "4", "--admin", peers[1].Admin,
			"--peer", oldAddrs.Peer, "--client", oldAddrs.Client, "--node-admin", oldAddrs.Admin)
		return code, stdout + stderr
	}
	if code, text := replace(); code == 0 || strings.Contains(text, "no longer a member") {
		t.Fatalf("replacing a running node: got exit code %d, want a failure that keeps the node a member: %s", code, text)
	}

	oldNode.signalAndWait(t, syscall.SIGKILL)
	start(4, map[raft.NodeID]server.Peer{4: oldAddrs})
	poll.Until(t, "node 4 has replaced node 3", func() bool {
		code, text := replace()
		return code == 0 && strings.Contains(text, "members 1 2 4,")
	})
}
