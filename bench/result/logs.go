package result

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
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

// logsOmittedFile, in LogsDir, says that the limit was reached.
const logsOmittedFile = "OMITTED"

// WriteLog stores the log of a node in one run, without the known secrets. Once the logs of the result have reached
// their limit, it only records that.
func (w *Writer) WriteLog(run string, node uint64, text string) error {
	if text == "" {
		return nil
	}

	name := path.Join(run, fmt.Sprintf("node-%d.log", node))
	if w.logBytes >= logsBytesMax {
		name, text = logsOmittedFile, fmt.Sprintf("The logs of later runs are omitted, because these have %d MiB.\n",
			logsBytesMax>>20)
	}
	return w.writeLog(name, []byte(w.redactor.Text(text)))
}

// CopyLogs takes over the logs of the result in dir, if it has any.
func (w *Writer) CopyLogs(dir string) error {
	return EachLog(dir, w.writeLog)
}

func (w *Writer) writeLog(name string, text []byte) error {
	w.logBytes += len(text)
	file := filepath.Join(w.dir, LogsDir, name)
	if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, text, 0o644)); err != nil {
		return fmt.Errorf("keep a server's log: %w", err)
	}
	return nil
}

// EachLog calls do for each file in the LogsDir of the result in dir, with its name below that directory.
func EachLog(dir string, do func(name string, text []byte) error) error {
	logs := os.DirFS(filepath.Join(dir, LogsDir))
	return fs.WalkDir(logs, ".", func(name string, entry fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err != nil || !entry.Type().IsRegular() {
			return err
		}

		text, err := fs.ReadFile(logs, name)
		if err != nil {
			return err
		}
		return do(name, text)
	})
}
