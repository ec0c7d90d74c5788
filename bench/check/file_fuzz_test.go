package check

import (
	"bytes"
	"compress/gzip"
	"reflect"
	"testing"
)

// FuzzRead checks that Read does not panic on arbitrary text, and that an accepted history survives a round trip.
func FuzzRead(f *testing.F) {
	h := &History{Ops: []Op{{Seq: 1, Key: "k", Value: "v,\"", Sent: 1000, Done: 2000}, {Seq: 2, Final: true, Sent: -1}}}
	var seedFile bytes.Buffer
	if err := h.Write(&seedFile); err != nil {
		f.Fatal(err)
	}

	gzipReader, err := gzip.NewReader(&seedFile)
	if err != nil {
		f.Fatal(err)
	}

	var text bytes.Buffer
	if _, err := text.ReadFrom(gzipReader); err != nil {
		f.Fatal(err)
	}

	f.Add(text.Bytes())
	f.Add([]byte("# " + fileSchema + " dropped=18446744073709551615\n"))
	f.Fuzz(func(t *testing.T, text []byte) {
		h, err := Read(bytes.NewReader(compress(t, text)), ReadLimits{})
		if err != nil {
			return
		}
		var rewrittenFile bytes.Buffer
		if err := h.Write(&rewrittenFile); err != nil {
			t.Fatalf("%+v cannot be written: %v", h, err)
		}
		if rereadHistory, err := Read(&rewrittenFile, ReadLimits{}); err != nil || !reflect.DeepEqual(rereadHistory, h) {
			t.Errorf("wrote history %+v, but read back %+v with error %v", h, rereadHistory, err)
		}
	})
}

func compress(t *testing.T, text []byte) []byte {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	if _, err := w.Write(text); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}
