package server

import (
	"fmt"
	"net"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/raftmark/raftmark/internal/hostid"
	"github.com/raftmark/raftmark/internal/slot"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server/resp"
)

// redisRole returns the Redis name of the node's role.
func redisRole(s raft.Status) string {
	if s.Role == raft.Leader {
		return "master"
	}
	return "replica"
}

// redisID returns the name of a node in the form of the Redis cluster protocol: 40 hexadecimal digits.
func redisID(id raft.NodeID) string { return fmt.Sprintf("%040x", uint64(id)) }

// member is one node as Redis clients see it.
type member struct {
	id   raft.NodeID
	host string
	port int
	gone bool // all connections to the node are broken
}

// members returns the voters and learners that have a client port, with the leader first.
func (s *commands) members(leader raft.NodeID) []member {
	var list []member
	peers := s.node.members.Load().peers
	for _, id := range sortedIDs(peers) {
		host, port, err := net.SplitHostPort(peers[id].Client)
		if err != nil {
			continue
		}
		n, err := strconv.Atoi(port)
		if err != nil {
			continue
		}
		m := member{id: id, host: host, port: n, gone: id != leader && s.node.connected.gone(id)}
		if id == leader {
			list = slices.Insert(list, 0, m)
		} else {
			list = append(list, m)
		}
	}

	return list
}

// leadership returns the replica's status. A removed node does not know the leader, so it reports another member as the
// leader, to which clients are then redirected.
func (s *commands) leadership() raft.Status {
	status := s.node.replica.Status()
	if status.Leader == raft.None {
		status.Leader = s.node.redirectTarget(s.redirects.Load())
	}
	return status
}

func (s *commands) clusterKeySlot(c *resp.Conn, args [][]byte) {
	replyValue(c, slot.Of(args[2]))
}

func (s *commands) clusterMyID(c *resp.Conn, _ [][]byte) {
	replyValue(c, redisID(s.node.config.Node))
}

// topology is a pending CLUSTER SLOTS, SHARDS or NODES query. The reply waits until a quorum has confirmed the leader.
// Clients often send these queries right after the leader crashed. The followers have not noticed the crash yet, and
// would otherwise direct the client back to the dead leader.
type topology struct {
	call     resp.Call
	read     replica.Read
	commands *commands
	form     topologyForm
}

// topologyForm builds the reply to a topology query.
type topologyForm func(members []member, s raft.Status) any

func (s *commands) serveTopology(c *resp.Conn, form topologyForm) {
	if status := s.leadership(); !memberOf(&status) && status.Leader != raft.None {
		replyValue(c, form(s.members(status.Leader), status)) // a removed node cannot confirm the leader
		return
	}
	o := &topology{commands: s, form: form}
	o.read.ConfirmOnly = true // do not wait for this node to apply the log
	o.read.Done = func(*replica.Read) { o.call.Complete(0) }
	if c.Begin(&o.call, o, 0) {
		s.node.replica.Read(&o.read)
	}
}

func memberOf(s *raft.Status) bool {
	_, member := s.Configuration.Member(s.ID)
	return member
}

// AppendReply implements resp.Replier.
func (o *topology) AppendReply(dst []byte, p resp.Protocol) []byte {
	status := o.commands.node.replica.Status()
	if o.read.Err != nil {
		status.Leader = raft.None
	}
	return appendValue(dst, o.form(o.commands.members(status.Leader), status), p)
}

// Expired implements resp.Expirer.
func (o *topology) Expired() string { return noLeader }

func (s *commands) clusterSlots(c *resp.Conn, _ [][]byte)  { s.serveTopology(c, slotsOf) }
func (s *commands) clusterShards(c *resp.Conn, _ [][]byte) { s.serveTopology(c, shardsOf) }
func (s *commands) clusterNodes(c *resp.Conn, _ [][]byte)  { s.serveTopology(c, nodesOf) }

// noLeader is the error reply to a topology query while there is no leader.
const noLeader = "CLUSTERDOWN no leader"

// slotsOf returns the single slot range, with the leader and its replicas. Like Redis, it omits unreachable replicas,
// because clients would keep trying to read from them.
func slotsOf(members []member, s raft.Status) any {
	if s.Leader == raft.None {
		return failure(noLeader)
	}
	all := array{0, slot.Count - 1}
	for _, m := range members {
		if networks := (dict{}); !m.gone {
			all = append(all, array{m.host, m.port, redisID(m.id), networks})
		}
	}
	return array{all}
}

func shardsOf(members []member, s raft.Status) any {
	if s.Leader == raft.None {
		return failure(noLeader)
	}

	var nodes array
	for _, m := range members {
		role := "replica"
		health := "online"
		if m.id == s.Leader {
			role = "master"
		}
		if m.gone {
			health = "failed"
		}
		nodes = append(nodes, dict{
			"id", redisID(m.id), "port", m.port, "ip", m.host, "endpoint", m.host, "role", role,
			"replication-offset", int(s.CommitIndex), "health", health,
		})
	}

	return array{dict{"slots", array{0, slot.Count - 1}, "nodes", nodes}}
}

func (s *commands) clusterInfo(c *resp.Conn, _ [][]byte) {
	status := s.leadership()
	state := "ok"
	size := 1
	if status.Leader == raft.None {
		state = "fail"
		size = 0
	}

	var b strings.Builder
	for _, line := range []struct {
		name  string
		value any
	}{
		{"cluster_enabled", 1}, {"cluster_state", state}, {"cluster_slots_assigned", slot.Count},
		{"cluster_slots_ok", slot.Count * size}, {"cluster_known_nodes", len(s.node.members.Load().peers)},
		{"cluster_size", size}, {"cluster_current_epoch", status.Term}, {"cluster_my_epoch", status.Term},
	} {
		fmt.Fprintf(&b, "%s:%v\r\n", line.name, line.value)
	}

	replyValue(c, b.String())
}

func nodesOf(members []member, s raft.Status) any {
	var b strings.Builder
	for _, m := range members {
		flags := "slave"
		primary := redisID(s.Leader)
		link := "connected"
		slots := ""
		switch {
		case m.id == s.Leader:
			flags, primary, slots = "master", "-", fmt.Sprintf(" 0-%d", slot.Count-1)
		case s.Leader == raft.None:
			primary = "-"
		}

		if m.gone {
			flags += ",fail"
			link = "disconnected"
		}
		if m.id == s.ID {
			flags = "myself," + flags
		}
		fmt.Fprintf(&b, "%s %s:%d@0 %s %s 0 0 %d %s%s\n", redisID(m.id), m.host, m.port, flags, primary, s.Term, link, slots)
	}

	return b.String()
}

// role serves ROLE. The leader reports its followers' addresses, and a follower reports the leader's.
func (s *commands) role(c *resp.Conn, _ [][]byte) {
	status := s.node.replica.Status()
	members := s.members(status.Leader)
	if status.Role != raft.Leader {
		leader := member{}
		state := "connect"
		if len(members) > 0 && members[0].id == status.Leader {
			leader = members[0]
			state = "connected"
		}
		replyValue(c, array{"slave", leader.host, leader.port, state, int(status.LastApplied)})
		return
	}

	match := map[raft.NodeID]raft.Index{}
	for _, p := range status.Peers {
		match[p.ID] = p.Match
	}

	var followers array
	for _, m := range members {
		if m.id != status.ID {
			followers = append(followers, array{m.host, strconv.Itoa(m.port), strconv.FormatUint(uint64(match[m.id]), 10)})
		}
	}
	replyValue(c, array{"master", int(status.LastApplied), followers})
}

// info serves INFO [section ...], with the sections server, raft, clients, replication, cluster and disk.
func (s *commands) info(c *resp.Conn, args [][]byte) {
	status := s.node.Status()
	wanted := map[string]bool{}
	for _, section := range args[1:] {
		wanted[strings.ToLower(string(section))] = true
	}

	all := len(wanted) == 0 || wanted["all"] || wanted["everything"] || wanted["default"]
	var b strings.Builder
	section := func(name string, pairs ...any) {
		if !all && !wanted[strings.ToLower(name)] {
			return
		}
		fmt.Fprintf(&b, "# %s\r\n", name)
		for i := 0; i < len(pairs); i += 2 {
			fmt.Fprintf(&b, "%v:%v\r\n", pairs[i], pairs[i+1])
		}
		b.WriteString("\r\n")
	}

	section("Server", "redis_version", redisVersion, "redis_mode", "cluster", "server_name", "raftmark",
		"process_id", status.PID, "go_version", runtime.Version(), "os", runtime.GOOS, "arch", runtime.GOARCH,
		"uptime_in_seconds", int64(time.Duration(status.UptimeNs).Seconds()), "data_dir", status.DataDir,
		"transport", status.Config.Transport, "log_storage", status.Config.LogStorage, "machine", status.Config.Machine)
	section("Raft", "cluster", status.Cluster, "node", status.Node, "role", status.Raft.Role, "term", status.Raft.Term,
		"leader", status.Raft.Leader, "commit_index", status.Raft.CommitIndex, "last_applied", status.Raft.LastApplied,
		"last_index", status.Raft.LastIndex, "durable_index", status.Raft.DurableIndex, "ready", status.Ready,
		"members", status.Raft.Members.Configuration, "reads", status.Reads, "lease_ms", status.Config.Lease.Milliseconds())
	section("Clients", "connected_clients", status.Clients.Connected, "accepted", status.Clients.Accepted,
		"refused", status.Clients.Refused, "commands", status.Clients.Commands, "redirects", status.Clients.Redirects)
	section("Replication", "role", map[bool]string{true: "master", false: "slave"}[status.IsLeader()],
		"master_repl_offset", status.Raft.CommitIndex)
	section("Cluster", "cluster_enabled", 1)
	section("Disk", "disk_total_bytes", status.Disk.TotalBytes, "disk_free_bytes", status.Disk.FreeBytes,
		"disk_reserve_bytes", status.Disk.ReserveBytes, "host_id", hostid.Get())
	replyValue(c, b.String())
}
