package stored

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
)

// The samples, which are data directories that earlier releases wrote. Each is named after the release's commit.
const (
	First   = "e8195fe"
	Second  = "5bacaed7"
	Third   = "ea6dfe55"
	Fourth  = "dd7037bf"
	Fifth   = "46b49023"
	Sixth   = "740d5ca0"
	Seventh = "6cb66f77"
	Eighth  = "12b2229f"
	Ninth   = "85e6ce49"
)

// All returns the names of all samples, oldest first.
func All() []string {
	return []string{First, Second, Third, Fourth, Fifth, Sixth, Seventh, Eighth, Ninth}
}

const (
	dataFile = "data.tar.gz.gz"
	wantFile = "want.json"
)

//go:embed testdata
var samples embed.FS

// Want is the expected content of a sample, as reported by the release that wrote it.
type Want struct {
	// StateHash is the hash of the state machine, see package kv.
	StateHash string `json:"state_hash"`
	// ClusterID is empty if the release had no cluster IDs.
	ClusterID string `json:"cluster_id,omitempty"`
	// Members holds the IDs of all voters.
	Members []uint64 `json:"members"`
	// Keys holds all keys with their values. Gone lists some deleted keys.
	Keys map[string]string `json:"keys"`
	Gone []string          `json:"gone"`
	// Session is the ID of a client session, and Replies are its unacknowledged replies. If the client resends those
	// commands, it must get the same replies, and the commands must not run again.
	Session string  `json:"session"`
	Replies []Reply `json:"replies"`
}

// Reply is a command and the first line of its reply.
type Reply struct {
	Command string `json:"command"`
	Reply   string `json:"reply"`
}

// ReadWant returns the expected content of a sample.
func ReadWant(sample string) (w Want, err error) {
	text, err := ReadFile(sample, wantFile)
	if err != nil {
		return w, err
	}
	return w, json.Unmarshal(text, &w)
}

// ReadFile returns a file that is stored next to a sample's archive.
func ReadFile(sample, name string) ([]byte, error) {
	return samples.ReadFile(path.Join("testdata", sample, name))
}

// Unpack extracts a sample's archive into dir, which must exist.
func Unpack(sample, dir string) error {
	data, err := ReadFile(sample, dataFile)
	if err != nil {
		return err
	}

	outer, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return fmt.Errorf("unpack %s: %w", sample, err)
	}

	inner, err := gzip.NewReader(outer)
	if err != nil {
		return fmt.Errorf("unpack %s: %w", sample, err)
	}

	archive := tar.NewReader(inner)
	for {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			err = unpackOne(filepath.Join(dir, filepath.FromSlash(header.Name)), header, archive)
		}
		if err != nil {
			return fmt.Errorf("unpack %s: %w", sample, err)
		}
	}
}

func unpackOne(to string, header *tar.Header, content io.Reader) error {
	if header.Typeflag == tar.TypeDir {
		return os.MkdirAll(to, 0o755)
	}
	file, err := os.OpenFile(to, os.O_CREATE|os.O_WRONLY|os.O_EXCL, header.FileInfo().Mode())
	if err != nil {
		return err
	}
	_, err = io.Copy(file, content)
	return errors.Join(err, file.Close())
}
