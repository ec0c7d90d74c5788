package chart

import "testing"

// Some line colors have a contrast of only 2.3:1 on white, which is too low for text.
func TestWordsHaveContrast(t *testing.T) {
	for _, look := range tints() {
		style := Text(look, TextSize, false)
		if style.Color == Ground.Light() {
			t.Errorf("%s: text has the background color", look.Name())
		}
		for _, words := range tints() {
			if words.Light() != style.Color {
				continue
			}
			light, dark := contrast(words.Light(), Ground.Light()), contrast(words.dark(), Ground.dark())
			if min(light, dark) < 4.5 {
				t.Errorf("%s: text color %s has a contrast of %.1f (light) and %.1f (dark)", look.Name(), words.Name(), light, dark)
			}
		}
	}
}
