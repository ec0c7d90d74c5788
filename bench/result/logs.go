package result

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// LogsDir is the subdirectory of a result that has the servers' logs. SHA256SUMS does not list them, so they can be
// deleted, and are not published.
const LogsDir = "logs"

const (
	// LogEndBytes is how much a result keeps of each end of a log.
	LogEndBytes = 256 << 10
	// logsBytesMax is the size from which a result takes no further logs.
	logsBytesMax = 32 << 20
)

// WriteLog stores the log of a node in one run, without the known secrets. It does nothing once the logs of the result
// have reached their limit.
func (w *Writer) WriteLog(run string, node uint64, text string) error {
	if !w.logsCounted { // a resumed result has those of its earlier rounds
		w.logBytes = sizeBelow(filepath.Join(w.dir, LogsDir))
		w.logsCounted = true
	}
	if text == "" || w.logBytes >= logsBytesMax {
		return nil
	}

	text = w.redactor.Text(text)
	w.logBytes += int64(len(text))
	dir := filepath.Join(w.dir, LogsDir, run)
	name := filepath.Join(dir, fmt.Sprintf("node-%d.log", node))
	if err := errors.Join(os.MkdirAll(dir, 0o755), os.WriteFile(name, []byte(text), 0o644)); err != nil {
		return fmt.Errorf("keep the log of node %d: %w", node, err)
	}
	return nil
}

// sizeBelow returns the size of the readable files below dir.
func sizeBelow(dir string) (bytes int64) {
	_ = fs.WalkDir(os.DirFS(dir), ".", func(_ string, entry fs.DirEntry, err error) error { // dir may not exist
		if err != nil {
			return err
		}
		if info, err := entry.Info(); err == nil && !entry.IsDir() {
			bytes += info.Size()
		}
		return nil
	})
	return bytes
}
