package localweb

import (
	"strings"
	"testing"
)

func TestHostsFileAliases(t *testing.T) {
	const hosts = "127.0.0.1\tlocalhost DB.test # site.example\n#::1 old\n"
	for name, want := range map[string]bool{"db.test": true, "db": false, "site.example": false, "old": false} {
		if got := listsName(strings.NewReader(hosts), name); got != want {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
}
