package resp

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/tidwall/redcon"

	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/internal/slot"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/resp/resptest"
)

const readOnlyError = "READONLY You can't write against a read only replica."

// replyAsReplica serves reads and rejects writes.
func replyAsReplica(r resptest.Request) []byte {
	if string(r.Name) == "GET" {
		return nil
	}
	return redcon.AppendError(nil, readOnlyError)
}

// replySlowly sends the default reply after a delay, so that other servers reply first.
func replySlowly(resptest.Request) []byte {
	time.Sleep(30 * time.Millisecond)
	return nil
}

// The target treats the server that accepts writes (the Redis primary) as the leader, even if a replica replies to a
// read probe first. After a failover, the target finds the new leader without a redirect.
func TestWritesFindThePrimary(t *testing.T) {
	serverA := startServer(t)
	serverB := startServer(t)
	serverA.Answer(replyAsReplica)
	serverB.Answer(replySlowly)
	target := startTarget(t, Options{Addrs: []string{serverA.Addr(), serverB.Addr()}, Writes: true})
	waitReady(t, target)
	op := submitAndWait(target, loadgen.Set, "k", "v", 5*time.Second)
	checkOutcome(t, op, loadgen.OK)
	if op.Attempts != 1 || target.Leader() != serverB.Addr() {
		t.Errorf("got %d attempts and leader %s, want 1 attempt and leader %s", op.Attempts, target.Leader(), serverB.Addr())
	}

	serverB.Answer(replyAsReplica)
	serverA.Answer(nil)
	checkOutcome(t, submitAndWait(target, loadgen.Set, "k", "w", 5*time.Second), loadgen.OK)
	if _, ok := serverA.Value("k"); !ok || target.Leader() != serverA.Addr() {
		t.Errorf("after the failover: got leader %s, want %s", target.Leader(), serverA.Addr())
	}

	// A replica can serve a read-only load.
	target = startTarget(t, Options{Addrs: []string{serverB.Addr()}})
	waitReady(t, target)
	checkOutcome(t, submitAndWait(target, loadgen.Get, "k", "", 5*time.Second), loadgen.OK)
}

// If a server is reachable but does not serve requests, WaitReady returns an error that quotes the server's reply. A
// missing password is reported immediately.
func TestWaitReadyQuotesServerReply(t *testing.T) {
	for _, c := range []struct {
		reply       string
		wantRefused bool
		wantText    string
	}{
		{"-LOADING Redis is loading the dataset in memory\r\n", true, "LOADING Redis is loading"},
		{"-" + readOnlyError + "\r\n", true, readOnlyError},
		{"-NOAUTH Authentication required.\r\n", true, "NOAUTH Authentication required."},
		{"HTTP/1.1 400 Bad Request\r\n\r\n", false, `not of the Redis protocol: "HTTP/1.1 400`},
		{"\x15\x03\x01\x00\x02\x02\x46", false, "wants TLS"},
		{"", false, "another port, or one that wants TLS"},
	} {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = listener.Close() })

		go func() {
			for {
				sock, err := listener.Accept()
				if err != nil {
					return
				}
				go func() { // sends the same reply to every request, or closes the connection
					defer sock.Close()
					for request := make([]byte, 1<<10); ; {
						if _, err := sock.Read(request); err != nil || c.reply == "" {
							return
						}
						if _, err := sock.Write([]byte(c.reply)); err != nil {
							return
						}
					}
				}()
			}
		}()

		target := startTarget(t, Options{Addrs: []string{listener.Addr().String()}, Writes: true})
		expired, cancel := context.WithCancel(t.Context())
		cancel()
		poll.Until(t, "an error that contains "+c.wantText, func() bool { // a busy host can cause timeouts before it
			err = target.WaitReady(expired)
			return err == nil || strings.Contains(err.Error(), c.wantText)
		})
		if err == nil || !strings.Contains(err.Error(), c.wantText) || errors.Is(err, loadgen.ErrRefused) != c.wantRefused ||
			!strings.Contains(err.Error(), listener.Addr().String()) {
			t.Errorf("reply %q: got error %v, want an error that contains %q and the server's address", c.reply, err, c.wantText)
		}
	}
}

// The target sends AUTH before any other command, and reports a wrong password.
func TestPassword(t *testing.T) {
	server := startServer(t)
	var logins atomic.Int32
	server.Answer(func(r resptest.Request) []byte {
		switch {
		case string(r.Name) == "AUTH" && string(bytes.Join(r.Args, []byte(" "))) == "bench s3cret":
			logins.Add(1)
			return redcon.AppendOK(nil)
		case string(r.Name) == "AUTH":
			return redcon.AppendError(nil, "WRONGPASS invalid username-password pair or user is disabled.")
		case logins.Load() == 0:
			return redcon.AppendError(nil, "NOAUTH Authentication required.")
		}
		return nil
	})

	wrongPasswordTarget := startTarget(t, Options{Addrs: []string{server.Addr()}, Password: "guess"})
	if err := wrongPasswordTarget.WaitReady(t.Context()); err == nil || !strings.Contains(err.Error(), "WRONGPASS") {
		t.Errorf("wrong password: got %v, want a WRONGPASS error", err)
	}

	target := startTarget(t, Options{Addrs: []string{server.Addr()}, Conns: 1, User: "bench", Password: "s3cret"})
	waitReady(t, target)
	checkOutcome(t, submitAndWait(target, loadgen.Set, "k", "v", 5*time.Second), loadgen.OK)
}

// If servers shard the keys without publishing a slot map, each operation succeeds after a few redirects.
func TestRedirectRetriesAreBounded(t *testing.T) {
	serverA := startServer(t)
	serverB := startServer(t)
	serveKeysWithParity := func(server, otherServer *resptest.Server, parity byte) resptest.Answer {
		return func(r resptest.Request) []byte {
			if key := r.Args[0]; key[len(key)-1]%2 != parity {
				return redcon.AppendError(nil, "MOVED 1 "+otherServer.Addr())
			}
			return nil
		}
	}

	serverA.Answer(serveKeysWithParity(serverA, serverB, 0))
	serverB.Answer(serveKeysWithParity(serverB, serverA, 1))
	opts := loadgen.Options{Rate: 500, Duration: 400 * time.Millisecond}
	stats, _ := runLoad(t, opts, []string{serverA.Addr(), serverB.Addr()}, nil)
	if stats.OK != 200 || stats.Attempts > 1000 {
		t.Errorf("%d of 200 operations succeeded in %d attempts, want all in at most 1000 attempts", stats.OK, stats.Attempts)
	}

	// A server that redirects forever must not cause a flood of retries.
	serverA.Answer(func(r resptest.Request) []byte {
		if string(r.Args[0]) == "k" {
			return redcon.AppendError(nil, "MOVED 1 "+serverA.Addr())
		}
		return nil
	})

	target := startTarget(t, Options{Addrs: []string{serverA.Addr()}})
	if op := submitAndWait(target, loadgen.Set, "k", "v", time.Second); op.Outcome != loadgen.Failed || op.Attempts > 20 {
		t.Errorf("got outcome %v after %d attempts, want a failure after at most 20", op.Outcome, op.Attempts)
	}
}

// In a Redis Cluster, the first attempt of each operation goes to the primary that owns the key's hash slot.
func TestClusterRoutesBySlot(t *testing.T) {
	var servers []*resptest.Server
	for range 3 {
		servers = append(servers, startServer(t))
	}

	slotOwner := func(slot int) int { return min(slot/5000, 2) }
	slotsReply := redcon.AppendArray(nil, len(servers))
	for i, server := range servers {
		lastSlot := (i+1)*5000 - 1
		if i == 2 {
			lastSlot = slot.Count - 1
		}
		_, port, _ := net.SplitHostPort(server.Addr())
		slotsReply = redcon.AppendInt(redcon.AppendInt(redcon.AppendArray(slotsReply, 3), int64(i*5000)), int64(lastSlot))
		slotsReply = redcon.AppendBulkString(redcon.AppendArray(slotsReply, 3),
			"") // an empty host means the address that was queried
		slotsReply = redcon.AppendBulkString(append(slotsReply, ":"+port+"\r\n"...), "id")
	}

	for i, server := range servers {
		server.Answer(func(r resptest.Request) []byte {
			if string(r.Name) == "CLUSTER" {
				return slotsReply
			}
			if keySlot := slot.Of(r.Args[0]); slotOwner(keySlot) != i {
				return redcon.AppendError(nil, fmt.Sprintf("MOVED %d %s", keySlot, servers[slotOwner(keySlot)].Addr()))
			}
			return nil
		})
	}

	cluster, err := NewCluster(Options{Addrs: []string{servers[1].Addr()}, Writes: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cluster.Close() })

	if err := cluster.WaitReady(t.Context()); err != nil {
		t.Fatal(err)
	}
	h := loadgen.NewHistograms()
	g, err := loadgen.New(loadgen.Options{Rate: 1000, Duration: 300 * time.Millisecond}, cluster, h)
	if err != nil {
		t.Fatal(err)
	}
	if err := g.Run(t.Context()); err != nil {
		t.Fatal(err)
	}
	if s := h.Stats(); s.OK != 300 || s.Attempts != 300 || cluster.Masters() != 3 {
		t.Errorf("got %d successful operations, %d attempts and %d primaries, want 300, 300 and 3", s.OK, s.Attempts,
			cluster.Masters())
	}
	if got := strings.Count(cluster.Leader(), ","); got != 2 {
		t.Errorf("Leader() = %q, want three addresses", cluster.Leader())
	}
}

// A standalone server that does not reply to CLUSTER SLOTS is treated as the owner of all keys.
func TestClusterFallsBackToStandaloneServer(t *testing.T) {
	server := startServer(t)
	server.Answer(func(r resptest.Request) []byte {
		if string(r.Name) == "CLUSTER" {
			return []byte{} // no reply
		}
		return nil
	})
	cluster, err := NewCluster(Options{Addrs: []string{server.Addr()}, Writes: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cluster.Close() })
	if err := cluster.WaitReady(t.Context()); err != nil || cluster.Leader() != server.Addr() {
		t.Errorf("got leader %q and error %v, want the standalone server", cluster.Leader(), err)
	}
}

func TestWaitReadyToleratesSlowLogins(t *testing.T) {
	server := startServer(t)
	loadingServer := startServer(t)
	loadingServer.Answer(func(resptest.Request) []byte { return []byte("-LOADING\r\n") })
	server.Answer(replySlowly)
	const shortTimeout = 10 * time.Millisecond
	target := startTarget(t, Options{
		Addrs:       []string{loadingServer.Addr()},
		Password:    "password",
		DialTimeout: shortTimeout,
	})

	target.replyTimeout.Store(int64(shortTimeout))
	target.Know(server.Addr()) // added late, so that the first request to it uses the short timeout
	waitReady(t, target)
	timeoutWhenReady := target.loginTimeout()
	target.timedOut(time.Hour)
	if timeoutWhenReady <= shortTimeout || target.loginTimeout() >= time.Hour {
		t.Errorf("got login timeout %v after WaitReady and %v after reporting a 1 h timeout, "+
			"want the first above 10 ms and the second below 1 h", timeoutWhenReady, target.loginTimeout())
	}
}
