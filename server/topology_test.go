package server

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server/resp"
)

// Right after the leader dies, a follower still considers the dead node its leader, but must not report it as the
// leader in CLUSTER SLOTS. Soon afterwards, the dead node is no longer listed as a read replica either.
func TestTopologyRepliesOmitDeadLeader(t *testing.T) {
	nodes := startCluster(t, 3, fastElections)
	leader, _ := leaderOf(nodes)
	var survivors []*conn
	for _, n := range nodes {
		if n != leader {
			survivors = append(survivors, dial(t, n.ClientAddr()))
		}
	}

	deadID := redisID(leader.Config().Node)
	if err := leader.Abort(); err != nil {
		t.Fatal(err)
	}

	for _, c := range survivors {
		poll.Until(t, "CLUSTER SLOTS names a new leader and omits the dead node", func() bool {
			ranges, ok := queryInline(t, c, "CLUSTER SLOTS").([]any)
			if !ok {
				return false // CLUSTERDOWN: the election can be slow on a busy host
			}
			if leaderEntry := fmt.Sprint(ranges[0].([]any)[2]); strings.Contains(leaderEntry, deadID) {
				t.Fatalf("CLUSTER SLOTS names the dead leader: %v", ranges)
			}
			return !strings.Contains(fmt.Sprint(ranges), deadID)
		})
		poll.Until(t, "CLUSTER SHARDS and CLUSTER NODES report one leader and one failed node", func() bool {
			shards := fmt.Sprint(queryInline(t, c, "CLUSTER SHARDS"))
			text := fmt.Sprint(queryInline(t, c, "CLUSTER NODES"))
			return strings.Count(shards, "role master") == 1 && strings.Count(shards, "health failed") == 1 &&
				strings.Count(text, "master") == 1 && strings.Count(text, "slave,fail") == 1
		})
	}
}

// CLUSTER SLOTS names a leader only after a read has confirmed its leadership. Here the read first fails because too
// many reads are pending, and then because it times out.
func TestTopologyNeedsLeaderConfirmation(t *testing.T) {
	nodes := startCluster(t, 3, func(c *Config) { c.Client.RequestTimeout = 100 * time.Millisecond })
	leader, follower := leaderOf(nodes)
	busyRequest := &topology{commands: newCommands(leader), form: slotsOf}
	busyRequest.read.Err = raft.ErrBusy
	if got := string(busyRequest.AppendReply(nil, resp.RESP2)); got != "-"+noLeader+"\r\n" {
		t.Errorf("too many pending reads: got %q, want %s", got, noLeader)
	}
	for _, n := range nodes {
		if n != follower {
			if err := n.Abort(); err != nil {
				t.Fatal(err)
			}
		}
	}
	if got := queryInline(t, dial(t, follower.ClientAddr()), "CLUSTER SLOTS"); got != "-"+noLeader {
		t.Errorf("got %v, want %s", got, noLeader)
	}
}

// All replies format IPv6 hosts as Redis does, without brackets.
func TestIPv6HostsHaveNoBrackets(t *testing.T) {
	nodes := startCluster(t, 3, nil)
	_, follower := leaderOf(nodes)
	peers := map[raft.NodeID]Peer{}
	for id := range nodes {
		peers[id] = Peer{Client: fmt.Sprintf("[::1]:%d", 7000+id)}
	}

	status := follower.Replica().Status()
	c := dial(t, follower.ClientAddr())
	// query replaces the node's peer addresses with IPv6 addresses, and sends a command. It retries, because the node may
	// overwrite the addresses concurrently.
	query := func(command, want string) (got string) {
		for range 10 {
			membersCopy := *follower.members.Load()
			membersCopy.peers = peers
			follower.members.Store(&membersCopy)
			got = fmt.Sprint(queryInline(t, c, command))
			if strings.Contains(got, want) {
				break
			}
		}
		return got
	}
	if want := fmt.Sprintf("-MOVED 12182 ::1:%d", 7000+status.Leader); query("GET foo", want) != want {
		t.Errorf("got %v, want %s", query("GET foo", want), want)
	}

	for command, want := range map[string]string{
		"CLUSTER NODES":  fmt.Sprintf(" ::1:%d@0 master ", 7000+status.Leader),
		"CLUSTER SLOTS":  "[::1 70",
		"CLUSTER SHARDS": "endpoint ::1 ",
		"ROLE":           "[slave ::1 70",
	} {
		if got := query(command, want); !strings.Contains(got, want) || strings.Contains(got, "[::1]") {
			t.Errorf("%s: got %s, want %q in it", command, got, want)
		}
	}
}
