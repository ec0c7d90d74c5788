package workloads

import (
	"reflect"
	"slices"
	"testing"

	"github.com/raftmark/raftmark/internal/choice"
	"github.com/raftmark/raftmark/loadgen"
)

func TestChoicesAcceptAnyCase(t *testing.T) {
	w, _, err := parse("w.yaml", []byte("key_dist: Zipfian\nfiller: TEXT\nsizes: LogNormal(256B,1.2,64KiB)\n"))
	if err != nil || w.KeyDist != "zipfian" || w.Filler != loadgen.FillerText || w.Sizes.Dist != loadgen.SizesLognormal {
		t.Errorf("got %+v and error %v, want zipfian keys, text filler and lognormal sizes", w, err)
	}
	if _, err := load("YCSB-A"); err != nil {
		t.Error(err)
	}
	freeTextKeys := []string{"description", "sizes"}
	if got := choice.Untagged(reflect.TypeFor[document]()); !slices.Equal(got, freeTextKeys) {
		t.Errorf("got keys %v without a \"choice\" struct tag (a list of allowed values), want only the free-text keys %v",
			got, freeTextKeys)
	}
}
