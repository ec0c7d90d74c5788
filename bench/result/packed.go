package result

import (
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// PackedSuffix is appended to the name of a table or event file that was compressed for publishing.
const PackedSuffix = ".gz"

// ReadFile reads a file of a result or, if it is missing, its compressed version.
func ReadFile(path string) ([]byte, error) {
	data, err := os.ReadFile(path)
	if !errors.Is(err, fs.ErrNotExist) {
		return data, err
	}

	file, packedErr := os.Open(path + PackedSuffix)
	if errors.Is(packedErr, fs.ErrNotExist) {
		return nil, err
	}
	if packedErr != nil {
		return nil, packedErr
	}
	defer file.Close()

	name := filepath.Base(path) + PackedSuffix
	unzipped, err := gzip.NewReader(file)
	if err == nil {
		data, err = io.ReadAll(io.LimitReader(unzipped, tableBytesMax+1))
	}
	if err != nil {
		return nil, fileErrorf(name, 0, "", "%w", err)
	}
	if len(data) > tableBytesMax {
		return nil, fileErrorf(name, 0, "", "it has more than %d MiB unpacked", tableBytesMax>>20)
	}

	return data, nil
}

// Pack replaces a file with its compressed version.
func Pack(path string) error {
	data, err := os.ReadFile(path)
	if err != nil {
		return fmt.Errorf("pack: %w", err)
	}

	file, err := os.Create(path + PackedSuffix)
	if err != nil {
		return fmt.Errorf("pack: %w", err)
	}

	zipped, err := gzip.NewWriterLevel(file, gzip.BestCompression)
	if err == nil {
		_, err = zipped.Write(data)
		err = errors.Join(err, zipped.Close())
	}
	if err := errors.Join(err, file.Close()); err != nil {
		return fmt.Errorf("pack: %w", err)
	}
	return os.Remove(path)
}
