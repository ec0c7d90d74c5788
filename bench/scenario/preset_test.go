package scenario

import "testing"

func TestPresetOfNamesOnlyAnUnchangedPreset(t *testing.T) {
	for _, name := range []string{"ycsb-a", "ycsb-b", "ycsb-c", "ycsb-d", "ycsb-f"} {
		var s Scenario
		if err := (workloadAxis{&s}).UnmarshalText([]byte(name)); err != nil {
			t.Fatal(err)
		}
		if got := PresetOf(s); got != name {
			t.Errorf("got %q, want %q", got, name)
		}

		s.Load.Keys++
		if got := PresetOf(s); got != "" {
			t.Errorf("%s with one more key: got %q, want no name", name, got)
		}
	}
}
