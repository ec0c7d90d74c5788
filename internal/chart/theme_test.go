package chart

import "testing"

// Words in the colors of some lines could not be read: 2.3 to 1 on white.
func TestWordsHaveContrast(t *testing.T) {
	for _, look := range tints() {
		style := Text(look, TextSize, false)
		if style.Color == Ground.Light() {
			t.Errorf("%s: words have the color of the page", look.Name())
		}
		for _, words := range tints() {
			if words.Light() != style.Color {
				continue
			}
			light, dark := contrast(words.Light(), Ground.Light()), contrast(words.dark(), Ground.dark())
			if min(light, dark) < 4.5 {
				t.Errorf("%s: words are %s, with a contrast of %.1f and %.1f", look.Name(), words.Name(), light, dark)
			}
		}
	}
}
