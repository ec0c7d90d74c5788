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
