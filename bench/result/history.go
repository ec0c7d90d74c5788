package result

import (
	"bufio"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/andybalholm/brotli"
)

// Names of the input files for the safety checks. The history directory has its own checksum file, so that a result
// stays readable if the directory is removed.
const (
	HistoryDir    = "history"
	HistorySuffix = ".csv.gz" // ".csv.br" after PackHistories
	LogChainsFile = "logs.csv"
)

// LogChain is a row of history/logs.csv: the log and state hashes of one node after a run. They must be equal on all
// nodes of the run. A hash is empty if the node did not report it.
type LogChain struct {
	Arm        string `csv:"arm"`
	Run        int    `csv:"run"`
	Nodes      int    `csv:"nodes"` // the size of the cluster
	Node       uint64 `csv:"node"`
	After      uint64 `csv:"after"`
	Upto       uint64 `csv:"upto"`
	Chain      string `csv:"chain"` // the hash of the entries in (After, Upto]
	StateIndex uint64 `csv:"state_index"`
	State      string `csv:"state"` // the hash of the state machine at StateIndex
}

// WriteHistory writes the client history of one run to history/RUN.csv.gz. If a run has several workloads on disjoint
// keys, each gets its own file: history/RUN~PART.csv.gz.
func (w *Writer) WriteHistory(run, part string, fill func(io.Writer) error) error {
	if part != "" {
		run += partSeparator + part
	}
	return w.writeHistory(run+HistorySuffix, fill)
}

// RemoveHistory removes a history that w wrote. path is one of [Histories].
func (w *Writer) RemoveHistory(path string) error {
	delete(w.histories, filepath.Base(path))
	return os.Remove(path)
}

// packedHistory is the suffix of a history compressed with Brotli, which is half the size of the gzip file.
const packedHistory = ".csv.br"

// Histories returns the history files in the history directory dir.
func Histories(dir string) ([]string, error) {
	entries, err := os.ReadDir(dir)
	var paths []string
	for _, e := range entries {
		if strings.HasSuffix(e.Name(), HistorySuffix) || strings.HasSuffix(e.Name(), packedHistory) {
			paths = append(paths, filepath.Join(dir, e.Name()))
		}
	}
	return paths, err
}

// PackHistories recompresses the histories in dir for publishing, and updates their checksums.
func PackHistories(dir string) error {
	paths, err := Histories(dir)
	if err != nil {
		return fmt.Errorf("pack histories: %w", err)
	}
	for _, path := range paths {
		if plain, ok := strings.CutSuffix(path, HistorySuffix); ok {
			if err := packHistory(path, plain+packedHistory); err != nil {
				return fmt.Errorf("pack history: %w", err)
			}
		}
	}
	return writeDirChecksums(dir)
}

func packHistory(from, to string) (err error) {
	file, err := os.Open(from)
	if err != nil {
		return err
	}
	defer file.Close()

	text, err := gzip.NewReader(file)
	if err != nil {
		return err
	}

	out, err := os.Create(to)
	if err != nil {
		return err
	}

	packed := brotli.NewWriterLevel(out, brotli.BestCompression)
	_, err = io.Copy(packed, text)
	if err = errors.Join(err, packed.Close(), out.Close()); err != nil {
		return err
	}
	return os.Remove(from)
}

// partSeparator separates the run from the part in a file name. Run names never contain it.
const partSeparator = "~"

// HistoryRun returns the name of the run that a history file belongs to.
func HistoryRun(file string) string {
	run, _, _ := strings.Cut(strings.TrimSuffix(strings.TrimSuffix(file, HistorySuffix), packedHistory), partSeparator)
	return run
}

// WriteLogChains writes history/logs.csv: the rows of all runs.
func (w *Writer) WriteLogChains(rows []LogChain) error {
	return w.writeHistory(LogChainsFile, func(out io.Writer) error { return encodeCSV(out, rows) })
}

func (w *Writer) writeHistory(name string, fill func(io.Writer) error) error {
	dir := filepath.Join(w.dir, HistoryDir)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fmt.Errorf("create the history directory: %w", err)
	}
	sum, err := writeFile(dir, name, fill)
	if err == nil {
		w.histories[name] = sum
	}
	return err
}

// ReadLogChains reads logs.csv in the history directory dir. It returns no rows if the file is missing.
func ReadLogChains(dir string) ([]LogChain, error) {
	file, err := os.Open(filepath.Join(dir, LogChainsFile))
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return decodeCSV[LogChain](LogChainsFile, bufio.NewReader(file))
}

// VerifyHistories verifies the checksums of the files in the history directory dir.
func VerifyHistories(dir string) error { return verifyChecksums(dir) }
