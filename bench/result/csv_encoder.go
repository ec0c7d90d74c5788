package result

import (
	"bufio"
	"fmt"
	"io"
	"math"
	"reflect"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// csvEncoder writes a header, followed by records of T. It quotes like package encoding/csv, but does not allocate a
// string per field, because a file can have billions of them.
type csvEncoder[T any] struct {
	w       *bufio.Writer
	columns []column
	row     []byte
}

func newCSVEncoder[T any](w io.Writer) (*csvEncoder[T], error) {
	e := &csvEncoder[T]{w: bufio.NewWriterSize(w, 1<<16), columns: columnsOf[T]()}
	for _, c := range e.columns {
		e.row = append(appendText(e.row, c.name), ',')
	}
	return e, e.endRow()
}

func (e *csvEncoder[T]) encode(record *T) (err error) {
	v := reflect.ValueOf(record).Elem()
	e.row = e.row[:0]
	for _, c := range e.columns {
		if e.row, err = appendField(e.row, v.Field(c.index)); err != nil {
			return fmt.Errorf("encode column %s: %w", c.name, err)
		}
		e.row = append(e.row, ',')
	}
	return e.endRow()
}

// endRow writes e.row, with a newline instead of its last comma.
func (e *csvEncoder[T]) endRow() error {
	e.row[len(e.row)-1] = '\n'
	_, err := e.w.Write(e.row)
	return err
}

func (e *csvEncoder[T]) flush() error { return e.w.Flush() }

func appendField(row []byte, v reflect.Value) ([]byte, error) {
	switch v.Kind() {
	case reflect.String:
		return appendText(row, v.String()), nil
	case reflect.Int, reflect.Int64:
		return strconv.AppendInt(row, v.Int(), 10), nil
	case reflect.Uint64:
		return strconv.AppendUint(row, v.Uint(), 10), nil
	case reflect.Float64:
		f := v.Float()
		if math.IsNaN(f) || math.IsInf(f, 0) {
			return row, fmt.Errorf("%v is not finite", f)
		}
		return strconv.AppendFloat(row, f, 'f', -1, 64), nil
	default:
		return row, fmt.Errorf("type %s has no CSV form", v.Type())
	}
}

func appendText(row []byte, text string) []byte {
	first, _ := utf8.DecodeRuneInString(text)
	quoted := unicode.IsSpace(first) || text == `\.` // PostgreSQL's end of data
	for i := 0; i < len(text) && !quoted; i++ {
		quoted = text[i] == ',' || text[i] == '"' || text[i] == '\r' || text[i] == '\n'
	}
	if !quoted {
		return append(row, text...)
	}
	return append(append(append(row, '"'), strings.ReplaceAll(text, `"`, `""`)...), '"')
}
