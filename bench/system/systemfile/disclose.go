package systemfile

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/internal/quantity"
)

const entryBytesMax = 1 << 20

// discloseSpec holds the facts that a report states if it compares the system with another.
type discloseSpec struct {
	Features   string   `yaml:"features" doc:"What the system offers or lacks, as a phrase that follows its name."`
	Tuning     []string `yaml:"tuning" doc:"Settings and optimizations that help it in a benchmark."`
	FlushBytes string   `yaml:"flush_bytes" doc:"How much data it buffers before it flushes its state, such as 32MiB."`
	EntryBytes int      `yaml:"entry_bytes" doc:"That buffer's overhead per entry, in bytes."`
}

// Disclosure holds the values of the key "disclose". A field is zero if the file omits it.
type Disclosure struct {
	Features   string
	Tuning     []string
	FlushBytes int64
	EntryBytes int
}

// Disclosure returns what a comparison with another system must state.
func (f *File) Disclosure() Disclosure {
	phrase := func(text string) string { return strings.TrimSuffix(strings.Join(strings.Fields(text), " "), ".") }

	d := Disclosure{
		Features:   phrase(f.spec.Disclose.Features),
		Tuning:     slices.Clone(f.spec.Disclose.Tuning),
		EntryBytes: f.spec.Disclose.EntryBytes,
	}
	for i, text := range d.Tuning {
		d.Tuning[i] = phrase(text)
	}
	d.FlushBytes, _ = quantity.Bytes(f.spec.Disclose.FlushBytes) // 0 if it is omitted
	return d
}

// Connections returns the file's limit on the connections per node, or 0 if it has none.
func (f *File) Connections() int { return *cmp.Or(f.spec.Connections, new(int)) }

// checkDisclosure validates the key "disclose".
func (c *compiler) checkDisclosure() {
	d := c.spec.Disclose
	size, ok := quantity.Bytes(d.FlushBytes)
	c.check(d.FlushBytes == "" || (ok && size > 0), "disclose.flush_bytes", "%.60q, want a size above 0, such as 32MiB",
		d.FlushBytes)
	c.between("disclose.entry_bytes", d.EntryBytes, 0, entryBytesMax)

	c.check(len(d.Tuning) <= listMax, "disclose.tuning", "%d items, want at most %d", len(d.Tuning), listMax)
	for i, text := range d.Tuning {
		c.check(strings.TrimSpace(text) != "", fmt.Sprintf("disclose.tuning[%d]", i), "empty, want a phrase")
	}
}
