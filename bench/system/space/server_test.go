package space

import (
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/system/eviction"
	"github.com/raftmark/raftmark/loadgen/resp"
	"github.com/raftmark/raftmark/loadgen/resp/resptest"
)

func TestReadingsOfInfo(t *testing.T) {
	for text, want := range map[string]Reading{
		"used_memory:5\nmem_not_counted_for_evict:1\nmaxmemory:9\ntotal_system_memory:99": {4, 9, "maxmemory", 0, 0, 0},
		"used_memory:5\nused_memory_rss:7\nmaxmemory:0\ntotal_system_memory:99":           {7, 99, "host memory", 0, 0, 0},
		"disk_total_bytes:99\ndisk_free_bytes:90\ndisk_reserve_bytes:1":                   {9, 98, "disk", 0, 0, 0},
		"maxmemory:9\nevicted_keys:1\nconnected_clients:2\nmaxclients:3":                  {0, 9, "maxmemory", 1, 2, 3},
		"maxmemory:many": {},
	} {
		info := func(context.Context, string) (string, error) { return text, nil }
		got, err := FromInfo([]eviction.Server{{Info: info}})[0].Read(t.Context())
		if got != want || errors.Is(err, ErrNoLimit) != (want == Reading{}) {
			t.Errorf("%q: got %v and error %v, want %v", text, got, err, want)
		}
	}
}

func readError(t *testing.T, address string) error {
	t.Helper()
	_, err := FromInfo(eviction.At([]string{address}, resp.Options{}))[0].Read(t.Context())
	if err == nil {
		t.Fatal("got a reading, want an error")
	}
	return err
}

func TestOnlyAnUnknownCommandMeansNoLimit(t *testing.T) {
	server, err := resptest.Start()
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()

	for _, prefix := range []string{"ERR", "BUSY", "LOADING", "NOPERM"} {
		server.Answer(func(resptest.Request) []byte { return []byte("-" + prefix + " any text\r\n") })
		err := readError(t, server.Addr())
		if errors.Is(err, ErrNoLimit) != (prefix == "ERR") || strings.Contains(err.Error(), "+info") != (prefix == "NOPERM") {
			t.Errorf("%s: got error %v", prefix, err)
		}
	}
}

func TestServerAtMaxclientsMayHaveALimit(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()

	go func() {
		if conn, err := listener.Accept(); err == nil {
			_, _ = conn.Read(make([]byte, 1024))
			_, _ = io.WriteString(conn, "-ERR max number of clients reached\r\n")
			_ = conn.Close()
		}
	}()

	if err := readError(t, listener.Addr().String()); errors.Is(err, ErrNoLimit) {
		t.Errorf("got error %v, want one that refuses the load", err)
	}
}
