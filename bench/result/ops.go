package result

import (
	"bufio"
	"compress/gzip"
	"errors"
	"io"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
)

// Ops reads and validates ops.csv.gz row by row. The sequence is empty if the file is missing, and ends after an error.
func (r *Result) Ops() iter.Seq2[OpRow, error] {
	return func(yield func(OpRow, error) bool) {
		file, err := os.Open(filepath.Join(r.Dir, OpsFile))
		if errors.Is(err, fs.ErrNotExist) {
			return
		}
		if err != nil {
			yield(OpRow{}, err)
			return
		}
		defer file.Close()

		unzipped, err := gzip.NewReader(bufio.NewReaderSize(file, 1<<16))
		if err != nil {
			yield(OpRow{}, fileErrorf(OpsFile, 0, "", "not a gzip file: %w", err))
			return
		}

		decoder, err := newCSVDecoder[OpRow](OpsFile, unzipped)
		if err != nil {
			yield(OpRow{}, err)
			return
		}
		r.yieldOps(decoder, yield)
	}
}

func (r *Result) yieldOps(decoder *csvDecoder[OpRow], yield func(OpRow, error) bool) {
	var row OpRow
	for {
		err := decoder.decode(&row)
		if err == io.EOF { //nolint:errorlint // the decoder's bare EOF
			return
		}
		if err == nil {
			err = r.checkOp(decoder.line, &row)
		}
		if err != nil {
			yield(OpRow{}, err)
			return
		}
		if !yield(row, nil) {
			return
		}
	}
}

func (r *Result) checkOp(line int, row *OpRow) error {
	if !r.arms[row.Arm] {
		return unknownArm(OpsFile, line, row.Arm)
	}

	switch row.Outcome {
	case "ok", "failed", "unknown", "shed":
	default:
		return fileErrorf(OpsFile, line, "outcome", "%q is not ok, failed, unknown or shed", row.Outcome)
	}

	if row.Outcome == "ok" && row.DoneUs < 0 {
		return fileErrorf(OpsFile, line, "done_us", "%d, but the outcome is ok", row.DoneUs)
	}
	if row.SampledOneIn < 1 {
		return fileErrorf(OpsFile, line, "sampled_one_in", "%d < 1", row.SampledOneIn)
	}
	return nil
}
