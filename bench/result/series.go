package result

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/raftmark/raftmark/internal/checksum"
)

// SeriesFile has one line of JSON per interval of a long run. It grows while the run is in progress.
const SeriesFile = "series.jsonl"

// AppendSeries opens SeriesFile, whose content this package does not interpret. Each write survives the death of the
// process. Close records the checksum.
func (w *Writer) AppendSeries() (io.WriteCloser, error) {
	file, err := os.OpenFile(filepath.Join(w.dir, SeriesFile), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return nil, fmt.Errorf("write %s: %w", SeriesFile, err)
	}
	return seriesFile{file, w}, nil
}

type seriesFile struct {
	*os.File
	owner *Writer
}

// Close implements io.Closer.
func (f seriesFile) Close() error {
	sum, err := checksum.File(f.Name())
	if err = errors.Join(err, f.Sync(), f.File.Close()); err != nil {
		return fmt.Errorf("write %s: %w", SeriesFile, err)
	}
	f.owner.checksums[SeriesFile] = sum
	return nil
}
