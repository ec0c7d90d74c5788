package driver

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"strconv"
)

// The limits of a RESP reply, in addition to replyBytesMax.
const (
	lineBytesMax  = 16 << 10
	respDepthMax  = 8
	respItemBytes = 64 // overhead per element, so that arrays count against replyBytesMax
)

func appendCommand(b []byte, args []string) []byte {
	b = append(strconv.AppendInt(append(b, '*'), int64(len(args)), 10), "\r\n"...)
	for _, arg := range args {
		b = append(strconv.AppendInt(append(b, '$'), int64(len(arg)), 10), "\r\n"...)
		b = append(append(b, arg...), "\r\n"...)
	}
	return b
}

// readRESP reads one RESP2 value.
func readRESP(in *bufio.Reader) (Reply, error) {
	return (&respReader{in: in, left: replyBytesMax}).value(0)
}

type respReader struct {
	in   *bufio.Reader
	left int
}

func (r *respReader) value(depth int) (Reply, error) {
	raw, err := r.in.ReadSlice('\n')
	if err != nil {
		return Reply{}, err
	}
	line, ok := bytes.CutSuffix(raw, []byte("\r\n"))
	if !ok || len(line) == 0 {
		return Reply{}, fmt.Errorf("unexpected line %.40q", raw)
	}
	r.left -= len(line) + respItemBytes
	switch line[0] {
	case '+', ':':
		return Reply{Body: string(line[1:])}, nil
	case '-':
		return Reply{Failed: true, Error: string(line[1:])}, nil
	}
	n, err := strconv.Atoi(string(line[1:]))
	switch {
	case err != nil || n < -1 || line[0] != '$' && line[0] != '*':
		return Reply{}, fmt.Errorf("unexpected line %.40q", line)
	case n == -1:
		return Reply{Null: true}, nil
	case n > r.left || depth == respDepthMax:
		return Reply{}, errRESPTooLarge
	case line[0] == '$':
		return r.bulk(n)
	}
	return r.array(n, depth)
}

var errRESPTooLarge = fmt.Errorf("the reply exceeds %d MiB or %d levels", replyBytesMax>>20, respDepthMax)

func (r *respReader) bulk(n int) (Reply, error) {
	r.left -= n
	data := make([]byte, n+2)
	if _, err := io.ReadFull(r.in, data); err != nil {
		return Reply{}, err
	}
	if string(data[n:]) != "\r\n" {
		return Reply{}, errors.New("a bulk string is longer than its declared length")
	}
	return Reply{Body: string(data[:n])}, nil
}

func (r *respReader) array(n, depth int) (Reply, error) {
	items := []any{}
	for range n {
		item, err := r.value(depth + 1)
		switch {
		case err != nil:
			return Reply{}, err
		case r.left < 0:
			return Reply{}, errRESPTooLarge
		case item.Items != nil:
			items = append(items, item.Items)
		case item.Null:
			items = append(items, nil)
		default:
			items = append(items, item.Body+item.Error)
		}
	}
	return Reply{Items: items}, nil
}
