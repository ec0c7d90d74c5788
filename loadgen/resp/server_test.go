package resp

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/tidwall/redcon"

	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/resp/resptest"
)

// A Server reports the role and the software version of a node, and detects when a new process has replaced the node.
func TestServerReportsRoleProgramAndLiveness(t *testing.T) {
	server, err := resptest.Start()
	if err != nil {
		t.Fatal(err)
	}

	currentReply := atomic.Pointer[string]{}
	server.Answer(func(resptest.Request) []byte { return []byte(*currentReply.Load()) })
	client := NewServer(server.Addr(), Options{})
	defer client.Close()

	if client.Alive(t.Context()) {
		t.Error("Alive() = true before the first connection")
	}
	for _, c := range []struct {
		reply string
		want  Role
	}{
		{"*3\r\n$6\r\nmaster\r\n:7\r\n*0\r\n", Role{Leads: true}},
		{"*5\r\n$5\r\nslave\r\n$1\r\nx\r\n:1\r\n$9\r\nconnected\r\n:7\r\n", Role{Follows: true}},
		{"*5\r\n$5\r\nslave\r\n$1\r\nx\r\n:1\r\n$4\r\nsync\r\n:7\r\n", Role{}},
	} {
		currentReply.Store(&c.reply)
		if role, err := client.Role(t.Context()); err != nil || role != c.want {
			t.Errorf("ROLE reply %q: got role %+v and error %v, want the role that the reply describes", c.reply, role, err)
		}
	}

	for reply, want := range map[string]string{
		"redis_version:7.2.4\r\nos:Linux":                                   "redis 7.2.4",
		"redis_version:7.2.4\r\nserver_name:raftmark":                       "raftmark",
		"redis_version:7.2.4\r\nserver_name:valkey\r\nvalkey_version:8.0.1": "valkey 8.0.1",
	} {
		bulkReply := string(redcon.AppendBulkString(nil, reply))
		currentReply.Store(&bulkReply)
		if got := client.Program(t.Context()); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}

	if !client.Alive(t.Context()) {
		t.Error("Alive() = false although the server replies")
	}
	addr := server.Addr()
	if err := server.Close(); err != nil {
		t.Fatal(err)
	}

	replacement, err := resptest.StartAt(addr)
	if err != nil {
		t.Fatal(err)
	}
	defer replacement.Close()

	if client.Alive(t.Context()) {
		t.Error("Alive() = true for a new server at the address of the stopped one")
	}
}

// A primary that is killed and restarts as a replica serves stale reads. The target must not send reads to that
// replica, even while the new primary is unavailable.
func TestDemotedPrimaryIsNotUsedForReads(t *testing.T) {
	serverA := startServer(t)
	serverB := startServer(t)
	serverB.Answer(replyAsReplica)
	target := startTarget(t, Options{Addrs: []string{serverA.Addr(), serverB.Addr()}, Writes: true})
	waitReady(t, target)
	if err := serverA.Close(); err != nil {
		t.Fatal(err)
	}

	serverB.Answer(nil)
	for submitAndWait(target, loadgen.Set, "k", "new",
		time.Minute).Outcome != loadgen.OK { // a write may fail on the connection to the old primary
		if t.Context().Err() != nil {
			t.Fatal("no write succeeded")
		}
	}

	restartedPrimary, err := resptest.StartAt(serverA.Addr())
	if err != nil {
		t.Fatal(err)
	}
	defer restartedPrimary.Close()

	restartedPrimary.Put("k", []byte("old"))
	probes := make(chan struct{}, 1<<10)
	restartedPrimary.Answer(func(r resptest.Request) []byte {
		select {
		case probes <- struct{}{}:
		default:
		}
		return replyAsReplica(r)
	})

	serverB.Answer(func(resptest.Request) []byte { return redcon.AppendError(nil, "CLUSTERDOWN for a moment") })
	go func() { // the new primary recovers after the old one has been probed
		<-probes
		<-probes
		serverB.Answer(nil)
	}()

	op := submitAndWait(target, loadgen.Get, "k", "", time.Minute)
	checkOutcome(t, op, loadgen.OK)
	if string(op.Value) != "new" || target.Leader() != serverB.Addr() {
		t.Errorf("got value %q from %s, want value \"new\" from %s", op.Value, target.Leader(), serverB.Addr())
	}
}

// A primary that restarts accepts writes until it learns of its successor. The target probes it until it has.
func TestRestartedPrimaryIsProbedWhileItsSuccessorServes(t *testing.T) {
	first := startServer(t)
	successor := startServer(t)
	successor.Answer(replyAsReplica)
	target := startTarget(t, Options{Addrs: []string{first.Addr(), successor.Addr()}, Writes: true})
	waitReady(t, target)
	if err := first.Close(); err != nil {
		t.Fatal(err)
	}
	successor.Answer(nil)
	poll.Until(t, "the failover", func() bool { return target.Leader() == successor.Addr() })

	restarted, err := resptest.StartAt(first.Addr())
	if err != nil {
		t.Fatal(err)
	}
	defer restarted.Close()

	var refusals atomic.Int64
	restarted.Answer(func(resptest.Request) []byte {
		refusals.Add(1)
		return []byte("-LOADING\r\n")
	})
	poll.Until(t, "two probes while it loads its data", func() bool { return refusals.Load() >= 2 })

	restarted.Answer(nil)
	before := restarted.Served()
	poll.Until(t, "two further probes", func() bool { return restarted.Served() >= before+2 })
	if got := target.Leader(); got != successor.Addr() {
		t.Errorf("got leader %s, want %s", got, successor.Addr())
	}
}

// A replica that was not probed before the primary was found must not receive reads after the primary fails.
func TestReplicaThatConnectsLateIsNotUsedForReads(t *testing.T) {
	primary := startServer(t)
	replica := startServer(t)
	target := startTarget(t, Options{Addrs: []string{primary.Addr()}, Writes: true})
	waitReady(t, target)
	firstProbe := make(chan string, 1)
	replica.Answer(func(r resptest.Request) []byte {
		select {
		case firstProbe <- string(r.Name):
		default:
		}
		return replyAsReplica(r)
	})

	target.Know(replica.Addr())
	if err := primary.Close(); err != nil {
		t.Fatal(err)
	}
	if name := <-firstProbe; name != "DEL" {
		t.Errorf("the replica was probed with %s, want a write", name)
	}
}
