package systemfile

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/system/space"
	"github.com/raftmark/raftmark/loadgen/resp/resptest"
)

func TestSpaceOfARunningServer(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintln(w, map[string]string{
			"/df":      `{"used": 3, "max": 8000000000, "name": "NaN"}`,
			"/metrics": "etcd_mvcc_db_total_size_in_bytes 3\netcd_server_quota_backend_bytes 8e+09",
		}[r.URL.Path])
	}))
	defer server.Close()

	with := func(text string) *File { return parse(t, fileHeader+httpKVSpec+text) }
	for i, c := range []struct {
		file                    *File
		limit                   float64 // 0 if the server cannot be read
		keepsVersions, complete bool
	}{
		{must(Load("etcd"))(t), 8e9, true, true},
		{with("space: {http: GET /df, used: json.used, limit: json.max}"), 8e9, false, false},
		{with("space: {http: GET /df, used: json.used, limit: 8000000000, keeps_versions: true}"), 8e9, true, false},
		{with("space: {http: GET /df, used: json.name, limit: json.max}"), 0, false, false},
		{with("space: {http: GET /df, used: json.used, limit: json.absent}"), 0, false, false},
		{with("space: {http: GET /df, used: json.used, limit: 0}"), space.NoLimit, false, false},
		{parse(t, fileOfTheGuide(t)), 8e9, true, true},
		{with(""), 0, false, false},
	} {
		got, err := spaceServer(t, c.file, server.URL).Read(t.Context())
		if got.Limit != c.limit || (err == nil) != (got.Used == 3) || got.KeepsVersions != c.keepsVersions ||
			got.Complete != c.complete {
			t.Errorf("case %d: got %+v and error %v", i, got, err)
		}
	}
}

func spaceServer(t *testing.T, file *File, target string) space.Server {
	attached, _, err := file.Attach(nil, []string{target})
	must(0, err)(t)
	t.Cleanup(func() { must(0, attached.Close())(t) })
	return attached.(space.Lister).SpaceServers(t.Context())[0]
}

func TestEtcdNamesTheMembersThatAreNotTargets(t *testing.T) {
	other := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintln(w, "etcd_mvcc_db_total_size_in_bytes 7\netcd_server_quota_backend_bytes 9")
	}))
	defer other.Close()
	target := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"members": [{"name": "b", "clientURLs": [%q]}, {"peerURLs": ["not started"]}]}`, other.URL)
	}))
	defer target.Close()

	group := must(spaceServer(t, must(Load("etcd"))(t), target.URL).Group(t.Context()))(t)
	if len(group) != 1 {
		t.Fatalf("got %d members, want the one that has started", len(group))
	}
	if got := must(group[0].Read(t.Context()))(t); got.Used != 7 || got.Limit != 9 {
		t.Errorf("got %+v, want 7 of 9 bytes", got)
	}
}

// fileOfTheGuide returns the file for etcd that users copy from the guide.
func fileOfTheGuide(t *testing.T) string {
	page := must(os.ReadFile("../../../docs/how-to/measure-your-system.md"))(t)
	_, text, _ := strings.Cut(string(page), "```yaml\n")
	text, _, _ = strings.Cut(text, "```")
	return text
}

// The file's hash tag sends all keys to one shard, however few slots that shard has.
func TestEachShardOfARedisClusterMustFitTheWholeLoad(t *testing.T) {
	server := must(resptest.Start())(t)
	defer func() { must(0, server.Close())(t) }()
	other := must(resptest.Start())(t)
	defer func() { must(0, other.Close())(t) }()

	shard := func(from, to int, address string) string {
		_, port, _ := strings.Cut(address, ":")
		return fmt.Sprintf("*3\r\n:%d\r\n:%d\r\n*2\r\n$9\r\n127.0.0.1\r\n:%s\r\n", from, to, port)
	}
	slots := "*2\r\n" + shard(0, 4095, server.Addr()) + shard(4096, 16383, other.Addr())
	server.Answer(func(resptest.Request) []byte { return []byte(slots) })

	attached, _, err := must(Load("redis-cluster"))(t).Attach(nil, []string{server.Addr()})
	must(0, err)(t)
	defer func() { must(0, attached.Close())(t) }()

	got := attached.(space.Lister).SpaceServers(t.Context())
	if len(got) != 2 || got[0].Share != 1 || got[1].Share != 1 {
		t.Errorf("got the servers %+v, want both shards, each with a share of 1", got)
	}
}
