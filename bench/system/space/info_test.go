package space

import (
	"fmt"
	"strings"
	"testing"

	"github.com/tidwall/redcon"

	"github.com/raftmark/raftmark/loadgen/resp"
	"github.com/raftmark/raftmark/loadgen/resp/resptest"
)

// replying returns a server that gives the same reply to every request.
func replying(t *testing.T, reply []byte) Server {
	server, err := resptest.Start()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Close() })

	server.Answer(func(resptest.Request) []byte { return reply })
	return FromInfo(server.Addr(), resp.Options{})
}

func TestReadingsOfInfo(t *testing.T) {
	for text, want := range map[string]Reading{
		"used_memory:5\nmem_not_counted_for_evict:1\nmaxmemory:9\ntotal_system_memory:99": {
			Used: 4, Limit: 9, Of: "maxmemory",
		},
		"used_memory:5\nused_memory_rss:7\nmaxmemory:0\ntotal_system_memory:99": {Used: 7, Limit: 99, Of: "host memory"},
		"disk_total_bytes:99\ndisk_free_bytes:90\ndisk_reserve_bytes:1\nhost_id:h\ncluster:c\nnode:2\nmachine:pebble": {
			Used: 9, Limit: 98, Of: "disk", Complete: true, Disk: "h 99", Node: "c 2",
		},
		"disk_total_bytes:9\nmachine:mem":                     {Used: 9, Limit: 9, Of: "disk", Disk: " 9", Node: " "},
		"disk_total_bytes:9\nmachine:pebble\nlog_storage:mem": {Used: 9, Limit: 9, Of: "disk", Disk: " 9", Node: " "},
		"maxmemory:9\nevicted_keys:1\nconnected_clients:2\nmaxclients:3": {
			Limit: 9, Of: "maxmemory", Evicted: 1, Clients: 2, ClientsMax: 3,
		},
		"maxmemory:many\naof_enabled:1": {Limit: NoLimit, LogsWrites: true},
	} {
		got, err := replying(t, redcon.AppendBulkString(nil, text)).Read(t.Context())
		if got != want || err != nil {
			t.Errorf("%q: got %v and error %v, want %v", text, got, err, want)
		}
	}
}

func TestErrorReplyToInfoIsNoReading(t *testing.T) {
	for _, prefix := range []string{"ERR", "BUSY", "LOADING", "NOPERM"} {
		_, err := replying(t, redcon.AppendError(nil, prefix+" any text")).Read(t.Context())
		if err == nil || strings.Contains(err.Error(), "+info") != (prefix == "NOPERM") {
			t.Errorf("%s: got error %v", prefix, err)
		}
	}
}

func TestPrimaryNamesItsReplicas(t *testing.T) {
	info := "role:master\r\nslave0:ip=127.0.0.2,port=7,state=online\r\nslave1:ip=::1,port=8,state=wait_bgsave\r\n"
	primary := replying(t, redcon.AppendBulkString(nil, info))

	group, err := primary.Group(t.Context())
	var got []string
	for _, server := range group {
		got = append(got, server.Address)
	}
	if want := fmt.Sprintf("[%s 127.0.0.2:7 [::1]:8]", primary.Address); fmt.Sprint(got) != want || err != nil {
		t.Errorf("got %v and error %v, want %s", got, err, want)
	}
}
