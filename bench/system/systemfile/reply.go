package systemfile

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/bench/system/driver"
)

// reply exposes the fields of a driver's reply to conditions.
type reply struct {
	driver.Reply
	kind    string
	decoded bool
	tree    any
	err     error // error from decoding the body as JSON
}

func (r *reply) lookup(name string) (string, bool, error) {
	switch prefix, rest, _ := strings.Cut(name, "."); prefix {
	case "status":
		return strconv.Itoa(r.Status), r.kind != kindRESP, nil
	case "body":
		return r.content(), !r.Null, nil
	case "error":
		return r.Error, r.Error != "", nil
	case "header":
		return r.Header.Get(rest), len(r.Header.Values(rest)) > 0, nil
	case "field":
		value, ok := field(r.Body, rest)
		return value, ok, nil
	default:
		return r.json(rest)
	}
}

// content returns the body, or a RESP array as JSON.
func (r *reply) content() string {
	if r.Items != nil {
		return format(r.Items)
	}
	return r.Body
}

// String formats the reply for error messages.
func (r *reply) String() string {
	switch {
	case r.kind == kindHTTP:
		return strings.TrimSpace(fmt.Sprintf("HTTP %d %s", r.Status, r.Body))
	case r.kind == kindGRPC:
		return fmt.Sprintf("gRPC status %d %s", r.Status, cmp.Or(r.Error, r.Body))
	case r.kind == kindRun:
		return strings.TrimSpace(fmt.Sprintf("exit code %d %s %s", r.Status, r.Body, r.Error))
	case r.Null:
		return "(nil)"
	case r.kind == kindRESP && r.Failed:
		return r.Error
	}
	return r.content()
}

// field returns the value in the first line of the form "name:value", "name=value" or "name value".
func field(text, name string) (string, bool) {
	for line := range strings.Lines(text) {
		rest, ok := strings.CutPrefix(strings.TrimSpace(line), name)
		if ok && rest != "" && strings.ContainsRune(":= \t", rune(rest[0])) {
			rest = strings.TrimLeft(rest, " \t")
			if strings.IndexAny(rest, ":=") == 0 {
				rest = rest[1:]
			}
			return strings.TrimSpace(rest), true
		}
	}
	return "", false
}

// json returns the value at a path of keys, indexes and selectors, such as streams.name=orders.replicas.0.
func (r *reply) json(path string) (string, bool, error) {
	if !r.decoded {
		r.decoded = true
		r.tree = r.Items
		if r.Null {
			r.tree = nil
		} else if r.Items == nil {
			r.tree, r.err = decodeJSON(r.Body)
		}
	}
	if r.err != nil {
		return "", false, r.err
	}

	at := r.tree
	for path != "" && at != nil {
		var step string
		step, path, _ = strings.Cut(path, ".")
		at = child(at, step)
	}
	return format(at), at != nil, nil
}

func decodeJSON(text string) (tree any, err error) {
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber() // float64 would lose precision for large IDs
	if decoder.Decode(&tree) != nil || strings.TrimSpace(text[decoder.InputOffset():]) != "" {
		return nil, errors.New("the reply is not valid JSON")
	}
	return tree, nil
}

func child(parent any, step string) any {
	list, _ := parent.([]any)
	if object, ok := parent.(map[string]any); ok {
		if value, ok := object[step]; ok || !strings.Contains(step, "=") {
			return value
		}
		list = []any{object} // a selector also tests a single object, so that json.code=500 is not always absent
	}

	i, err := strconv.Atoi(step)
	if key, want, isSelector := strings.Cut(step, "="); isSelector {
		i = slices.IndexFunc(list, func(item any) bool { return format(child(item, key)) == want })
		err = nil
	}
	if err != nil || i < 0 || i >= len(list) {
		return nil
	}
	return list[i]
}

// format returns a string as it is, and any other value as JSON.
func format(value any) string {
	if text, ok := value.(string); ok {
		return text
	}
	text, _ := json.Marshal(value) // cannot fail for a value decoded from JSON or RESP
	return string(text)
}
