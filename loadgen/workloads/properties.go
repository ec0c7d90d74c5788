package workloads

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/internal/quantity"
	"github.com/raftmark/raftmark/internal/textfile"
)

// properties is a Java property file. Its getters remove the property that they read, and keep the first error.
type properties struct {
	file   string
	values map[string]string
	lines  map[string]int
	notes  []string
	err    error
}

// parseProperties accepts any text, as Java does. The last value of a key counts. Escapes are not decoded, because no
// supported property needs one.
func parseProperties(file string, raw []byte) *properties {
	p := &properties{file: file, values: map[string]string{}, lines: map[string]int{}}

	var entry strings.Builder
	for i, line := range strings.Split(string(textfile.Decode(raw))+"\n", "\n") {
		line = strings.TrimSpace(line)
		if entry.Len() == 0 && (line == "" || line[0] == '#' || line[0] == '!') {
			continue
		}
		if backslashes := len(line) - len(strings.TrimRight(line, `\`)); backslashes%2 == 1 {
			entry.WriteString(line[:len(line)-1])
			continue
		}

		key, value := cutProperty(entry.String() + line)
		p.values[key] = value
		p.lines[key] = i + 1
		entry.Reset()
	}
	return p
}

// cutProperty splits an entry at "=", ":" or white space. Unlike Java, it drops a comment after the value.
func cutProperty(entry string) (key, value string) {
	at := strings.IndexAny(entry+" ", "=: \t\f")
	value = strings.TrimSpace(entry[at:])
	if value != "" && (value[0] == '=' || value[0] == ':') {
		value = value[1:]
	}
	value, _, _ = strings.Cut(value, "#")
	return strings.ToLower(strings.TrimSpace(entry[:at])), strings.TrimSpace(value)
}

// need records an error about a property, unless ok is set.
func (p *properties) need(ok bool, key string, value any, want string) {
	if ok || p.err != nil {
		return
	}
	where := fmt.Sprintf("%s:%d:", p.file, p.lines[key])
	if p.lines[key] == 0 {
		where = p.file + ": YCSB's default"
	}
	p.err = fmt.Errorf("%s %s = %.80q: want %s", where, key, fmt.Sprint(value), want)
}

func (p *properties) note(format string, args ...any) {
	p.notes = append(p.notes, p.file+": "+fmt.Sprintf(format, args...))
}

func (p *properties) text(key, fallback string) string {
	value, ok := p.values[key]
	if !ok {
		return fallback
	}
	delete(p.values, key)
	return value
}

// oneOf reads a choice, whose default is the first.
func (p *properties) oneOf(key string, choices ...string) string {
	value := strings.ToLower(p.text(key, choices[0]))
	p.need(slices.Contains(choices, value), key, value, "a value that raftmark supports: "+strings.Join(choices, ", "))
	return value
}

func (p *properties) count(key, fallback string, limit int64) int {
	text := p.text(key, fallback)
	n, ok := quantity.Whole(text)
	p.need(ok && n >= 1 && n <= limit, key, text, fmt.Sprintf("a whole number from 1 to %d", limit))
	return int(n)
}

func (p *properties) weight(key, fallback string) float64 {
	text := p.text(key, fallback)
	weight, ok := quantity.Share(text)
	p.need(ok && weight >= 0 && weight <= 1e6, key, text, "a number from 0 to 1000000, such as 0.5")
	return weight
}
