package systemfile

import (
	"errors"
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
		file                             *File
		readable, keepsVersions, noLimit bool
	}{
		{must(Load("etcd"))(t), true, true, false},
		{with("space: {http: GET /df, used: json.used, limit: json.max}"), true, false, false},
		{with("space: {http: GET /df, used: json.used, limit: 8000000000, keeps_versions: true}"), true, true, false},
		{with("space: {http: GET /df, used: json.name, limit: json.max}"), false, false, false},
		{with("space: {http: GET /df, used: json.used, limit: json.absent}"), false, false, false},
		{with("space: {http: GET /df, used: json.used, limit: 0}"), false, false, true},
		{parse(t, fileOfTheGuide(t)), true, true, false},
		{with(""), false, false, true},
	} {
		attached, _, err := c.file.Attach(nil, []string{server.URL})
		must(0, err)(t)

		s := space.ServersOf(attached)[0]
		got, err := s.Read(t.Context())
		if (got.Used == 3 && got.Limit == 8e9) != c.readable || errors.Is(err, space.ErrNoLimit) != c.noLimit ||
			s.KeepsVersions != c.keepsVersions {
			t.Errorf("case %d: got %+v, KeepsVersions = %t and error %v", i, got, s.KeepsVersions, err)
		}
		must(0, attached.Close())(t)
	}
}

// fileOfTheGuide returns the file for etcd that users copy from the guide.
func fileOfTheGuide(t *testing.T) string {
	page := must(os.ReadFile("../../../docs/how-to/measure-your-system.md"))(t)
	_, text, _ := strings.Cut(string(page), "```yaml\n")
	text, _, _ = strings.Cut(text, "```")
	return text
}

func TestOnlyAnUnknownInfoMeansNoLimit(t *testing.T) {
	server := must(resptest.Start())(t)
	defer server.Close()

	attached, _, err := must(Load("redis"))(t).Attach(nil, []string{server.Addr()})
	must(0, err)(t)
	defer attached.Close()

	for prefix, noLimit := range map[string]bool{"ERR": true, "BUSY": false, "NOPERM": false} {
		server.Answer(func(resptest.Request) []byte { return []byte("-" + prefix + " any text\r\n") })
		_, err := space.ServersOf(attached)[0].Read(t.Context())
		if err == nil || errors.Is(err, space.ErrNoLimit) != noLimit {
			t.Errorf("%s: got error %v, want no limit = %t", prefix, err, noLimit)
		}
	}
}
