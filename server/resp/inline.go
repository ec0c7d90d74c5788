package resp

import (
	"bytes"
	"encoding/hex"
	"slices"
	"strings"
)

const (
	// separators end an unquoted argument.
	separators = " \t\r\n"
	// whitespace is skipped before an argument, and may follow a closing quote.
	whitespace = separators + "\v\f"
)

// inline splits an inline command, which may be blank, by the rules of Redis. A line that looks like HTTP closes the
// connection, so that a web page cannot send commands.
func (r *reader) inline(line []byte) ([][]byte, error) {
	r.buf = slices.Grow(r.buf, len(line)) // unquoting never adds bytes, so buf is not reallocated
	count := 0
	for {
		line = bytes.TrimLeft(line, whitespace)
		if len(line) == 0 {
			break
		}

		start := len(r.buf)
		ok := false
		if r.buf, line, ok = appendArgument(r.buf, line); !ok {
			return nil, protocolErrorf("unbalanced quotes in request")
		}

		arg := slices.Clip(r.buf[start:])
		if count == 0 && (bytes.EqualFold(arg, []byte("POST")) || bytes.EqualFold(arg, []byte("Host:"))) {
			return nil, protocolErrorf("this is not an HTTP port")
		}

		count++
		if count <= r.argsMax {
			r.args = append(r.args, arg)
		}
	}

	if count > r.argsMax {
		return nil, tooLargeErrorf("%d arguments, at most %d", count, r.argsMax)
	}
	return r.args, nil
}

// appendArgument appends the first argument of line to dst and returns the rest of the line. A quote may open anywhere
// in an argument, but must close at its end; ok is false otherwise.
func appendArgument(dst, line []byte) (out, rest []byte, ok bool) {
	end := bytes.IndexAny(line, separators+`"'`)
	if end < 0 {
		return append(dst, line...), nil, true
	}
	dst = append(dst, line[:end]...)

	quote, rest := line[end], line[end+1:]
	if quote != '"' && quote != '\'' {
		return dst, rest, true
	}

	for len(rest) > 0 && rest[0] != quote {
		b, n := unescape(rest, quote)
		dst = append(dst, b)
		rest = rest[n:]
	}

	if len(rest) == 0 || (len(rest) > 1 && strings.IndexByte(whitespace, rest[1]) < 0) {
		return dst, nil, false
	}
	return dst, rest[1:], true
}

// unescape decodes the first character or escape sequence of quoted text. n is the number of input bytes consumed.
func unescape(text []byte, quote byte) (b byte, n int) {
	if text[0] != '\\' || len(text) == 1 || (quote == '\'' && text[1] != '\'') {
		return text[0], 1
	}
	if text[1] == 'x' && len(text) >= 4 {
		var decoded [1]byte
		if _, err := hex.Decode(decoded[:], text[2:4]); err == nil {
			return decoded[0], 4
		}
	}
	if i := strings.IndexByte("nrtba", text[1]); i >= 0 {
		return "\n\r\t\b\a"[i], 2
	}
	return text[1], 2
}
