package result

import (
	"os"
	"path/filepath"
)

// Size limits for the files that Open reads into memory. In a study of several hours, the largest JSON file is about
// 300 KB and the largest CSV file is 8 MB.
const (
	documentBytesMax = 16 << 20
	tableBytesMax    = 512 << 20
)

// checkSizes rejects oversized files before they are read.
func checkSizes(dir string) error {
	for _, bound := range []struct {
		most  int64
		names []string
	}{
		{documentBytesMax, []string{ManifestFile, SummaryFile, CalibrationFile, ScenarioFile, ElectionsFile, ChecksumsFile}},
		{tableBytesMax, []string{
			TrialsFile, TimelineFile, StagesFile, EventsFile, ExchangeFile, SaturationFile, ElectionsTrialsFile,
			ElectionsHoursFile,
		}},
	} {
		for _, name := range bound.names {
			info, err := os.Stat(filepath.Join(dir, name))
			if err == nil && info.Size() > bound.most {
				return fileErrorf(name, 0, "", "it has %d MiB: want at most %d", info.Size()>>20, bound.most>>20)
			}
		}
	}

	return nil // the readers report missing or unreadable files
}
