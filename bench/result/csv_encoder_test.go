package result

import (
	"encoding/csv"
	"strings"
	"testing"
)

func TestTextIsQuotedAsByPackageCSV(t *testing.T) {
	for _, text := range []string{"", "a=b", "a,b", `"a"`, "a\nb", "a\rb", " a", "a ", "\u00a0a", `\.`, "\xff"} {
		var want strings.Builder
		if err := csv.NewWriter(&want).WriteAll([][]string{{text, "x"}}); err != nil {
			t.Fatal(err)
		}
		if got := string(appendText(nil, text)) + ",x\n"; got != want.String() {
			t.Errorf("got %q, want %q", got, want.String())
		}
	}
}
