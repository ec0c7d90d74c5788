package probe

import (
	"testing"

	"github.com/raftmark/raftmark/bench/result/proberecord"
	"github.com/raftmark/raftmark/bench/system/systemfile"
)

func TestLostWriteIsErrorOnlyForDurableSystem(t *testing.T) {
	file, err := systemfile.Load("etcd")
	if err != nil {
		t.Fatal(err)
	}
	for durability, durable := range map[string]bool{"hardened": true, "none": false} {
		var o Options
		if o.Product, err = file.Product(map[string]string{"durability": durability}); err != nil {
			t.Fatal(err)
		}
		for powerLoss, want := range map[*proberecord.PowerLoss]bool{nil: false, {Checked: 1}: false, {Lost: 1}: durable} {
			if err := o.CheckDurable(&proberecord.Probe{PowerLoss: powerLoss}); (err != nil) != want {
				t.Errorf("durability %s, power loss result %+v: got error %v, want an error only if a durable system lost a write",
					durability, powerLoss, err)
			}
		}
	}
}
