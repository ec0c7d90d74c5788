package contract

import (
	"bytes"
	"compress/gzip"
	"encoding/csv"
	"encoding/json"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// varying matches the parts of file names that depend on the measurement: the trial that a chart shows as an example,
// and the attempts of a search.
var varying = regexp.MustCompile(`(space-time-leader-kill-|~point)[^.]*`)

// Files returns the files of dir that match a pattern, and the columns of the CSV files among them.
func Files(t testing.TB, dir string, patterns ...string) (names []string) {
	t.Helper()
	for _, pattern := range patterns {
		files, err := fs.Glob(os.DirFS(dir), pattern)
		must(t, err)
		for _, file := range files {
			name := "file " + varying.ReplaceAllString(file, "${1}N")
			names = append(names, name)
			if !strings.HasSuffix(strings.TrimSuffix(file, ".gz"), ".csv") {
				continue
			}
			columns, err := table(t, dir, file).Read()
			must(t, err)
			for _, column := range columns {
				names = append(names, name+" column "+column)
			}
		}
	}

	return names
}

// Result returns the files and columns of a result directory, without its report.
func Result(t testing.TB, dir string) []string {
	t.Helper()
	return Files(t, dir, "*.*", "SHA256SUMS", "history/*")
}

// Charts returns the data files of a page's charts, and their columns.
func Charts(t testing.TB, dir string) []string {
	t.Helper()
	return Files(t, dir, "figures/*.csv")
}

// Exports returns the arms and metrics in the CI files, benchfmt.txt and summary.csv of a result.
func Exports(t testing.TB, dir string) (names []string) {
	t.Helper()
	for _, better := range []string{"smaller", "bigger"} {
		var entries []struct{ Name, Unit string }
		must(t, json.Unmarshal(read(t, dir, "ci-"+better+"-is-better.json"), &entries))
		for _, e := range entries {
			names = append(names, "ci-"+better+" "+e.Name+" in "+e.Unit)
		}
	}

	for line := range strings.Lines(string(read(t, dir, "benchfmt.txt"))) {
		if !strings.HasPrefix(line, "Benchmark") {
			continue
		}
		fields := strings.Fields(line)
		name := fields[0][:strings.LastIndex(fields[0], "-")] // without GOMAXPROCS
		kind, _, _ := strings.Cut(name, "/")
		names = append(names, "benchfmt "+name)
		for i := 3; i < len(fields); i += 2 {
			names = append(names, "benchfmt "+kind+" unit "+fields[i])
		}
	}

	rows, err := table(t, dir, "summary.csv").ReadAll()
	must(t, err)
	for _, row := range rows[1:] {
		if row[0] != "" {
			names = append(names, "summary.csv arm "+row[0])
		}
		names = append(names, "summary.csv metric "+row[1]+" "+row[3]+" in "+row[5])
	}
	return names
}

// AB returns the files and metrics of a result of raftmark ab.
func AB(t testing.TB, dir string) []string {
	t.Helper()
	var report struct{ Metrics []struct{ Name string } }
	must(t, json.Unmarshal(read(t, dir, "ab.json"), &report))
	names := Files(t, dir, "*.*")
	for _, m := range report.Metrics {
		names = append(names, "metric "+m.Name)
	}
	return names
}

// Latest returns the directory of each scenario's latest result in a directory of results. An older one can lack the
// data of newer metrics. Latest ignores results of --system, whose arms are the systems.
func Latest(t testing.TB, dir string) map[string]string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "*", "manifest.json"))
	must(t, err)

	latest := map[string]string{}
	for _, file := range files {
		var manifest struct {
			Name    string
			Systems []any
		}
		must(t, json.Unmarshal(read(t, "", file), &manifest))
		if len(manifest.Systems) == 0 {
			latest[manifest.Name] = filepath.Dir(file)
		}
	}
	return latest
}

func read(t testing.TB, dir, file string) []byte {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(dir, file))
	must(t, err)
	return data
}

func table(t testing.TB, dir, file string) *csv.Reader {
	t.Helper()
	var in io.Reader = bytes.NewReader(read(t, dir, file))
	if strings.HasSuffix(file, ".gz") {
		var err error
		in, err = gzip.NewReader(in)
		must(t, err)
	}
	r := csv.NewReader(in)
	r.Comment = '#'
	return r
}
