package plot

import (
	"os"
	"path/filepath"
	"runtime"

	"golang.org/x/sync/errgroup"
)

// Write creates dir, and writes each chart into it as SVG, PNG and CSV.
func Write(dir string, figures []Figure) error { return writeAll(dir, figures, true) }

// WriteVectors is like [Write], but omits the PNG files, which account for most of the output size.
func WriteVectors(dir string, figures []Figure) error { return writeAll(dir, figures, false) }

// writeAll uses all cores, because rendering a PNG takes about a hundred times as long as rendering an SVG.
func writeAll(dir string, figures []Figure, withPNG bool) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	var group errgroup.Group
	group.SetLimit(runtime.GOMAXPROCS(0))
	for _, f := range figures {
		group.Go(func() error { return writeFiles(dir, f, withPNG) })
	}
	return group.Wait()
}

func writeFiles(dir string, f Figure, withPNG bool) error {
	files := map[string][]byte{".svg": f.SVG(), ".csv": f.CSV()}
	if f.Interactive != nil {
		files[".html"] = f.Interactive
	}

	if withPNG {
		png, err := f.PNG()
		if err != nil {
			return err
		}
		files[".png"] = png
	}

	for extension, data := range files {
		if err := os.WriteFile(filepath.Join(dir, f.Name+extension), data, 0o644); err != nil {
			return err
		}
	}
	return nil
}
