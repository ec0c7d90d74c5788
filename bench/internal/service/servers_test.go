package service

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/loadgen/resp/resptest"
)

// Replies to the Redis ROLE command.
const (
	masterReply  = "*3\r\n$6\r\nmaster\r\n:7\r\n*0\r\n"
	replicaReply = "*5\r\n$5\r\nslave\r\n$1\r\nx\r\n:1\r\n$9\r\nconnected\r\n:7\r\n"
	syncingReply = "*5\r\n$5\r\nslave\r\n$1\r\nx\r\n:1\r\n$4\r\nsync\r\n:0\r\n"
)

// startRoleServers starts one server per ROLE reply. A test can change a server's reply by storing a new one in
// roleReplies.
func startRoleServers(t *testing.T, replies ...string) (o Options, roleReplies []*atomic.Value) {
	t.Helper()
	for _, reply := range replies {
		server, err := resptest.Start()
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = server.Close() })
		roleReply := &atomic.Value{}
		roleReply.Store(reply)
		server.Answer(func(r resptest.Request) []byte {
			if string(r.Name) == "ROLE" {
				return []byte(roleReply.Load().(string))
			}
			return nil
		})
		o.Targets, roleReplies = append(o.Targets, server.Addr()), append(roleReplies, roleReply)
	}
	return o, roleReplies
}

// describeRoles formats the nodes that Look reports. For example, "1, 2 leads in 1, 3" means that nodes 1 and 3 are
// followers and node 2 is the leader in term 1.
func describeRoles(t *testing.T, s *Servers) string {
	t.Helper()
	var descriptions []string
	for _, status := range s.Look(t.Context()) {
		text := fmt.Sprintf("%d", status.Node)
		if status.Leads {
			text += fmt.Sprintf(" leads in %d", status.Term)
		}
		descriptions = append(descriptions, text)
	}
	return strings.Join(descriptions, ", ")
}

// A former leader that has restarted and is still synchronizing with the new leader counts as neither leader nor
// follower.
func TestReportedRolesTrackFailover(t *testing.T) {
	o, roleReplies := startRoleServers(t, replicaReply, masterReply, replicaReply)
	s, err := Open(t.Context(), o, nil, 0)
	if err != nil || !s.Found()[1].Leads || s.Found()[0].Leads {
		t.Fatalf("got error %+v, want success with node 2 as the leader", err)
	}
	defer s.Close()

	for _, step := range []struct{ node1Reply, node2Reply, want string }{
		{replicaReply, masterReply, "1, 2 leads in 1, 3"},
		{replicaReply, syncingReply, ""}, // no leader, so the followers are not checked
		{masterReply, syncingReply, "1 leads in 2, 3"},
		{masterReply, masterReply, "1 leads in 2, 3"},
		{masterReply, replicaReply, "1 leads in 2, 2, 3"},
	} {
		roleReplies[0].Store(step.node1Reply)
		roleReplies[1].Store(step.node2Reply)
		if got := describeRoles(t, s); (got != step.want && step.want != "") || (step.want == "" &&
			strings.Contains(got, "leads")) {
			t.Errorf("got %q, want %q", got, step.want)
		}
	}
}

// Open rejects an unusable deployment before any load or fault.
func TestOpenRejectsUnusableServers(t *testing.T) {
	for want, replies := range map[string][]string{
		"all report that they are the leader":                      {masterReply, masterReply},
		"no server reports that it is the leader":                  {replicaReply, replicaReply},
		"it is a Redis Sentinel: want the servers that it watches": {masterReply, "*2\r\n$8\r\nsentinel\r\n*0\r\n"},
		"NOAUTH Authentication required.: give the password in":    {"-NOAUTH Authentication required.\r\n"},
	} {
		o, _ := startRoleServers(t, replies...)
		if _, err := Open(t.Context(), o, nil, 0); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

// The output of the --leader-of command identifies the leader, even if the servers do not support ROLE. Each supported
// output format is tested.
func TestLeaderOfCommandDeterminesLeader(t *testing.T) {
	o, _ := startRoleServers(t, "-ERR unknown command\r\n", "-ERR unknown command\r\n")
	if _, err := Open(t.Context(), o, nil, 0); err == nil || !strings.Contains(err.Error(), "--leader-of") {
		t.Errorf("got %v, want an error that suggests --leader-of", err)
	}

	host, port, _ := strings.Cut(o.Targets[1], ":")
	for leaderOf, want := range map[string]string{
		"echo 2":                          "1, 2 leads in 1",
		"echo " + o.Targets[1]:            "1, 2 leads in 1",
		"echo " + host + "; echo " + port: "1, 2 leads in 1",
		"echo localhost " + port:          "1, 2 leads in 1",
		"echo a warning >&2; echo 2":      "1, 2 leads in 1",
	} {
		o.LeaderOf = leaderOf
		s, err := Open(t.Context(), o, nil, 0)
		if err != nil {
			t.Errorf("%s: %v", leaderOf, err)
			continue
		}
		if got := describeRoles(t, s); got != want {
			t.Errorf("%s: got %q, want %q", leaderOf, got, want)
		}
		s.Close()
	}

	for leaderOf, want := range map[string]string{
		"echo 3": "want one of " + o.Targets[0],
		"true":   "no server reports that it is the leader",
		"exit 3": "exit status 3",
	} {
		o.LeaderOf = leaderOf
		if _, err := Open(t.Context(), o, nil, 0); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", leaderOf, err, want)
		}
	}
}

// A kill command that fails is an error, not a fault that the system survived.
func TestFailedKillCommandIsAnError(t *testing.T) {
	o, _ := startRoleServers(t, masterReply)
	o.Kill = "exit 1"
	o.Start = "true"
	s, err := Open(t.Context(), o, nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if _, _, err := s.Kill(t.Context(), 1); err == nil || !strings.Contains(err.Error(), "exit status 1") {
		t.Errorf("Kill returned %v, want an error with the command's exit status", err)
	}
	if err := s.Release(); err != nil || !s.Running(1) {
		t.Errorf("after Release: got error %v and node down = %v, want no error and a running node", err, !s.Running(1))
	}
}

// Release restarts the servers that an aborted trial left down, and no others.
func TestReleaseRestartsKilledServers(t *testing.T) {
	server, err := resptest.Start()
	if err != nil {
		t.Fatal(err)
	}

	server.Answer(func(resptest.Request) []byte { return []byte(masterReply) })
	o, _ := startRoleServers(t, replicaReply)
	dir := t.TempDir()
	o.Targets = append(o.Targets, server.Addr())
	o.Kill = "touch " + dir + "/killed-{node}"
	o.Start = "touch " + dir + "/started-{node}"
	s, err := Open(t.Context(), o, nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()

	serverExit := make(chan error, 1)
	go func() { // the server exits some time after the command, as if it had been sent a signal
		_, err := await.Until(t.Context(), time.Minute, func() bool {
			_, err := os.Stat(dir + "/killed-2")
			return err == nil
		})
		serverExit <- errors.Join(err, server.Close())
	}()

	commandedAt, exitedAt, err := s.Kill(t.Context(), 2)
	if err = errors.Join(err, <-serverExit); err != nil || exitedAt <= commandedAt || s.Running(2) {
		t.Fatalf("got kill command at %v, server exit at %v and error %v, want the server down after the command",
			commandedAt, exitedAt, err)
	}
	if err := s.Release(); err != nil || !s.Running(2) {
		t.Errorf("after Release: got error %v and node down = %v, want no error and a running node", err, !s.Running(2))
	}
	if startMarkers, _ := filepath.Glob(dir + "/started-*"); len(startMarkers) != 1 ||
		filepath.Base(startMarkers[0]) != "started-2" {
		t.Errorf("got start markers %q, want only node 2 to be started", startMarkers)
	}
}

// The exit time of a killed server is the time at which its connection closes, even if the kill command returns later.
// Down lists every server that is down, including one that the benchmark did not intend to kill.
func TestSlowKillCommandReportsExitTimeAndAllStoppedServers(t *testing.T) {
	o, _ := startRoleServers(t, masterReply)
	var replicas []*resptest.Server
	for range 2 {
		server, err := resptest.Start()
		if err != nil {
			t.Fatal(err)
		}
		server.Answer(func(resptest.Request) []byte { return []byte(replicaReply) })
		o.Targets, replicas = append(o.Targets, server.Addr()), append(replicas, server)
	}

	fifo := filepath.Join(t.TempDir(), "fifo")
	if err := syscall.Mkfifo(fifo, 0o600); err != nil {
		t.Fatal(err)
	}

	o.Kill = "cat " + fifo
	o.Start = "true"
	s, err := Open(t.Context(), o, nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()

	if downServers := s.Down(t.Context()); len(downServers) > 0 {
		t.Errorf("before the fault: Down() = %q, want no servers", downServers)
	}
	returnTimes := make(chan time.Duration, 1)
	go func() {
		fifoWriter, _ := os.OpenFile(fifo, os.O_WRONLY, 0) // blocks until the kill command opens the FIFO
		defer fifoWriter.Close()
		_ = errors.Join(replicas[0].Close(), replicas[1].Close())
		_ = await.Pause(t.Context(), time.Second) // delays the return of the kill command
		returnTimes <- s.clock.Now()
	}()

	_, exitedAt, err := s.Kill(t.Context(), 2)
	if returnedAt := <-returnTimes; err != nil || exitedAt >= returnedAt {
		t.Errorf("got error %v and server exit at %v, want an exit before the command returned at %v", err, exitedAt,
			returnedAt)
	}
	if downServers := s.Down(t.Context()); !slices.Equal(downServers, []string{o.label(2), o.label(3)}) {
		t.Errorf("Down() = %q, want nodes 2 and 3", downServers)
	}
}

func TestUnknownFaultsAreUnavailable(t *testing.T) {
	o := Options{Kill: "x", Stop: "y", Start: "z"}
	for kind, wantAvailable := range map[string]bool{"leader-kill": true, "leader-kil": false, "leader-stop": false} {
		if reason := o.Lacks(kind); (reason == "") != wantAvailable {
			t.Errorf("fault %s: got unavailability reason %q, want available = %v", kind, reason, wantAvailable)
		}
	}
}
