package choice

import (
	"slices"
	"strings"
)

// Nearest returns the name that a mistyped text most likely means, or "" if no name is close. The first one wins a tie.
func Nearest(text string, names []string) string {
	text = strings.ToLower(text)
	nearest := ""
	limit := 2 + len(text)/4
	for _, name := range slices.Backward(names) {
		d := editDistance(text, strings.ToLower(name))
		if d <= limit && d < len(text)-1 {
			nearest = name
			limit = d
		}
	}

	return nearest
}

// editDistance returns the Levenshtein distance between two strings.
func editDistance(a, b string) int {
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}

	for i := range len(a) {
		diagonal := row[0]
		row[0]++
		for j := range len(b) {
			if a[i] != b[j] {
				diagonal++
			}
			diagonal, row[j+1] = row[j+1], min(diagonal, row[j]+1, row[j+1]+1)
		}
	}

	return row[len(b)]
}
