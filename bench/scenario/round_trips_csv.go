package scenario

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/raftmark/raftmark/internal/textfile"
)

var errNoTable = errors.New("found no round trips: want a CSV table with the regions in its first row and column, " +
	"or with the columns from, to and ms")

var (
	// notMeasured matches what tables put into a cell without a value.
	notMeasured = regexp.MustCompile(`(?i)^([-–—x]*|#?n/?a|nan|null|none)$`)
	// otherUnit matches a column's title that names a unit other than milliseconds.
	otherUnit = regexp.MustCompile(`(?i)(^|\PL)([nuµμ]?s|[nu]?secs?|(micro|nano)?seconds)\PL*$`)
	// groupedThousands matches a number whose comma may be a decimal comma or not.
	groupedThousands = regexp.MustCompile(`^[1-9]\d{0,2},\d{3}(\D|$)`)
)

// csvRow is a row of a CSV file.
type csvRow struct {
	line  int
	cells []string
}

func (r csvRow) errorf(format string, args ...any) error {
	return &textfile.Error{Line: r.line, Err: fmt.Errorf(format, args...)}
}

// parseRoundTrips parses a CSV file in one of two forms. The header of the second one is optional.
//
//	Source,East US,West US        from,to,ms
//	East US,,73                   East US,West US,73
//	West US,74,                   West US,East US,74
//
// It skips titles above the header, and empty rows and columns.
func parseRoundTrips(raw []byte) (RoundTrips, error) {
	text, err := textfile.Text(raw)
	if err != nil {
		return nil, err
	}
	separator := separatorOf(text)
	rows, err := readRows(text, separator)
	if err != nil {
		return nil, err
	}

	first := slices.IndexFunc(rows, func(r csvRow) bool { return slices.ContainsFunc(r.cells[1:], isRoundTrip) })
	if first < 0 {
		return nil, errNoTable
	}

	table := csvTable{trips: RoundTrips{}, decimalComma: separator == ';'}
	if isMatrix(rows[:first], rows[first]) {
		err = table.addMatrix(rows[:first], rows[first:])
	} else {
		err = table.addPairs(rows[:first], rows[first:])
	}

	if err == nil && len(table.trips) == 0 {
		err = errNoTable
	}
	return table.trips, err
}

// isMatrix reports whether the second cell of a table's first row holds a round trip rather than a region. A matrix
// with an invalid cell there still has the row's region in its header, and no letter at the start of that cell.
func isMatrix(above []csvRow, first csvRow) bool {
	second := first.cells[1]
	if isRoundTrip(second) || notMeasured.MatchString(second) {
		return true
	}
	namesRow := func(header csvRow) bool { return slices.Contains(header.cells, first.cells[0]) }
	return slices.ContainsFunc(above, namesRow) && strings.IndexFunc(second, unicode.IsLetter) != 0
}

// separatorOf returns the most frequent of the separators that spreadsheets write.
func separatorOf(text []byte) rune {
	count := func(separator rune) int { return bytes.Count(text, []byte(string(separator))) }
	return slices.MaxFunc([]rune{'\t', ';', ','}, func(a, b rune) int { return count(a) - count(b) })
}

// readRows returns the rows that have at least two cells with text, without the empty columns to the left of all.
func readRows(text []byte, separator rune) (rows []csvRow, err error) {
	reader := csv.NewReader(bytes.NewReader(text))
	reader.Comma = separator
	reader.FieldsPerRecord = -1
	reader.TrimLeadingSpace = separator != '\t'

	margin := len(text)
	for {
		cells, err := reader.Read()
		if errors.Is(err, io.EOF) {
			break
		} else if syntax, ok := errors.AsType[*csv.ParseError](err); ok {
			return nil, &textfile.Error{Line: syntax.StartLine, Err: syntax.Err}
		} else if err != nil {
			return nil, err
		}

		var filled []int
		for i, cell := range cells {
			cells[i] = strings.Join(strings.Fields(cell), " ")
			if cells[i] != "" {
				filled = append(filled, i)
			}
		}
		if len(filled) >= 2 && !strings.HasPrefix(cells[0], "# ") {
			line, _ := reader.FieldPos(0)
			rows = append(rows, csvRow{line, cells})
			margin = min(margin, filled[0])
		}
	}

	for i := range rows {
		rows[i].cells = rows[i].cells[margin:]
	}
	return rows, nil
}

func isRoundTrip(cell string) bool {
	return new(tableCell).UnmarshalText([]byte(strings.Replace(cell, ",", ".", 1))) == nil
}

// width returns the number of cells up to the last one with text.
func (r csvRow) width() int {
	n := len(r.cells)
	for n > 0 && r.cells[n-1] == "" {
		n--
	}
	return n
}

// csvTable collects the cells of a file.
type csvTable struct {
	trips        RoundTrips
	decimalComma bool // a comma in a number is certainly one
}

// addMatrix adds the rows from the first one with a round trip. above has the earlier ones, such as the header, or the
// first row of a triangular table.
func (t csvTable) addMatrix(above, rows []csvRow) error {
	isName := func(cell string) bool { return !notMeasured.MatchString(cell) }
	above = slices.DeleteFunc(above, func(r csvRow) bool { return !slices.ContainsFunc(r.cells[1:], isName) })
	if len(above) == 0 {
		return rows[0].errorf("found round trips, but no row of regions above them")
	}

	header := above[len(above)-1]
	columns := header.width()
	for _, row := range rows {
		// An omitted cell would shift the later ones to other regions.
		if len(row.cells) < columns || row.width() > columns {
			return row.errorf("the row has %d cells, but the header in line %d has %d: keep empty cells, also the "+
				"header's first one", len(row.cells), header.line, columns)
		}
		for i := 1; i < columns; i++ {
			if err := t.add(row, row.cells[0], header.cells[i], row.cells[i]); err != nil {
				return err
			}
		}
	}
	return nil
}

// addPairs is like addMatrix for the columns from, to and ms. Pairs that were not measured can follow the header.
func (t csvTable) addPairs(above, rows []csvRow) error {
	const columns = 3
	for _, header := range above {
		if header.width() == columns && otherUnit.MatchString(header.cells[2]) {
			return header.errorf("the column %.40q is not in milliseconds: convert it", header.cells[2])
		}
	}

	for _, row := range rows {
		if row.width() > columns {
			return row.errorf("the row has %d cells, and its second one, %.40q, is not a round trip: want only the "+
				"columns from, to and ms, or a column for each region", row.width(), row.cells[1])
		}
		if row.width() < columns { // the pair was not measured
			continue
		}
		if err := t.add(row, row.cells[0], row.cells[1], row.cells[2]); err != nil {
			return err
		}
	}
	return nil
}

// add adds a cell, unless it is empty or 0. Azure writes 0 for a pair that it has not measured.
func (t csvTable) add(row csvRow, from, to, text string) error {
	if notMeasured.MatchString(text) {
		return nil
	}
	if !t.decimalComma && groupedThousands.MatchString(text) {
		return row.errorf("%.40q is ambiguous: write it with a decimal point, and without other separators", text)
	}

	var cell tableCell
	err := cell.UnmarshalText([]byte(strings.Replace(text, ",", ".", 1)))
	switch trip := Duration(cell); {
	case err != nil:
		return row.errorf("from %.40q to %.40q: %w", from, to, err)
	case trip == 0:
	case from == "" || to == "":
		return row.errorf("the round trip %.40q lacks the name of a region", text)
	case t.trips.has(from, to) && t.trips[from][to] != trip:
		return row.errorf("a second round trip from %.40q to %.40q: keep either %s or %s",
			from, to, t.trips[from][to], trip)
	default:
		t.trips.set(from, to, trip)
	}
	return nil
}
