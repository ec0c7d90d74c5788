package check

import (
	"bufio"
	"cmp"
	"compress/gzip"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/andybalholm/brotli"

	"github.com/raftmark/raftmark/internal/textfile"
	"github.com/raftmark/raftmark/loadgen"
)

// The history file is CSV, compressed with gzip, or with Brotli once published. A comment line with the schema version
// and the number of dropped operations is followed by one row per operation. Times are microseconds on the load
// generator's clock, and -1 means never. Send times are rounded down and completion times up, so that rounding adds no
// ordering constraints. Values are stored as IDs.
//
//	# raftmark.history/1 dropped=0
//	seq,kind,key,value,sent_us,done_us,outcome
//	17,set,a1b2c3:000000000004,a1b2c30000000011,1030211,1031877,ok
//
// The value of an incr, and of a counter's final read, is the count. The value of a cas is "old>new". A cas whose
// comparison failed has the kind cas-refused. A history of pipelined commands also has the columns round and
// connection.
const (
	fileSchema  = "raftmark.history/1"
	kindFinal   = "final"
	kindRefused = "cas-refused"
)

// ErrNotHistory is returned for a file that is not a history or has an unsupported version.
var ErrNotHistory = errors.New("not a " + fileSchema + " file")

const keyColumn, roundColumn, connectionColumn = 2, 7, 8

func fileColumns(pipelined bool) []string {
	columns := []string{"seq", "kind", "key", "value", "sent_us", "done_us", "outcome"}
	if pipelined {
		return append(columns, "round", "connection")
	}
	return columns
}

func headerRow(pipelined bool) string { return strings.Join(fileColumns(pipelined), ",") + "\n" }

// WriteFile writes h to path.
func (h *History) WriteFile(path string) (err error) {
	f, err := os.Create(path)
	if err != nil {
		return fmt.Errorf("create history: %w", err)
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	buffered := bufio.NewWriterSize(f, 1<<16)
	if err := h.Write(buffered); err != nil {
		return fmt.Errorf("write history %s: %w", path, err)
	}
	return buffered.Flush()
}

// Write writes h to w.
func (h *History) Write(w io.Writer) error {
	return write(w, func() int64 { return h.Dropped }, h.Pipelined(), slices.Values(h.Ops))
}

// WriteTraces writes the history of a load and its final reads to out, without holding it in memory. w is the load's
// effective workload. If stored operations cannot be read, it returns an error, and [Read] finds the output incomplete.
func WriteTraces(out io.Writer, load, final *loadgen.Trace, w loadgen.Workload) error {
	return write(out, func() int64 { return load.Dropped() + final.Dropped() }, false, func(yield func(Op) bool) {
		for _, trace := range []*loadgen.Trace{load, final} {
			for e := range trace.Between(-loadgen.Forever, loadgen.Forever) {
				if !yield(opOf(e, trace.Run(), w.Key(e.Key), trace == final)) {
					return
				}
			}
		}
	})
}

func write(w io.Writer, dropped func() int64, pipelined bool, ops iter.Seq[Op]) error {
	zipped, err := gzip.NewWriterLevel(w, gzip.BestSpeed)
	if err != nil {
		return err
	}

	declared := dropped()
	if _, err := fmt.Fprintf(zipped, "# %s dropped=%d\n", fileSchema, declared); err != nil {
		return err
	}

	table := bufio.NewWriterSize(zipped, 1<<16)
	if _, err := table.WriteString(headerRow(pipelined)); err != nil {
		return err
	}

	for op := range ops {
		if _, err := table.Write(op.appendRow(table.AvailableBuffer())); err != nil {
			return err
		}
	}

	err = table.Flush()
	if dropped() > declared { // omit the gzip trailer, so that the file reads as truncated
		return errors.Join(errors.New("the history is incomplete: stored operations could not be read"), zipped.Flush())
	}
	return errors.Join(err, zipped.Close())
}

// appendRow appends the operation as a CSV row. An hour has tens of millions, for which encoding/csv is too slow.
func (op *Op) appendRow(b []byte) []byte {
	kind, value := op.columns()
	b = append(append(strconv.AppendUint(b, op.Seq, 10), ','), kind...)
	b = appendText(appendText(b, op.Key), value)
	b = appendMicroseconds(appendMicroseconds(b, op.Sent, 0), op.Done, time.Microsecond-1)
	b = append(append(b, ','), op.Outcome.String()...)
	if op.Round > 0 {
		b = fmt.Appendf(b, ",%d,%d", op.Round, op.Connection)
	}
	return append(b, '\n')
}

// appendText appends a comma and a field, which it quotes if necessary.
func appendText(b []byte, text string) []byte {
	for i := range len(text) {
		if c := text[i]; c == ',' || c == '"' || c == '\n' || c == '\r' {
			return append(b, `,"`+strings.ReplaceAll(text, `"`, `""`)+`"`...)
		}
	}
	return append(append(b, ','), text...)
}

// columns returns the contents of the kind and value columns.
func (op *Op) columns() (kind, value string) {
	kind = op.Kind.String()
	value = op.Value
	if op.Kind == loadgen.CAS {
		value = op.Old + ">" + op.Value
	}
	switch {
	case op.Final:
		kind = kindFinal
	case op.refused():
		kind = kindRefused
	}
	return kind, value
}

// setKind is the inverse of columns. The outcome must already be set.
func (op *Op) setKind(kind string) error {
	switch kind {
	case loadgen.Get.String():
	case loadgen.Set.String():
		op.Kind = loadgen.Set
	case loadgen.Incr.String():
		op.Kind = loadgen.Incr
	case loadgen.CAS.String(), kindRefused:
		op.Kind = loadgen.CAS
		op.Swapped = kind != kindRefused && op.Outcome == loadgen.OK
		var whole bool
		op.Old, op.Value, whole = strings.Cut(op.Value, ">")
		if !whole {
			return fmt.Errorf("value = %q of a %s: want old>new", op.Old, kind)
		}
	case kindFinal:
		op.Final = true
	default:
		return fmt.Errorf("kind = %q: want get, set, incr, cas, %s or %s", kind, kindRefused, kindFinal)
	}

	return nil
}

// appendMicroseconds appends a comma and a time.
func appendMicroseconds(b []byte, at, roundUp time.Duration) []byte {
	if at < 0 {
		return append(b, ",-1"...)
	}
	return strconv.AppendInt(append(b, ','), int64((at+roundUp)/time.Microsecond), 10)
}

// ReadLimits bounds the memory used to read a history. Each operation takes about 300 B, and a small compressed file
// can contain many operations.
type ReadLimits struct {
	// OpsMax is the maximum number of operations to read. Further operations count as dropped, so no check returns ok.
	// Default 8<<20 (about 2.5 GB).
	OpsMax int
}

// WithDefaults returns a copy with every zero field at its default.
func (l ReadLimits) WithDefaults() ReadLimits {
	l.OpsMax = cmp.Or(l.OpsMax, 8<<20)
	return l
}

// Validate returns all validation errors. Call it after WithDefaults.
func (l ReadLimits) Validate() error {
	if l.OpsMax < 1 {
		return fmt.Errorf("OpsMax = %d: want above 0", l.OpsMax)
	}
	return nil
}

// lineLimiter reads from r and fails on an overlong row. Valid keys and values are short.
type lineLimiter struct {
	r       io.Reader
	records textfile.Records
	cut     bool // the file is truncated: its writer was killed, or the disk was full
}

// Read implements io.Reader.
func (s *lineLimiter) Read(p []byte) (int, error) {
	n, err := s.r.Read(p)
	s.cut = s.cut || errors.Is(err, io.ErrUnexpectedEOF)
	if long := s.records.Check(p[:n]); long != nil {
		return 0, fmt.Errorf("%w: %w", ErrNotHistory, long)
	}
	return n, err
}

// ReadFile reads the history at path.
func ReadFile(path string, limits ReadLimits) (*History, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("open history: %w", err)
	}
	defer f.Close()
	h, err := Read(bufio.NewReaderSize(f, 1<<16), limits)
	if err != nil {
		return nil, fmt.Errorf("read history %s: %w", path, err)
	}
	return h, nil
}

// Read reads a history from r. If the input is truncated, it returns the complete rows and counts one dropped
// operation.
func Read(r io.Reader, limits ReadLimits) (*History, error) {
	limits = limits.WithDefaults()
	if err := limits.Validate(); err != nil {
		return nil, err
	}
	h, _, err := read(r, limits, part{}, false)
	return h, err
}

// read reads the operations in partition p and returns their number. If count is set, that number includes operations
// beyond limits.OpsMax.
func read(r io.Reader, limits ReadLimits, p part, count bool) (h *History, ops int64, err error) {
	unpacked, err := unpack(r)
	if err != nil {
		return nil, 0, fmt.Errorf("%w: %w", ErrNotHistory, err)
	}

	lines := &lineLimiter{r: unpacked}
	text := bufio.NewReader(lines)
	first, err := text.ReadString('\n')
	if err != nil {
		return nil, 0, fmt.Errorf("%w: %w", ErrNotHistory, err)
	}

	h = &History{}
	if _, err := fmt.Sscanf(first, "# "+fileSchema+" dropped=%d\n", &h.Dropped); err != nil {
		return nil, 0, fmt.Errorf("%w: it begins with %.40q", ErrNotHistory, first)
	}

	table := csv.NewReader(text)
	table.ReuseRecord = true
	strs := map[string]string{} // interns keys and IDs, which repeat often
	for row := 0; ; row++ {
		record, err := table.Read()
		switch {
		case errors.Is(err, io.EOF):
			return h, ops, nil
		case err != nil && lines.cut:
			h.Dropped++ // at least one operation is missing
			return h, ops, nil
		case err != nil:
			return nil, 0, err
		case row == 0:
			pipelined := len(record) > roundColumn
			if got, want := strings.Join(record, ","), strings.Join(fileColumns(pipelined), ","); got != want {
				return nil, 0, fmt.Errorf("%w: columns %s, want %s", ErrNotHistory, got, want)
			}
			continue
		case len(record) > roundColumn && !p.has(record[roundColumn]),
			len(record) <= roundColumn && !p.has(record[keyColumn]):
			continue
		}

		ops++
		if len(h.Ops) == limits.OpsMax {
			h.Dropped++ // at least one operation is missing
			if !count {
				return h, ops, nil
			}
			continue
		}

		op, err := parseRow(record, strs)
		if err != nil {
			return nil, 0, fmt.Errorf("row %d: %w", row, err)
		}
		h.Ops = append(h.Ops, op)
	}
}

// unpack decompresses a gzip or brotli stream. Brotli has no magic bytes, so it is the fallback.
func unpack(r io.Reader) (io.Reader, error) {
	packed := bufio.NewReader(r)
	if magic, _ := packed.Peek(2); string(magic) == "\x1f\x8b" {
		return gzip.NewReader(packed)
	}
	text := bufio.NewReader(brotli.NewReader(packed))
	if _, err := text.Peek(1); err != nil {
		return nil, fmt.Errorf("neither gzip nor brotli: %w", err)
	}
	return text, nil
}

func parseRow(record []string, strs map[string]string) (op Op, err error) {
	var faults []error
	number := func(column int) int64 {
		n, err := strconv.ParseInt(record[column], 10, 64)
		if err != nil {
			faults = append(faults, fmt.Errorf("%s = %q: want a number", fileColumns(true)[column], record[column]))
		}
		return n
	}

	instant := func(column int) time.Duration {
		us := number(column)
		if us < 0 {
			return -1
		}
		return time.Duration(us) * time.Microsecond
	}

	text := func(column int) string {
		s, ok := strs[record[column]]
		if !ok {
			s = strings.Clone(record[column])
			strs[s] = s
		}
		return s
	}
	op = Op{Seq: uint64(number(0)), Key: text(2), Value: text(3), Sent: instant(4), Done: instant(5)}

	ordinal := func(column int) uint32 {
		n, err := strconv.ParseUint(record[column], 10, 32)
		if err != nil || n == 0 {
			faults = append(faults, fmt.Errorf("%s = %q: want a number from 1", fileColumns(true)[column], record[column]))
		}
		return uint32(n)
	}

	if len(record) > roundColumn {
		op.Round, op.Connection = ordinal(roundColumn), ordinal(connectionColumn)
	}

	known := false
	for outcome := loadgen.OK; outcome <= loadgen.Shed; outcome++ {
		if record[6] == outcome.String() {
			op.Outcome = outcome
			known = true
		}
	}

	if !known {
		faults = append(faults, fmt.Errorf("outcome = %q: want ok, failed, unknown or shed", record[6]))
	}
	if err := op.setKind(record[1]); err != nil {
		faults = append(faults, err)
	}
	return op, errors.Join(faults...)
}
