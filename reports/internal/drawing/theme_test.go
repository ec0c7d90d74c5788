package drawing

import "testing"

// A tint is a color of the theme, and Ground is the background. Some tints that are used for lines have a contrast of
// only 2.3:1 on white, so Text must substitute a tint with enough contrast for text.
func TestTextHasSufficientContrast(t *testing.T) {
	for _, tint := range tints() {
		style := Text(tint, TextSize, false)
		if style.Color == Ground.Light() {
			t.Errorf("%s: text has the background color", tint.Name())
		}
		for _, textTint := range tints() {
			if textTint.Light() != style.Color {
				continue
			}
			lightContrast := contrast(textTint.Light(), Ground.Light())
			dark := contrast(textTint.dark(), Ground.dark())
			if min(lightContrast, dark) < 4.5 {
				t.Errorf("%s: text color %s has a contrast of %.1f in the light theme and %.1f in the dark theme, "+
					"want at least 4.5", tint.Name(), textTint.Name(), lightContrast, dark)
			}
		}
	}
}
