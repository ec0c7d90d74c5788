package result

import (
	"compress/gzip"
	"errors"
	"fmt"
	"io"
)

// OpRowBytes estimates the compressed size of a row of ops.csv.gz.
const OpRowBytes = 25

// OpsEncoder writes operations in the format of ops.csv.gz. Its memory does not depend on their number.
type OpsEncoder struct {
	zip     *gzip.Writer
	encoder *csvEncoder[OpRow]
	row     OpRow // saves an allocation per row
	rows    int
}

// NewOpsEncoder returns an encoder that writes to w.
func NewOpsEncoder(w io.Writer) (*OpsEncoder, error) {
	// Use the fastest compression level: the rows are written between measurements, and are mostly digits.
	zip, err := gzip.NewWriterLevel(w, gzip.BestSpeed)
	if err != nil {
		return nil, err
	}
	encoder, err := newCSVEncoder[OpRow](zip)
	return &OpsEncoder{zip: zip, encoder: encoder}, err
}

// Write adds a row.
func (o *OpsEncoder) Write(row OpRow) error {
	o.row = row
	o.rows++
	if err := o.encoder.encode(&o.row); err != nil {
		return fmt.Errorf("row %d: %w", o.rows, err)
	}
	return nil
}

// Close writes the remaining rows, and the checksum without which gzip reports a truncated file.
func (o *OpsEncoder) Close() error {
	if err := o.encoder.flush(); err != nil {
		return err
	}
	return o.zip.Close()
}

// OpsWriter streams ops.csv.gz to disk.
type OpsWriter struct {
	stream
	encoder *OpsEncoder
}

// NewOpsWriter starts ops.csv.gz. The file appears at Close.
func (w *Writer) NewOpsWriter() (*OpsWriter, error) {
	file, err := w.stream(OpsFile)
	if err != nil {
		return nil, err
	}
	encoder, err := NewOpsEncoder(file.buffered)
	if err != nil {
		return nil, file.end(err)
	}
	return &OpsWriter{stream: file, encoder: encoder}, nil
}

// Write adds a row.
func (o *OpsWriter) Write(row OpRow) error {
	if err := o.encoder.Write(row); err != nil {
		return fmt.Errorf("write %s: %w", OpsFile, err)
	}
	return nil
}

// Sync waits until the file has no dirty pages, whose writeback would delay the fsyncs of a later run.
func (o *OpsWriter) Sync() error {
	if err := errors.Join(o.buffered.Flush(), o.file.file.Sync()); err != nil {
		return fmt.Errorf("write %s: %w", OpsFile, err)
	}
	return nil
}

// Bytes returns the size of the file so far, or 0 if that is unknown. It may be called concurrently with Write.
func (o *OpsWriter) Bytes() int64 {
	info, err := o.file.file.Stat()
	if err != nil {
		return 0
	}
	return info.Size()
}

// Close commits the file.
func (o *OpsWriter) Close() error { return o.end(o.encoder.Close()) }
