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

func TestSlowerArmLengthensItsTurnsUnlessItIsFarBehind(t *testing.T) {
	var s speeds
	fastest, slower, farBehind, stalled := &level{}, &level{}, &level{}, &level{}
	got := []float64{s.stretch(fastest, 1000), s.stretch(slower, 800), s.stretch(farBehind, 600), s.stretch(stalled, 0)}

	s.forget(fastest)
	got = append(got, s.stretch(slower, 800))
	if want := []float64{1, 1.25, 1, 1, 1}; !slices.Equal(got, want) {
		t.Errorf("got the factors %v, want %v", got, want)
	}
}
