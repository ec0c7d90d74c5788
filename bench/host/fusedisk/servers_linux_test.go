package fusedisk_test

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/loopback"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/poll"
)

// writesBeforeCut is the number of writes that are acknowledged before the power is cut. More are then in flight.
const writesBeforeCut = 200

// startServer runs a program until kill is called or the test ends.
func (disk *testDisk) startServer(name string, args ...string) (kill func()) {
	disk.t.Helper()
	path, err := exec.LookPath(name)
	if err != nil {
		disk.t.Skip(err)
	}
	log, err := os.Create(filepath.Join(disk.t.TempDir(), "log"))
	disk.must(err)
	cmd := exec.Command(path, args...)
	cmd.Stdout, cmd.Stderr = log, log
	disk.must(cmd.Start())
	killed := false
	kill = func() {
		if !killed {
			killed = true
			_, _, _ = cmd.Process.Kill(), cmd.Wait(), log.Close()
		}
	}
	disk.t.Cleanup(kill)
	return kill
}

// client writes to a server. add returns nil if the write is acknowledged, and count returns the number of stored
// writes.
type client struct {
	add   func(n int) error
	count func() (int, error)
}

// cutWhileWriting cuts the power while a client writes, and then restarts the server.
func (disk *testDisk) cutWhileWriting(start func() (kill func(), c client)) (acknowledged, stored int) {
	disk.t.Helper()
	kill, c := start()
	enough, done := make(chan struct{}), make(chan int, 1)
	go func() {
		for n := 0; ; n++ {
			if n == writesBeforeCut {
				close(enough)
			}
			if c.add(n) != nil {
				done <- n
				return
			}
		}
	}()
	select {
	case <-enough:
	case n := <-done:
		disk.t.Fatalf("a write fails before the power loss, after %d", n)
	}
	disk.must(disk.Cut())
	kill() // a server may keep running without its disk
	acknowledged = <-done
	disk.simulatePowerLoss()
	kill, c = start()
	defer kill()
	stored, err := c.count()
	disk.must(err)
	return acknowledged, stored
}

// startRedis starts a server, and returns when it has read its log.
func (disk *testDisk) startRedis(appendfsync string) (kill func(), c client) {
	socket := filepath.Join(filepath.Dir(disk.options.Mount), "redis")
	kill = disk.startServer("redis-server", "--port", "0", "--unixsocket", socket, "--dir", disk.options.Mount, "--save",
		"",
		"--appendonly", "yes", "--appendfsync", appendfsync)
	var conn net.Conn
	var replies *bufio.Reader
	do := func(format string, args ...any) (n int, err error) {
		if _, err = fmt.Fprintf(conn, format+"\r\n", args...); err != nil {
			return 0, err
		}
		line, err := replies.ReadString('\n')
		if err == nil {
			_, err = fmt.Sscanf(line, ":%d", &n)
		}
		return n, err
	}
	c = client{
		add:   func(n int) error { _, err := do("RPUSH log %d", n); return err },
		count: func() (int, error) { return do("LLEN log") },
	}
	poll.Until(disk.t, "Redis answers", func() bool {
		var err error
		if conn, err = net.Dial("unix", socket); err == nil {
			replies = bufio.NewReader(conn)
			_, err = c.count()
		}
		return err == nil
	})
	return kill, c
}

func TestRedisKeepsWhatItSynced(t *testing.T) {
	disk := mountTestDisk(t)
	acknowledged, stored := disk.cutWhileWriting(func() (func(), client) { return disk.startRedis("always") })
	t.Logf("acknowledged %d, stored %d", acknowledged, stored)
	if stored < acknowledged || stored > acknowledged+1 { // one write was in flight
		t.Errorf("got %d writes, want the %d that were acknowledged", stored, acknowledged)
	}
}

func TestRedisLosesWhatItDidNotSync(t *testing.T) {
	disk := mountTestDisk(t)
	acknowledged, stored := disk.cutWhileWriting(func() (func(), client) { return disk.startRedis("no") })
	t.Logf("acknowledged %d, stored %d", acknowledged, stored)
	if stored >= acknowledged {
		t.Errorf("got %d writes of %d, want some of them lost", stored, acknowledged)
	}
}

// startEtcd starts a cluster of one node, and returns when it answers. The client uses etcd's JSON gateway.
func (disk *testDisk) startEtcd() (kill func(), c client) {
	ports := new(loopback.Ports)
	disk.t.Cleanup(func() { _ = ports.Close() })
	addresses, err := ports.Addresses(2)
	disk.must(err)
	clients := "http://" + addresses[0]
	peers := "http://" + addresses[1]
	kill = disk.startServer("etcd", "--data-dir", disk.path("etcd"),
		"--listen-client-urls", clients, "--advertise-client-urls", clients,
		"--listen-peer-urls", peers, "--initial-advertise-peer-urls", peers, "--initial-cluster", "default="+peers)

	gateway := &http.Client{Timeout: 30 * time.Second}
	call := func(path string, request map[string]any) (count int, err error) {
		body, err := json.Marshal(request) // encodes byte slices as base64, as the gateway requires
		if err != nil {
			return 0, err
		}
		response, err := gateway.Post(clients+path, "application/json", bytes.NewReader(body))
		if err != nil {
			return 0, err
		}
		defer response.Body.Close()
		if response.StatusCode != http.StatusOK {
			return 0, fmt.Errorf("POST %s: %s", path, response.Status)
		}

		var reply struct {
			Count int `json:"count,string"`
		}
		err = json.NewDecoder(response.Body).Decode(&reply)
		return reply.Count, err
	}

	c = client{
		add: func(n int) error {
			_, err := call("/v3/kv/put", map[string]any{"key": fmt.Appendf(nil, "key%09d", n), "value": []byte("value")})
			return err
		},
		count: func() (int, error) {
			return call("/v3/kv/range", map[string]any{"key": []byte("k"), "range_end": []byte("l"), "count_only": true})
		},
	}
	poll.Until(disk.t, "etcd answers", func() bool {
		_, err := c.count()
		return err == nil
	})
	return kill, c
}

func TestEtcdKeepsWhatItAcknowledged(t *testing.T) {
	need.FullSuite(t)
	disk := mountTestDisk(t)
	acknowledged, stored := disk.cutWhileWriting(disk.startEtcd)
	t.Logf("acknowledged %d, stored %d", acknowledged, stored)
	if stored < acknowledged || stored > acknowledged+1 {
		t.Errorf("got %d writes, want the %d that were acknowledged", stored, acknowledged)
	}
}
