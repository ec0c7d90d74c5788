package scenario

import "testing"

func TestGeneratorAcceptsTheLargestPayload(t *testing.T) {
	for _, maxInflight := range []int{Default().Load.MaxInflight, inflightMax} {
		s := Default()
		s.Load.Payload = payloadBytesMax
		s.Load.MaxInflight = maxInflight
		if err := LoadOptions(s).WithDefaults().Validate(); err != nil {
			t.Errorf("max_inflight %d: %v", maxInflight, err)
		}
	}
}

func TestCurveIsNotShedByTheUsualLimit(t *testing.T) {
	for text, want := range map[string]int{
		"load: {rate: 1000/s}":      262144,
		"load: {max_inflight: 100}": 100,
		"load: {payload: 1MiB}":     2048,
	} {
		s, err := Parse("s.yaml", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		if got := CurveInflightLimit(s); got != want {
			t.Errorf("%s: got %d operations in flight, want %d", text, got, want)
		}
	}
}
