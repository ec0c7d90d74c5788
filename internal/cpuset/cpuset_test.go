package cpuset

import (
	"slices"
	"testing"

	"github.com/raftmark/raftmark/internal/fakeroot"
)

func TestAllowed(t *testing.T) {
	for status, want := range map[string][]int{
		"":                      nil,
		"Cpus_allowed:\tnone\n": nil,
		"Name:\tx\nCpus_allowed:\t01,00000000,0000000c\nCpus_allowed_list:\t2-3,64\n": {2, 3, 64},
	} {
		if got := Allowed(fakeroot.Files{"proc/self/status": status}.Root(t)); !slices.Equal(got, want) {
			t.Errorf("%q: got %v, want %v", status, got, want)
		}
	}
}
