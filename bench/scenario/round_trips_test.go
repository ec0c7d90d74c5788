package scenario

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
)

const (
	twoOfAzure = "regions: {eastus: 2, West-US-2: 1}\nclients: eastus\nround_trips: tables/rtt.csv\n"
	azureTable = "Source,East US,East US 2,West US 2\nEast US,,9,75.5\nEast US 2,10,,70\nWest US 2,78.5,74,\n"
)

// withTable returns a scenario file whose directory has the given table.
func withTable(t *testing.T, text, table string) Source {
	t.Helper()
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "tables"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "tables", "rtt.csv"), []byte(table), 0o600); err != nil {
		t.Fatal(err)
	}
	return Source{Name: filepath.Join(dir, "s.yaml"), Text: []byte(text)}
}

func savedTables() map[string]string {
	utf16, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(azureTable)
	return map[string]string{
		"as published":      azureTable,
		"UTF-16":            utf16,
		"Windows":           "\ufeff" + strings.ReplaceAll(azureTable, "\n", "\r\n"),
		"decimal commas":    "sep=;\n" + strings.NewReplacer(",", ";", ".", ",").Replace(azureTable),
		"copied from a web": "To \\ From\tEast\u00a0US\tWest US 2\nEast US\t-\t75.5ms\nWest US 2\t78.5 ms\tn/a\n",
		"title and margin":  ",Round trips,,,\n,,,,\n,,East US,West US 2,\n,East US,0,75.5,\n,West US 2,78.5,0,\n,P50,,,\n",
		"quotes and spaces": `"", "East US", "West US 2"` + "\n" + `"East US", , "75,5"` + "\n" + `West US 2 , 78.5,`,
		"pairs":             "from,to,rtt (ms)\neastus,westus2,75.5\neastus,eastus,\nwestus2,eastus,78.5\n",
		"pairs, no header":  "eastus,westus2,7.55E+01\nwestus2,eastus,0.0785s\n",
	}
}

func TestSavedTablesGiveTheSameRoundTrips(t *testing.T) {
	const want = "map[West-US-2:map[eastus:78.5ms] eastus:map[West-US-2:75.5ms]]"
	for name, table := range savedTables() {
		s, notes, err := withTable(t, twoOfAzure, table).Load(nil)
		if got := fmt.Sprint(s.RoundTrips); got != want || len(notes) > 0 || err != nil {
			t.Errorf("%s: got %s, the notes %q and the error %v, want %s", name, got, notes, err, want)
		}
	}
}

func TestFirstRowOfATriangularTableIsNotItsHeader(t *testing.T) {
	for _, first := range []string{"a,,,", "a,-,,", "a,-,-,-", "a,n/a,n/a,n/a", "a,0,,"} {
		got, err := parseRoundTrips([]byte(",a,b,c\n" + first + "\nb,10,-,\nc,20,30,-\n"))
		if want := "map[b:map[a:10ms] c:map[a:20ms b:30ms]]"; fmt.Sprint(got) != want || err != nil {
			t.Errorf("%s: got %v and the error %v, want %s", first, got, err, want)
		}
	}
}

func TestStoredScenarioNeedsNoTable(t *testing.T) {
	src := withTable(t, twoOfAzure, azureTable)
	s, _, err := src.Load(nil)
	if err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprint(TopologyOf(s).Places[0].RoundTripsUs); got != "[1000 77000]" {
		t.Errorf("got the round trips %s µs, want the default within the region, and the mean of 77 ms", got)
	}

	text, err := Marshal(s)
	if err != nil {
		t.Fatal(err)
	}
	if again := parseRegions(t, string(text)); !reflect.DeepEqual(again, s) {
		t.Errorf("got %+v, want %+v from\n%s", again, s, text)
	}

	overlay, err := src.Overlay()
	if err != nil {
		t.Fatal(err)
	}
	part := parseRegions(t, threeRegions)
	overlay.ApplyTo(&part)
	if !reflect.DeepEqual(part.RoundTrips, s.RoundTrips) {
		t.Errorf("got %v from the overlay, want %v", part.RoundTrips, s.RoundTrips)
	}
}

func TestRegionsMatchTheNamesOfATable(t *testing.T) {
	for _, c := range []struct{ region, inTable string }{
		{"us-east-2", "US East (Ohio) us-east-2"},
		{"europe-west1", "europe-west1 (Belgium)"},
		{"मुंबई", "मुंबई"},
		{"กรุงเทพ๑", "กรุงเทพ ๑"},
		{"خرم\u200cآباد", "خرم آباد"},
		{"Sa\u0303o-Paulo", "São Paulo"},
	} {
		text := fmt.Sprintf("regions: {home: 2, %s: 1}\nclients: home\nround_trips: tables/rtt.csv", c.region)
		s, _, err := withTable(t, text, "home,"+c.inTable+",40\n").Load(nil)
		if got := s.RoundTrips["home"][c.region].String(); got != "40ms" || err != nil {
			t.Errorf("%s: got %s and the error %v, want 40ms", c.region, got, err)
		}
	}
}

func TestTableIsMatchedWithTheMaximumNumberOfRegions(t *testing.T) {
	var regions, clients []string
	var table strings.Builder
	for i := range regionsMax {
		if i < nodesMax {
			regions = append(regions, fmt.Sprintf("site%d: 1", i))
		} else {
			regions = append(regions, fmt.Sprintf("site%d: 0", i))
			clients = append(clients, fmt.Sprintf("site%d", i))
		}
		for to := range regionsMax + 1 { // the last one is not needed
			fmt.Fprintf(&table, "Site %d,Site %d,10\n", i, to)
		}
	}

	text := fmt.Sprintf("regions: {%s}\nclients: [%s]\nround_trips: tables/rtt.csv\n", strings.Join(regions, ", "),
		strings.Join(clients, ", "))
	s, _, err := withTable(t, text, table.String()).Load(nil)
	if got := len(s.RoundTrips.names()); got != regionsMax || err != nil {
		t.Errorf("got %d regions and the error %.200v, want %d", got, err, regionsMax)
	}
}

func TestInlineTableMayHaveMoreThanIsNeeded(t *testing.T) {
	const text = `
regions: {a1: 2, b1: 1}
clients: a1
round_trips:
  a1: {a1: 2ms, b1: 8, c1: 50ms}
  b1: {a1: 11ms, c1: 5ms}
  c1: {a1: 900ms, b1: 5ms}
`
	s, notes, err := Source{Name: "s.yaml", Text: []byte(text)}.Load(nil)
	if err != nil || len(notes) > 0 {
		t.Fatalf("got the error %v and the notes %q", err, notes)
	}
	if got := fmt.Sprint(TopologyOf(s).Places[0].RoundTripsUs, s.RoundTrips.names()); got != "[2000 9500] [a1 b1]" {
		t.Errorf("got %s, want the diagonal of 2 ms, the mean of 9.5 ms, and only the two regions", got)
	}
}

func TestMisspelledRegionIsNamedIfNoPairIsMissing(t *testing.T) {
	for _, row := range []string{"oregon: {ohoi: 53ms}", "ohoi: {ohoi: 3ms}", "ohoi: {virginia: 12ms, oregon: 52ms}"} {
		text := strings.Replace(threeRegions, "clients:", "  "+row+"\nclients:", 1)
		_, notes, err := Source{Name: "s.yaml", Text: []byte(text)}.Load(nil)
		if err != nil || len(notes) != 1 || !strings.HasSuffix(notes[0], `"ohoi"`) {
			t.Errorf("%s: got the notes %q and the error %v, want a note about ohoi", row, notes, err)
		}
	}
}

func TestErrorsOfATableNameTheirCause(t *testing.T) {
	changed := func(old, replacement string) string { return strings.Replace(azureTable, old, replacement, 1) }
	for table, want := range map[string]string{
		"":                              "rtt.csv: found no round trips",
		"<html>\n<p>a, b</p>":           "found no round trips",
		changed("Source,", ""):          "rtt.csv:2: the row has 4 cells, but the header in line 1 has 3",
		changed("10,,70", "10,70"):      "rtt.csv:3: the row has 3 cells",
		changed("75.5", "7S.5"):         `rtt.csv:2: from "East US" to "West US 2": "7S.5" is not a round trip`,
		changed("75.5", `"1,075"`):      `"1,075" is ambiguous`,
		changed("75.5", `"75.5`):        "rtt.csv:2: extraneous or missing",
		changed("75.5", "755"):          "within a factor of 3",
		changed("75.5", "-75.5"):        "must be 0s to",
		changed("Source", "R\xe9gion"):  "rtt.csv:1: the text is neither UTF-8",
		changed("\nEast US,", "\n,"):    "lacks the name of a region",
		changed("East US,", "east US,"): `regions.eastus is both "East US" and "east US"`,

		"East US,,75\nWest US 2,78,\n":                   "no row of regions",
		"from,to,rtt_us\neastus,westus2,75000\n":         `the column "rtt_us" is not in milliseconds`,
		"a,b,rtt_us\neastus,eastus,\neastus,westus2,750": `the column "rtt_us" is not in milliseconds`,
		"from,to,min,max\neastus,westus2,75,80\n":        "want only the columns from, to and ms",
		"eastus,westus2,75\neastus,westus2,76\n":         "rtt.csv:2: a second round trip",
		"eastus,westus2,0\neastus,uk,8\nwestus2,uk,99\n": "round_trips.eastus.West-US-2 is missing",
		"East US,West US 3,75\n":                         `rtt.csv: must be one of its regions; did you mean "West-US-3"?`,
		changed(",,9", ",<5,9"):                          `rtt.csv:2: from "East US" to "East US": "<5" is not a round trip`,
	} {
		_, _, err := withTable(t, twoOfAzure, table).Load(nil)
		if err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "s.yaml:") {
			t.Errorf("%q: got the error %v, want %q and the scenario's line", table, err, want)
		}
	}

	for file, want := range map[string]string{"tables": "not a regular file", "no.csv": "s.yaml:3: round_trips: open"} {
		_, _, err := withTable(t, strings.Replace(twoOfAzure, "tables/rtt.csv", file, 1), "").Load(nil)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got the error %v, want %q", file, err, want)
		}
	}
}

func TestRegionThatAFileLacksGetsOneLine(t *testing.T) {
	const table = `From,Europe (Frankfurt) eu-central-1,Europe (Ireland) eu-west-1,Europe (Stockholm) eu-north-1
Europe (Frankfurt) eu-central-1,2,25,22
Europe (Ireland) eu-west-1,26,2,40
`
	for region, hint := range map[string]string{
		"stockholm": `; did you mean "eu-north-1"?`,
		"eu-nort-1": `; did you mean "eu-north-1"?`,
		"tokyo":     ": eu-central-1, eu-west-1, eu-north-1",
	} {
		text := "regions: {eu-central-1: 1, eu-west-1: 1, " + region + ": 1}\n" +
			"clients: eu-west-1\nround_trips: tables/rtt.csv"
		src := withTable(t, text, table)
		want := fmt.Sprintf("%s:1: regions.%s is not in %s: must be one of its regions%s", src.Name, region,
			filepath.Join(filepath.Dir(src.Name), "tables", "rtt.csv"), hint)
		if _, _, err := src.Load(nil); err == nil || err.Error() != want {
			t.Errorf("got the error %v, want %s", err, want)
		}
	}
}

func TestCellBelowOneMillisecondIsOneMillisecond(t *testing.T) {
	const want = "map[a:map[a:1ms b:9ms] b:map[a:8ms b:1ms]]"
	if got, err := parseRoundTrips([]byte("Source,a,b\na,<1,9\nb,8,< 1 ms\n")); fmt.Sprint(got) != want || err != nil {
		t.Errorf("got %v and the error %v, want %s", got, err, want)
	}
}

// FuzzRoundTripsCSV checks that an accepted table has the same values if it is written as pairs.
func FuzzRoundTripsCSV(f *testing.F) {
	for _, table := range savedTables() {
		f.Add([]byte(table))
	}

	f.Fuzz(func(t *testing.T, raw []byte) {
		table, err := parseRoundTrips(raw)
		if err != nil {
			if strings.Contains(err.Error(), "\n") {
				t.Errorf("got the error %q, want one line", err)
			}
			return
		}
		_, _, _ = table.selected([]string{"eastus", "westus2"})

		// The names are replaced, because one that looks like a number or a comment is valid only in a matrix.
		want := RoundTrips{}
		var pairs strings.Builder
		for from, row := range table {
			for to, trip := range row {
				want.set(fmt.Sprintf("r%x", from), fmt.Sprintf("r%x", to), trip)
				fmt.Fprintf(&pairs, "r%x,r%x,%s\n", from, to, trip)
			}
		}
		if got, err := parseRoundTrips([]byte(pairs.String())); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("got %v and the error %v, want %v", got, err, want)
		}
	})
}
