package site

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"

	"github.com/raftmark/raftmark/bench/result"
)

// A digest file has three lines of JSON: a header with the version and the CRC-32 of the rest, a digest, and a preview.
//
// Raise digestVersion if existing digests must not be used any more, for example after a change to the table of results
// or to the replacement of names. The next Publish then cleans and renders the whole site.
const (
	digestFile    = "digest.jsonl"
	digestVersion = 4
	dataDigest    = result.ReportDir + "/" + digestFile // of a result or an overview
)

// digest has all that a site needs to know about a result, an overview or a comparison whose pages are up to date.
// It is derived from the results, so a missing or corrupt digest causes them to be rendered again.
type digest struct {
	// Copy is the mark of a copy in version 1; see sealedFiles.
	Copy bool `json:"copy,omitempty"`
	// Pruned is set once Options.KeepRaw was applied. The table of results needs any raw data that is left.
	Pruned bool `json:"pruned,omitempty"`

	PNG bool `json:"png,omitempty"`
	// Anonymous is set if the names were replaced. Words then has the vocabulary of the free text; see wordsOf.
	Anonymous bool   `json:"anonymous,omitempty"`
	Words     string `json:"words,omitempty"`

	// Inputs identifies the digests of an overview's parts, or of the two sides of a comparison.
	Inputs string `json:"inputs,omitempty"`
	// Files lists the files of the directory, except for the digest.
	Files []file `json:"files,omitempty"`

	Title  string            `json:"title,omitempty"`
	Parts  map[string]string `json:"parts,omitempty"` // of an overview: the name of each part's result
	Result *facts            `json:"result,omitempty"`
}

// file is a published file. Its name is slash-separated, and relative to the directory that the digest describes.
type file struct {
	Name string `json:"name"`
	Size int64  `json:"size"`
	Sum  string `json:"sha256"`
}

func digestHeader(rest []byte, version int) []byte {
	return fmt.Appendf(nil, `{"schema":"raftmark.digest/%d","crc32":"%08x"}`, version, crc32.ChecksumIEEE(rest))
}

// encodeDigest returns the content of a digest file. The preview may be nil.
func encodeDigest(d *digest, p *preview) ([]byte, error) {
	var rest bytes.Buffer
	encoder := json.NewEncoder(&rest)
	encoder.SetEscapeHTML(false)
	if err := errors.Join(encoder.Encode(d), encoder.Encode(p)); err != nil {
		return nil, err
	}
	return append(append(digestHeader(rest.Bytes(), digestVersion), '\n'), rest.Bytes()...), nil
}

var errDigest = errors.New("the digest is corrupt, or has another version")

// decodeDigest parses a digest file. It does not decode the preview, which only the newest results need.
func decodeDigest(data []byte, version int) (d digest, preview []byte, err error) {
	header, rest, _ := bytes.Cut(data, []byte("\n"))
	line, preview, _ := bytes.Cut(rest, []byte("\n"))
	if !bytes.Equal(header, digestHeader(rest, version)) || json.Unmarshal(line, &d) != nil {
		return digest{}, nil, errDigest
	}

	for _, f := range d.Files {
		if !filepath.IsLocal(f.Name) {
			return digest{}, nil, errDigest
		}
	}
	return d, preview, nil
}

// firstDigest returns the digest of a result or an overview if it has version 1, and else the zero digest.
func firstDigest(dir string) digest {
	data, _ := os.ReadFile(filepath.Join(dir, dataDigest)) // it may be missing
	d, _, _ := decodeDigest(data, 1)
	return d
}

var digestSchema = regexp.MustCompile(`"schema":"raftmark\.digest/(\d+)"`)

// checkVersions refuses a site that has a digest of a later release. It changes nothing.
func checkVersions(site string) error {
	var names []string
	for _, dirs := range []string{"*/" + result.ReportDir, compareDir + "/*"} {
		found, _ := fs.Glob(os.DirFS(site), dirs+"/"+digestFile) // the pattern is valid
		names = append(names, found...)
	}

	for _, name := range names {
		path := filepath.Join(site, name)
		if version := versionOf(path); version > digestVersion {
			return fmt.Errorf("%w: %s has version %d, and this release reads version %d: upgrade raftmark",
				ErrSource, path, version, digestVersion)
		}
	}
	return nil
}

// versionOf returns the version of a digest file, or 0 if it has none.
func versionOf(path string) (version int) {
	f, err := os.Open(path)
	if err != nil {
		return 0
	}
	defer func() { _ = f.Close() }()

	var start [128]byte
	n, _ := io.ReadFull(f, start[:]) // a shorter file is corrupt
	if found := digestSchema.FindSubmatch(start[:n]); found != nil {
		version, _ = strconv.Atoi(string(found[1])) // the maximum if it is out of range
	}
	return version
}
