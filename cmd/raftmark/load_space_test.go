package main

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/tidwall/redcon"

	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/loadgen/resp/resptest"
)

// smallServerBytes is the maxmemory of startSmallServer.
const smallServerBytes = 32 << 20

// startSmallServer starts a server that always reports the given memory use. It counts the bytes that it must store.
func startSmallServer(t *testing.T, used int) (address string, written *atomic.Int64) {
	written = new(atomic.Int64)
	server := startRESPServer(t)
	server.Answer(func(r resptest.Request) []byte {
		switch string(r.Name) {
		case "INFO":
			return redcon.AppendBulkString(nil, fmt.Sprintf("used_memory:%d\r\nmaxmemory:%d\r\n", used, smallServerBytes))
		case "ROLE":
			return redcon.AppendBulkString(redcon.AppendArray(nil, 1), "master")
		case "SET":
			written.Add(int64(len(r.Args[1])))
			if !strings.HasPrefix(string(r.Args[0]), "raftmark:") {
				t.Errorf("the documented cleanup does not find the key %s", r.Args[0])
			}
		}
		return nil
	})
	return server.Addr(), written
}

func TestFullServerGetsNoLoadWithoutMaxData(t *testing.T) {
	address, written := startSmallServer(t, smallServerBytes)
	for _, command := range []string{
		"load -q",
		"load -q --read-share 1",
		"bench quick --no-faults -o " + filepath.Join(t.TempDir(), "result"),
		"bench capacity --dry-run",
	} {
		wantRun(t, int(exit.RunError), "--max-data", append(strings.Fields(command), "--targets", address)...)
	}
	if written.Load() > 0 {
		t.Errorf("the server got %d bytes, want none", written.Load())
	}

	_, stdout, stderr := runInProcess(t.Context(), "load", "--targets", address, "-w", "0s", "-d", "50ms",
		"--mix", "get=0.8,set=0.2", "--keys", "100", "--max-data", "4MiB")
	if !strings.Contains(stdout, "preloaded 100 of 100 keys") || !strings.Contains(stdout, "misses 0") {
		t.Errorf("want a load whose reads find their keys, got\n%s%s", stdout, stderr)
	}
}

func TestClosedLoopStopsBeforeTheServerIsFull(t *testing.T) {
	workload := strings.Fields("-q -c 4 --payload 32KiB --key-dist sequential -w 0s --targets")
	stops := func(t *testing.T, want exit.Code, command ...string) {
		address, written := startSmallServer(t, 0)
		wantRun(t, int(want), "the load was stopped", slices.Concat(command, workload, []string{address})...)
		if got := written.Load(); got == 0 || got > smallServerBytes/2 {
			t.Errorf("the server got %d bytes, want at most half of its %d", got, smallServerBytes)
		}
	}

	t.Run("load", func(t *testing.T) { stops(t, exit.Invalid, "load", "-r", "max", "-d", "1m") })
	t.Run("bench", func(t *testing.T) {
		need.FullSuite(t)
		stops(t, exit.RunError, "bench", "capacity", "-d", "1m", "-o", filepath.Join(t.TempDir(), "result"))
	})
}

// startServerWithoutInfo starts a server that fails the test if it gets a write.
func startServerWithoutInfo(t *testing.T) (address string) {
	server := startRESPServer(t)
	server.Answer(func(r resptest.Request) []byte {
		switch string(r.Name) {
		case "INFO":
			return redcon.AppendError(nil, "ERR unknown command")
		case "ROLE":
			return redcon.AppendBulkString(redcon.AppendArray(nil, 1), "master")
		case "SET", "DEL":
			t.Errorf("a server whose state is unknown got %s %s", r.Name, r.Args[0])
		}
		return nil
	})
	return server.Addr()
}

func TestServerWithoutInfoGetsNoWrite(t *testing.T) {
	t.Parallel()
	address := startServerWithoutInfo(t)
	for _, command := range []string{"load -q", "load -q --system redis", "bench quick --no-faults --dry-run"} {
		wantRun(t, int(exit.RunError), "pass --max-data", append(strings.Fields(command), "--targets", address)...)
	}
}

func TestRedirectToAServerWithoutInfoStopsTheLoad(t *testing.T) {
	t.Parallel()
	redirects := func(t *testing.T, want exit.Code, command ...string) {
		moved := redcon.AppendError(nil, "MOVED 0 "+startServerWithoutInfo(t))
		server := startRESPServer(t)
		server.Answer(func(r resptest.Request) []byte {
			switch string(r.Name) {
			case "ROLE":
				return redcon.AppendBulkString(redcon.AppendArray(nil, 1), "master")
			case "SET":
				return moved
			}
			return nil
		})

		command = append(command, "-q", "--targets", server.Addr())
		wantRun(t, int(want), "cannot read the state", command...)
	}

	t.Run("load", func(t *testing.T) { redirects(t, exit.Invalid, "load") })
	t.Run("bench", func(t *testing.T) {
		need.FullSuite(t)
		redirects(t, exit.RunError, "bench", "quick", "--no-faults", "-o", filepath.Join(t.TempDir(), "result"))
	})
}

func TestDefaultLoadsFitIntoTheSmallTotal(t *testing.T) {
	server := startRESPServer(t)
	server.Answer(func(r resptest.Request) []byte {
		if string(r.Name) == "ROLE" {
			return redcon.AppendBulkString(redcon.AppendArray(nil, 1), "master")
		}
		return nil
	})

	wantRun(t, 0, "", "bench", "quick", "--no-faults", "--dry-run", "--targets", server.Addr())
	wantRun(t, int(exit.RunError), "gets only 16 MiB", "load", "--payload", "4KiB", "--targets", server.Addr())
}

func TestLoadWhoseReadsMissIsInvalidUnlessTheyAreMeantTo(t *testing.T) {
	args := []string{"load", "--targets", startRESPServer(t).Addr(), "-q", "-w", "0s", "-d", "100ms", "--read-share", "1",
		"--keys", "100000000"}
	for _, intended := range []bool{false, true} {
		if intended {
			args = append(args, "--preload=false")
		}

		_, stdout, _ := runInProcess(t.Context(), args...)
		invalid := slices.ContainsFunc(strings.Split(stdout, "\n"), func(line string) bool {
			return strings.HasPrefix(line, "INVALID") && strings.Contains(line, "found no value")
		})
		if invalid == intended {
			t.Errorf("misses intended = %t: got\n%s", intended, stdout)
		}
	}
}
