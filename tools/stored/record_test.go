package stored

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"
)

// backupFile and journalFile are stored next to a sample's archive. restoredSuffix is appended to a sample's name to
// name the sample of the cluster that was restored from the backup.
const (
	backupFile     = "state.backup"
	journalFile    = "journal.bin"
	restoredSuffix = "-restored"
)

// TestRecord runs a cluster with a released raftmark binary, and stores the cluster's files in testdata as a sample for
// the compatibility tests. See the package comment.
func TestRecord(t *testing.T) {
	r := newRecorder(t, "")
	r.configure()
	want := r.runWorkload()
	r.archiveExcept("node-3", "node-3.yaml", "faulty-4.yaml", "tls/node-3.crt", "tls/node-3.key")
	r.verifyAndBackUp(want)
	r.saveWant(want)
	r.write(filepath.Join(r.sampleDir, "cluster.json"), r.clusterState())
	newRecorder(t, restoredSuffix).recordRestoredCluster(filepath.Join(r.sampleDir, backupFile), want)
}

// newRecorder returns a recorder for the sample whose name ends in suffix. It skips the test unless the environment
// names a released binary and a sample.
func newRecorder(t *testing.T, suffix string) *recorder {
	t.Helper()
	program := os.Getenv("RAFTMARK_RECORD")
	sampleName := os.Getenv("RAFTMARK_RECORD_AS")
	if program == "" || sampleName == "" {
		t.Skip("RAFTMARK_RECORD and RAFTMARK_RECORD_AS are not set")
	}
	sampleDir, err := filepath.Abs(filepath.Join("testdata", sampleName+suffix))
	if err == nil {
		err = os.MkdirAll(sampleDir, 0o755)
	}
	if err != nil {
		t.Fatal(err)
	}
	r := &recorder{t: t, program: program, dir: t.TempDir(), sampleDir: sampleDir, nodes: map[int]*exec.Cmd{}}
	t.Cleanup(r.killAll)
	return r
}

// saveWant stores the state that the compatibility tests expect to find in the sample.
func (r *recorder) saveWant(want Want) {
	r.t.Helper()
	text, err := json.MarshalIndent(want, "", "  ")
	if err != nil {
		r.t.Fatal(err)
	}
	r.write(filepath.Join(r.sampleDir, wantFile), string(text)+"\n")
}

// saveJournal stores the telemetry journal of node 1.
func (r *recorder) saveJournal() {
	r.t.Helper()
	response, err := http.Get("http://" + r.address(1, 2) + "/telemetry?after_ns=0")
	if err != nil {
		r.t.Fatal(err)
	}
	defer func() { _ = response.Body.Close() }()
	data, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		r.t.Fatalf("GET /telemetry: %s, %v", response.Status, err)
	}
	r.write(filepath.Join(r.sampleDir, journalFile), string(data))
}

// recordRestoredCluster records a cluster that is restored from a backup. Nodes 1 and 2 accept one write, and node 3
// never starts.
func (r *recorder) recordRestoredCluster(backup string, want Want) {
	r.configure()
	for id := 1; id <= 3; id++ {
		r.run("restore", backup, "--token", "stored", "--config", fmt.Sprintf("node-%d.yaml", id))
	}
	r.start(1, "node-1.yaml")
	r.start(2, "node-2.yaml")
	r.makeLeader(1)
	r.send("SET restored yes")
	want.Keys["restored"], want.Members = "yes", []uint64{1, 2, 3}
	want.StateHash, want.ClusterID = r.status(1).Hash, r.status(1).ClusterID
	r.stop(2, os.Interrupt)
	r.stop(1, os.Interrupt)
	r.archiveExcept("node-4.yaml", "faulty-4.yaml", "tls")
	r.saveWant(want)
}

// recorder runs nodes with a released binary in a temporary directory, and saves their files as a sample.
type recorder struct {
	t         *testing.T
	program   string
	dir       string
	sampleDir string // the sample's directory in testdata
	ports     [5]int // peer port by node ID; the client port is the peer port + 1, and the admin port is the peer port + 2
	nodes     map[int]*exec.Cmd
}

func (r *recorder) write(path, text string) {
	r.t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		r.t.Fatal(err)
	}
}

// run runs the released binary to completion, and returns its output.
func (r *recorder) run(args ...string) string {
	r.t.Helper()
	cmd := exec.Command(r.program, args...)
	cmd.Dir = r.dir
	out, err := cmd.CombinedOutput()
	r.t.Logf("%s: %s", strings.Join(args, " "), out)
	if err != nil {
		r.t.Fatalf("%s: %v", strings.Join(args, " "), err)
	}
	return string(out)
}

// address returns a node's peer address (offset 0), client address (offset 1) or admin address (offset 2).
func (r *recorder) address(id, portOffset int) string {
	return net.JoinHostPort("127.0.0.1", strconv.Itoa(r.ports[id]+portOffset))
}

// configure creates the certificates and configuration files.
func (r *recorder) configure() {
	r.run("certs", "init", "--cluster", "stored", "--dir", "tls", "--ca-days", "36500")
	r.run("certs", "issue", "1", "2", "3", "4", "--dir", "tls", "--days", "36000")
	for id := 1; id <= 4; id++ {
		r.ports[id] = 21100 + 10*id
	}
	for id := 1; id <= 4; id++ {
		r.write(filepath.Join(r.dir, fmt.Sprintf("node-%d.yaml", id)), r.nodeConfig(id))
	}
	// Installing a received snapshot is the first operation that reads kv/staged, so this disk fault makes node 4 exit
	// during the installation.
	faultyConfig := r.nodeConfig(4) +
		"enable_faults: true\ndisk_faults:\n  - {op: read, path: kv/staged, action: error, error: EIO}\n"
	r.write(filepath.Join(r.dir, "faulty-4.yaml"), faultyConfig)
}

func (r *recorder) nodeConfig(id int) string {
	var b strings.Builder
	fmt.Fprintf(&b, "cluster: stored\nnode: %d\ndata_dir: node-%d\ntransport: tls\ntls_dir: tls\n", id, id)
	fmt.Fprintf(&b, "client_listen: %s\nadmin_listen: %s\n", r.address(id, 1), r.address(id, 2))
	b.WriteString("heartbeat: 100ms\nelection_min: 1s\ndisk_reserve: 64MiB\n" +
		"raft:\n  snapshot_log_bytes: -1\n  snapshot_keep_entries: -1\n")
	if id == 2 || id == 4 {
		b.WriteString("log_storage: segments\n")
	}

	b.WriteString("peers:\n")
	from := 1
	to := 3
	if id == 4 {
		from = 4
		to = 4
	}

	for peer := from; peer <= to; peer++ {
		fmt.Fprintf(&b, "  %d:\n    peer: %s\n    client: %s\n    admin: %s\n",
			peer, r.address(peer, 0), r.address(peer, 1), r.address(peer, 2))
	}
	if id == 4 {
		b.WriteString("join: true\n")
	}
	return b.String()
}

func (r *recorder) start(id int, config string) {
	r.t.Helper()
	cmd := exec.Command(r.program, "node", "--config", config)
	cmd.Dir = r.dir
	cmd.Stderr = r.t.Output()
	if err := cmd.Start(); err != nil {
		r.t.Fatal(err)
	}
	r.nodes[id] = cmd
}

// stop sends the signal, if any, and waits for the node to exit. It returns the exit code, or -1 if a signal killed the
// node.
func (r *recorder) stop(id int, signal os.Signal) int {
	r.t.Helper()
	cmd := r.nodes[id]
	delete(r.nodes, id)
	if signal != nil {
		if err := cmd.Process.Signal(signal); err != nil {
			r.t.Fatal(err)
		}
	}
	killTimer := time.AfterFunc(time.Minute, func() { _ = cmd.Process.Kill() })
	defer killTimer.Stop()
	_ = cmd.Wait()
	return cmd.ProcessState.ExitCode()
}

func (r *recorder) killAll() {
	for _, cmd := range r.nodes {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	}
}

func (r *recorder) status(id int) nodeStatus { return statusOf(r.address(id, 2)) }

func (r *recorder) waitUntil(description string, ok func() bool) {
	r.t.Helper()
	for end := time.Now().Add(2 * time.Minute); !ok(); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(end) {
			r.t.Fatalf("timed out waiting until %s", description)
		}
	}
}

func (r *recorder) makeLeader(id int) {
	r.t.Helper()
	r.waitUntil("all nodes are ready", func() bool {
		for node := range r.nodes {
			if !r.status(node).Ready {
				return false
			}
		}
		return true
	})
	if r.status(id).Raft.Role != "leader" {
		r.run("ctl", "transfer", strconv.Itoa(id), "--admin", r.address(id, 2))
	}
	r.waitUntil("the new leader is ready", func() bool { s := r.status(id); return s.Ready && s.Raft.Role == "leader" })
}

// send sends commands to node 1, the leader, and returns the last reply.
func (r *recorder) send(commands ...string) string {
	r.t.Helper()
	reply, err := sendCommands(r.address(1, 1), commands...)
	if err != nil {
		r.t.Fatalf("%q: %q, %v", commands, reply, err)
	}
	return reply
}

// runWorkload runs the sequence of writes, membership changes and faults that the package comment describes.
func (r *recorder) runWorkload() (want Want) {
	for id := 1; id <= 3; id++ {
		r.start(id, fmt.Sprintf("node-%d.yaml", id))
	}
	r.makeLeader(1)
	want.Keys = map[string]string{}
	set := func(key, value string) {
		r.send("SET " + key + " " + value)
		want.Keys[key] = value
	}
	r.saveJournal() // the first request for the journal turns telemetry recording on
	for i := range 20 {
		set(fmt.Sprintf("key-%02d", i), fmt.Sprintf("first-%d", i))
	}

	set("large", strings.Repeat("0123456789abcdef", 512))
	session := strings.TrimPrefix(r.send("SESSION OPEN"), ":")
	want.Session = session
	for seq, command := range []string{"INCR counter", "INCR counter", "SET once-only value", "DEL key-03 key-04"} {
		sessionCommand := fmt.Sprintf("SESSION DO %s %d 1 %s", session, seq+1, command)
		want.Replies = append(want.Replies, Reply{Command: sessionCommand, Reply: r.send(sessionCommand)})
	}

	want.Replies = want.Replies[1:] // the client has acknowledged the first reply, so the session no longer caches it
	want.Keys["counter"], want.Keys["once-only"] = "2", "value"
	delete(want.Keys, "key-03")
	delete(want.Keys, "key-04")
	want.Gone = []string{"key-03", "key-04"}
	r.saveJournal()

	for i := range 4 {
		set(fmt.Sprintf("blob-%d", i), strings.Repeat(fmt.Sprintf("first-%d.", i), 80))
	}
	r.run("ctl", "snapshot", "--admin", r.address(1, 2))

	r.start(4, "node-4.yaml")
	r.waitUntil("node 4 responds to status requests", func() bool { return r.status(4).Raft.Role != "" })
	r.run("ctl", "members", "add", "4", "--peer", r.address(4, 0), "--client", r.address(4, 1),
		"--node-admin", r.address(4, 2), "--admin", r.address(1, 2))
	r.run("ctl", "members", "remove", "3", "--admin", r.address(1, 2))
	r.stop(3, os.Interrupt)
	r.makeLeader(1)
	r.stop(4, os.Interrupt)
	for i := range 10 {
		set(fmt.Sprintf("key-%02d", 10+i), fmt.Sprintf("second-%d", i))
	}

	set("blob-0", "small") // leaves a dead value in the first blob file
	set("blob-1", strings.Repeat("second-1.", 200))
	r.run("ctl", "snapshot", "--admin", r.address(1, 2))
	r.stop(1, os.Interrupt) // after a restart, the leader cannot send compacted entries from memory
	r.start(1, "node-1.yaml")
	r.makeLeader(1)
	set("last", "after-the-snapshot")
	r.start(4, "faulty-4.yaml")
	if code := r.stop(4, nil); code != 74 {
		r.t.Fatalf("node 4 exited with code %d, want 74 (storage error)", code)
	}

	want.Members = []uint64{1, 2, 4}
	want.StateHash, want.ClusterID = r.status(1).Hash, r.status(1).ClusterID
	if firstIndex := r.status(2).Raft.FirstIndex; firstIndex != 0 {
		r.t.Fatalf("node 2 has compacted its log up to index %d, want no compaction", firstIndex)
	}

	r.stop(2, os.Kill)
	r.stop(1, os.Interrupt)
	for _, relativePath := range []string{"node-4/snapshot/received.snap", "node-2/log", "node-1/kv/VERSION"} {
		if _, err := os.Stat(filepath.Join(r.dir, relativePath)); err != nil {
			r.t.Fatal(err)
		}
	}
	return want
}

// archiveExcept deletes the given paths, and writes the remaining files to the sample's archive.
func (r *recorder) archiveExcept(excludedPaths ...string) {
	r.t.Helper()
	path := filepath.Join(r.sampleDir, dataFile)
	for _, relativePath := range excludedPaths {
		if err := os.RemoveAll(filepath.Join(r.dir, relativePath)); err != nil {
			r.t.Fatal(err)
		}
	}
	var archiveData bytes.Buffer
	if err := pack(&archiveData, os.DirFS(r.dir)); err != nil {
		r.t.Fatal(err)
	}
	if err := os.WriteFile(path, archiveData.Bytes(), 0o644); err != nil {
		r.t.Fatal(err)
	}
	r.t.Logf("%s: %d bytes", path, archiveData.Len())
}

// verifyAndBackUp restarts the released binary on the archived data, to check that the data is usable. It also takes
// the backup.
func (r *recorder) verifyAndBackUp(want Want) {
	for _, id := range []int{1, 2, 4} {
		r.start(id, fmt.Sprintf("node-%d.yaml", id))
	}
	for _, id := range []int{1, 2, 4} {
		r.waitUntil(fmt.Sprintf("node %d has the expected state hash", id),
			func() bool { return r.status(id).Hash == want.StateHash })
	}
	r.run("ctl", "backup", filepath.Join(r.sampleDir, backupFile), "--admin", r.address(1, 2))
	for id := range r.nodes {
		r.stop(id, os.Interrupt)
	}
}

// clusterState returns the cluster.json file that "raftmark cluster up" writes for a running local cluster.
func (r *recorder) clusterState() string {
	r.run("cluster", "up", "--detach", "--log-storage", "mem", "--dir", "local")
	defer r.run("cluster", "down", "--dir", "local")
	text, err := os.ReadFile(filepath.Join(r.dir, "local", "cluster.json"))
	if err != nil {
		r.t.Fatal(err)
	}
	return strings.ReplaceAll(string(text), r.dir+"/", "")
}

// pack is the inverse of Unpack.
func pack(to io.Writer, from fs.FS) error {
	outer, err := gzip.NewWriterLevel(to, gzip.BestCompression)
	if err != nil {
		return err
	}
	inner, err := gzip.NewWriterLevel(outer, gzip.BestCompression)
	if err != nil {
		return err
	}
	archive := tar.NewWriter(inner)
	return errors.Join(archive.AddFS(from), archive.Close(), inner.Close(), outer.Close())
}
