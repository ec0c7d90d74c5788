package pebble

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/internal/watermark"
)

// TestTablesMissingFromManifestAreSalvaged repeatedly corrupts the manifest record of the newest SSTable, in a store
// without a WAL. Pebble would delete an SSTable that its manifest does not list, so OpenEngine must first save
// (salvage) the SSTable in a new directory.
func TestTablesMissingFromManifestAreSalvaged(t *testing.T) {
	fs := vfs.NewMem()
	var out strings.Builder
	withStore := func(action func(db *pebble.DB) error) {
		t.Helper()
		db, err := OpenEngine("/kv", &pebble.Options{
			FS:                          fs,
			DisableWAL:                  true,
			FormatMajorVersion:          EngineFormat,
			DisableAutomaticCompactions: true,
			MaxOpenFiles:                openFilesMax,
			Logger:                      storage.NewFailure("engine", slog.New(slog.NewTextHandler(&out, nil))),
		})
		if err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(action(db), db.Close()); err != nil {
			t.Fatal(err)
		}
	}

	put := func(key string) {
		withStore(func(db *pebble.DB) error { return errors.Join(db.Set([]byte(key), nil, pebble.NoSync), db.Flush()) })
	}
	put("kept")

	for round := 1; round <= watermark.SalvagesMax+1; round++ {
		key := fmt.Sprintf("lost-%d", round)
		put(key)
		storeInfo, err := pebble.Peek("/kv", fs)
		if err != nil {
			t.Fatal(err)
		}

		flipBit(t, fs, storeInfo.ManifestFilename, len(readFile(t, fs, storeInfo.ManifestFilename))-2)
		withStore(func(db *pebble.DB) error {
			_, closer, err := db.Get([]byte("kept"))
			if err != nil {
				return err
			}
			return closer.Close()
		})

		salvageDir := fmt.Sprintf("/kv/salvage/%d", round)
		tableSaved := false
		names, _ := fs.List(salvageDir)
		for _, name := range names {
			tableSaved = tableSaved || (strings.HasSuffix(name, ".sst") &&
				strings.Contains(string(readFile(t, fs, salvageDir+"/"+name)), key))
		}

		salvageDirs, _ := fs.List("/kv/salvage")
		if !tableSaved || len(names) != 2 || len(salvageDirs) != min(round, watermark.SalvagesMax) ||
			!strings.Contains(out.String(), salvageDir) {
			t.Fatalf("round %d: got salvage directories %q, files %q; want the SSTable and manifest saved and logged:\n%s",
				round, salvageDirs, names, &out)
		}

		out.Reset()
		withStore(func(*pebble.DB) error { return nil })
		if got := strings.Count(out.String(), "/kv/salvage/"); got != len(salvageDirs) {
			t.Fatalf("round %d: the next OpenEngine logged %d salvage directories, want %d:\n%s", round, got, len(salvageDirs),
				&out)
		}
	}
}
