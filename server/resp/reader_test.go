package resp

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/raftmark/raftmark/internal/allocation"
)

func TestReaderParsesValidRequests(t *testing.T) {
	o := Options{RequestBytesMax: 16, ArgsMax: 3}.WithDefaults()
	for _, c := range []struct{ name, in, want string }{
		{"array", "*2\r\n$3\r\nGET\r\n$1\r\nk\r\n", "GET|k"},
		{"binary", "*2\r\n$3\r\nGET\r\n$4\r\n\r\n\x00k\r\n", "GET|\r\n\x00k"},
		{"empty argument", "*2\r\n$3\r\nGET\r\n$0\r\n\r\n", "GET|"},
		{"inline", "PING\r\n", "PING"},
		{"inline with bare newline and extra spaces", " set  k  v \n", "set|k|v"},
		{"blank lines are skipped", "\r\n   \r\n\nPING\r\n", "PING"},
		{"empty array is skipped", "*0\r\nPING\r\n", "PING"},
		{"request of exactly the maximum size", "*2\r\n$3\r\nGET\r\n$13\r\n0123456789abc\r\n", "GET|0123456789abc"},
	} {
		t.Run(c.name, func(t *testing.T) {
			args, err := newReader(iotest.OneByteReader(strings.NewReader(c.in)), o).next()
			if err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, a := range args {
				got = append(got, string(a))
			}
			if strings.Join(got, "|") != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestReaderRejectsMalformedRequests(t *testing.T) {
	o := Options{RequestBytesMax: 16, ArgsMax: 3}.WithDefaults()
	for _, c := range []struct{ name, in, want string }{
		{"bulk length near 2^63", "*1\r\n$9223372036854775807\r\n", "invalid bulk length"},
		{"bulk string too long to discard", "*1\r\n$536870913\r\n", "invalid bulk length"},
		{"negative bulk length", "*1\r\n$-1\r\n", "invalid bulk length"},
		{"huge array", "*1000000000\r\n", "invalid multibulk length"},
		{"array too long to discard", "*1048577\r\n", "invalid multibulk length"},
		{"negative array length", "*-1\r\n", "invalid multibulk length"},
		{"missing dollar sign", "*1\r\n:3\r\n", "expected '$'"},
		{"missing line end", "*1\r\n$1\r\nkxx", "not followed by a line end"},
		{"line too long", strings.Repeat("x", LineBytesMax+1), "line of more than"},
		{"HTTP request", "POST / HTTP/1.1\r\n", "not an HTTP port"},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, err := newReader(strings.NewReader(c.in), o).next()
			var protocolErr protocolError
			if !errors.As(err, &protocolErr) || !strings.Contains(err.Error(), c.want) {
				t.Errorf("got %v, want a protocol error with %q", err, c.want)
			}
		})
	}
}

func TestReaderSkipsOversizedRequests(t *testing.T) {
	for _, c := range []struct{ name, in, want string }{
		{"a long argument", "*2\r\n$3\r\nGET\r\n$1000\r\n" + strings.Repeat("v", 1000) + "\r\n",
			"request too large: 1003 bytes, at most 16"},
		{"many arguments", "*1001\r\n" + strings.Repeat("$1\r\nk\r\n", 1001),
			"request too large: 1001 arguments, at most 8"},
		{"many arguments in a line", strings.Repeat("k ", 9) + "\r\n", "request too large: 9 arguments, at most 8"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newReader(strings.NewReader(c.in+"PING\r\n"), Options{RequestBytesMax: 16, ArgsMax: 8}.WithDefaults())
			var tooLargeErr tooLargeError
			if _, err := r.next(); !errors.As(err, &tooLargeErr) || err.Error() != c.want {
				t.Fatalf("got %v, want %s", err, c.want)
			}
			if cap(r.buf) > 64 {
				t.Errorf("the reader kept a buffer of %d bytes for an oversized request, want at most 64", cap(r.buf))
			}
			args, err := r.next()
			if err != nil || len(args) != 1 || string(args[0]) != "PING" {
				t.Errorf("request after the oversized one: got %q, %v, want PING", args, err)
			}
		})
	}
}

func TestReaderReportsTruncatedRequest(t *testing.T) {
	_, err := newReader(strings.NewReader("*1\r\n$4\r\nPI"), Options{}.WithDefaults()).next()
	if !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("got %v, want %v", err, io.ErrUnexpectedEOF)
	}
}

func FuzzReader(f *testing.F) {
	f.Add([]byte("*2\r\n$3\r\nGET\r\n$1\r\nk\r\n"))
	f.Add([]byte("PING\r\n\r\n*0\r\n*1\r\n$9223372036854775807\r\n"))
	f.Add([]byte("*1\r\n$900000\r\nxyz"))
	f.Fuzz(func(t *testing.T, in []byte) {
		o := Options{RequestBytesMax: 1 << 20, ArgsMax: 8}.WithDefaults()
		// The allocation limit covers a fixed-size read buffer, a request buffer that grows by doubling, and one error per
		// rejected request.
		limit := 6*len(in) + 200*strings.Count(string(in), "\n") + LineBytesMax + 2*allocation.Slack
		allocation.AtMost(t, limit, func() {
			r := newReader(bytes.NewReader(in), o)
			for {
				args, err := r.next()
				if errors.As(err, new(tooLargeError)) {
					continue
				}
				if err != nil {
					return
				}
				if len(args) == 0 || len(args) > o.ArgsMax {
					t.Fatalf("got %d arguments, want 1 to %d", len(args), o.ArgsMax)
				}
			}
		})
	})
}

// The reader parses a fully buffered request in place, but copies one that arrives byte by byte. FuzzReaderInPlace
// checks that both paths give the same result.
func FuzzReaderInPlace(f *testing.F) {
	for _, seed := range []string{
		"*2\r\n$3\r\nGET\r\n$0\r\n\r\n*1\r\n$1\r\nx\r\n", "*1\r\n$1\r\nxy\r\n", "*1\r\n$0000000001\r\nx\r\n",
		"*2\r\n$1\r\nx\r\n$1\ny\r\n", "*1\r\n:1\r\nx\r\n", "*0\r\n*1\r\n$\r\n\r\n",
		"*3\r\n" + strings.Repeat("$0\r\n\r\n", 3), "*1\r\n$41\r\n" + strings.Repeat("x", 41) + "\r\n",
	} {
		f.Add(seed)
	}

	parse := func(src io.Reader) (transcript []byte) {
		for r := newReader(src, Options{RequestBytesMax: 40, ArgsMax: 2}); ; {
			args, err := r.next()
			transcript = fmt.Appendf(transcript, "%q %v\n", args, err)
			if err != nil && !errors.As(err, new(tooLargeError)) {
				return transcript
			}
		}
	}

	f.Fuzz(func(t *testing.T, in string) {
		got := parse(strings.NewReader(in))
		want := parse(iotest.OneByteReader(strings.NewReader(in)))
		if !bytes.Equal(got, want) {
			t.Errorf("got\n%swant\n%s", got, want)
		}
	})
}
