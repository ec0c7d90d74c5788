package scenario

import "testing"

// With 2 s for each of three levels, two minutes had only two rounds, which give no interval.
func TestLevelsShareTheLengthOfAShortRun(t *testing.T) {
	for text, want := range map[string]string{
		"capacity: {clients: [64]}":                               "2s",
		"capacity: {clients: [1, 64, 1024]}":                      "700ms",
		"capacity: {clients: [1, 2, 4, 8, 16, 32]}":               "500ms",
		"capacity: {clients: [1, 64, 1024]}\nlink: {delay: 10ms}": "2s",
	} {
		s, err := Parse("f", []byte(text+"\nbudget: 2m\naxes: {transport: [tcp, tls]}"))
		if err != nil {
			t.Fatal(err)
		}
		s.UseShortRuns()
		if s.Steady.String() != want || s.Validate() != nil {
			t.Errorf("%q: got %v per level (error %v), want %s", text, s.Steady, s.Validate(), want)
		}
	}
}
