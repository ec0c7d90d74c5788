package expr

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/url"
	"strconv"
	"strings"
)

// filter transforms a value. If ok is false, the result is absent.
type filter func(value string) (result string, ok bool, err error)

func (p *parser) filter() (filter, error) {
	switch name := p.next(); strings.ToLower(name) {
	case "base64":
		return encoder(base64.StdEncoding.EncodeToString), nil
	case "hex":
		return encoder(hex.EncodeToString), nil
	case "url":
		return encoder(func(b []byte) string { return strings.ReplaceAll(url.QueryEscape(string(b)), "+", "%20") }), nil
	case "json":
		return func(value string) (string, bool, error) {
			text, err := json.Marshal(value)
			return string(text), true, err
		}, nil
	case "unbase64":
		return decoder(name, base64.StdEncoding.DecodeString), nil
	case "unhex":
		return decoder(name, hex.DecodeString), nil
	case "trim":
		return func(value string) (string, bool, error) { return strings.TrimSpace(value), true, nil }, nil
	case "div":
		return divide(p.next())
	case "match":
		pattern, err := p.pattern()
		return func(value string) (string, bool, error) {
			found := pattern.FindStringSubmatch(value)
			if found == nil {
				return "", false, nil
			}
			return found[min(1, len(found)-1)], true, nil
		}, err
	default:
		return nil, fmt.Errorf("unknown filter %.40q, want base64, unbase64, hex, unhex, url, json, trim, div or match",
			name)
	}
}

func encoder(encode func([]byte) string) filter {
	return func(value string) (string, bool, error) { return encode([]byte(value)), true, nil }
}

func decoder(name string, decode func(string) ([]byte, error)) filter {
	return func(value string) (string, bool, error) {
		decoded, err := decode(value)
		if err != nil {
			return "", false, fmt.Errorf("%s: %w", name, err)
		}
		return string(decoded), true, nil
	}
}

func divide(token string) (filter, error) {
	divisor, err := strconv.ParseInt(token, 10, 64)
	if err != nil || divisor < 1 {
		return nil, fmt.Errorf("div %.40q, want a whole number above 0", token)
	}
	return func(value string) (string, bool, error) {
		n, err := strconv.ParseInt(value, 10, 64)
		if err != nil {
			return "", false, fmt.Errorf("div: %.40q is not a whole number", value)
		}
		return strconv.FormatInt(n/divisor, 10), true, nil
	}, nil
}
