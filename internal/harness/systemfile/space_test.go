package systemfile

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/raftmark/raftmark/internal/harness/product"
	"github.com/raftmark/raftmark/internal/harness/space"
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
		readable, keepsVersions bool
	}{
		{must(Load("etcd"))(t), true, true},
		{with("space: {http: GET /df, used: json.used, limit: json.max}"), true, false},
		{with("space: {http: GET /df, used: json.used, limit: 8000000000, keeps_versions: true}"), true, true},
		{with("space: {http: GET /df, used: json.name, limit: json.max}"), false, false},
		{with("space: {http: GET /df, used: json.used, limit: json.absent}"), false, false},
		{with(""), false, false},
	} {
		attached, _, err := c.file.Attach(nil, []string{server.URL})
		must(0, err)(t)

		s := space.ServersOf(attached)[0]
		got, err := s.Read(t.Context())
		if (got.Used == 3 && got.Limit == 8e9) != c.readable || product.IsFatal(err) == c.readable ||
			s.KeepsVersions != c.keepsVersions {
			t.Errorf("case %d: got %+v, KeepsVersions = %t and error %v", i, got, s.KeepsVersions, err)
		}
		must(0, attached.Close())(t)
	}
}
