package capacity

import (
	"slices"
	"testing"
)

func TestSlowerArmCatchesUpUnlessItIsFarBehind(t *testing.T) {
	for name, c := range map[string]struct {
		missing int64
		share   float64 // of its aim that a turn achieves
		want    []int64
	}{
		"fastest arm":  {0, 1, nil},
		"nearly level": {400, 1, nil},
		"behind":       {20_000, .9, []int64{20_000, 2000}},
		"stalled":      {20_000, 0, []int64{20_000, 20_000, 20_000}},
		"far behind":   {60_000, 1, nil},
	} {
		var aims []int64
		err := catchUp(c.missing, 100_000, func(operations int64) (int64, error) {
			aims = append(aims, operations)
			return int64(c.share * float64(operations)), nil
		})
		if err != nil || !slices.Equal(aims, c.want) {
			t.Errorf("%s: got turns of %v operations and the error %v, want %v", name, aims, err, c.want)
		}
	}
}
