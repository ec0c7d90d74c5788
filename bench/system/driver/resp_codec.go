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
func readRESP(in *bufio.Reader, usage *Usage) (Reply, error) {
	r := &respReader{in: in, size: replySize{usage: usage}}
	defer r.size.release()
	return r.value(0)
}

type respReader struct {
	in   *bufio.Reader
	size replySize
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
	if err := r.size.add(len(line) + respItemBytes); err != nil {
		return Reply{}, err
	}

	switch line[0] {
	case '+', ':':
		return Reply{Body: string(line[1:])}, nil
	case '-':
		return Reply{Failed: true, Error: string(line[1:])}, nil
	}

	n, err := strconv.Atoi(string(line[1:]))
	switch {
	case err != nil || n < -1 || (line[0] != '$' && line[0] != '*'):
		return Reply{}, fmt.Errorf("unexpected line %.40q", line)
	case n == -1:
		return Reply{Null: true}, nil
	case depth == respDepthMax:
		return Reply{}, fmt.Errorf("the reply has more than the maximum of %d levels", respDepthMax)
	case line[0] == '$':
		return r.bulk(n)
	}

	return r.array(n, depth)
}

func (r *respReader) bulk(n int) (Reply, error) {
	if err := r.size.add(n); err != nil {
		return Reply{}, err
	}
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
