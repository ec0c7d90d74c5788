package check

import (
	"bufio"
	"cmp"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/raftmark/raftmark/internal/outfile"
	"github.com/raftmark/raftmark/loadgen"
)

// headerFormat is the first line of a streamed history, whose dropped count is not known until the end. The line has a
// fixed length and is a separate, uncompressed gzip member, so that it can be overwritten in place.
const headerFormat = "# " + fileSchema + " dropped=%020d\n"

// Writer streams a history to a file during the run, so that memory does not limit its length. Until Close, the header
// states that operations are missing.
type Writer struct {
	run      uint64
	workload loadgen.Workload

	file   *outfile.File // the header of a regular file can be overwritten
	begun  bool
	broken bool // a write failed

	buffered *bufio.Writer
	zipped   *gzip.Writer
	table    *bufio.Writer // nil between gzip members
}

// Create opens path for the history of the run with the given seed. w is the workload, with defaults applied. An
// existing file is not modified until the first Write or Close.
func Create(ctx context.Context, path string, seed uint64, w loadgen.Workload) (*Writer, error) {
	file, err := outfile.Open(ctx, path)
	if err != nil {
		return nil, fmt.Errorf("create history: %w", err)
	}

	buffered := bufio.NewWriterSize(file, 1<<16)
	zipped, err := gzip.NewWriterLevel(buffered, gzip.BestSpeed)
	return &Writer{
		run:      loadgen.RunID(seed),
		workload: w,
		file:     file,
		buffered: buffered,
		zipped:   zipped,
	}, err
}

// Path returns the path of the history file.
func (w *Writer) Path() string { return w.file.Name() }

// Regular reports whether the output is a regular file, which can be read back, rather than a pipe or a device.
func (w *Writer) Regular() bool { return w.file.Regular() }

// header writes the first line.
func (w *Writer) header(to io.Writer, dropped int64) error {
	zipped, err := gzip.NewWriterLevel(to, gzip.NoCompression)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(zipped, headerFormat, dropped)
	return errors.Join(err, zipped.Close())
}

// begin truncates the file and writes the header and the column names.
func (w *Writer) begin() error {
	w.begun = true
	missing := int64(0)
	if w.Regular() {
		missing = 1
	}
	if err := w.file.Empty(); err != nil {
		return err
	}
	if err := w.header(w.buffered, missing); err != nil {
		return err
	}
	_, err := w.member().WriteString(headerRow(false))
	return err
}

// member returns the writer of the current gzip member.
func (w *Writer) member() *bufio.Writer {
	if w.table == nil {
		w.zipped.Reset(w.buffered)
		w.table = bufio.NewWriter(w.zipped)
	}
	return w.table
}

// Write appends operations. If final is set, they are final reads.
func (w *Writer) Write(entries []loadgen.Entry, final bool) error {
	if !w.begun {
		if err := w.begin(); err != nil {
			return fmt.Errorf("write history %s: %w", w.Path(), err)
		}
	}
	table := w.member()
	for i := range entries {
		op := opOf(&entries[i], w.run, w.workload.Key(entries[i].Key), final)
		if _, err := table.Write(op.appendRow(table.AvailableBuffer())); err != nil {
			return fmt.Errorf("write history %s: %w", w.Path(), err)
		}
	}
	return nil
}

// Flush writes all buffered data, after which the file is readable.
func (w *Writer) Flush() error {
	if !w.begun {
		if err := w.begin(); err != nil {
			return fmt.Errorf("write history %s: %w", w.Path(), err)
		}
	}
	if w.table == nil {
		return nil
	}

	err := cmp.Or(w.table.Flush(), w.zipped.Close(), w.buffered.Flush()) // later errors follow from the first
	w.table = nil
	if err != nil {
		w.broken = true
		return fmt.Errorf("write history %s: %w", w.Path(), err)
	}
	return nil
}

// Close completes the file and records the number of dropped operations.
func (w *Writer) Close(dropped int64) error {
	err := w.Flush()
	if w.broken {
		dropped = max(1, dropped) // at least one operation is missing
	}
	switch {
	case err != nil: // the header still states that operations are missing
	case w.Regular():
		err = w.header(&writerAt{w.file, 0}, dropped)
	case dropped > 0: // the header cannot be rewritten, so make the stream look truncated
		w.zipped.Reset(w.buffered)
		err = cmp.Or(w.zipped.Flush(), w.buffered.Flush())
	}
	return errors.Join(err, w.file.Close())
}

// Abandon closes a file that was never written to, and removes it if Create created it.
func (w *Writer) Abandon() error { return w.file.Abandon() }

// writerAt writes sequentially, starting at an offset.
type writerAt struct {
	to io.WriterAt
	at int64
}

// Write implements io.Writer.
func (w *writerAt) Write(b []byte) (int, error) {
	n, err := w.to.WriteAt(b, w.at)
	w.at += int64(n)
	return n, err
}
