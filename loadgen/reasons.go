package loadgen

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"
)

// Limits on the distinct reasons that are tracked.
const (
	reasonsMax      = 16
	reasonTextBytes = 200
)

// Reason counts the unsuccessful operations that had the same error message.
type Reason struct {
	Outcome string `json:"outcome"`
	Text    string `json:"text"` // first message seen; later ones may differ in their digits
	N       int64  `json:"n"`
}

// String formats the reason for reports.
func (r Reason) String() string { return fmt.Sprintf("%d %s: %s", r.N, r.Outcome, r.Text) }

// reasons counts errors by message. It ignores digits, so that messages that differ only in a slot or port number are
// counted together.
type reasons struct {
	index map[string]int
	all   []Reason
}

func (r *reasons) add(outcome Outcome, err error) {
	if err == nil {
		return
	}
	text := printable(err.Error())
	key := outcome.String() + strings.Map(func(c rune) rune {
		if c >= '0' && c <= '9' {
			return -1
		}
		return c
	}, text)
	at, known := r.index[key]
	if !known && len(r.all) >= reasonsMax-1 {
		key, text = "", "other reasons"
		at, known = r.index[key]
	}
	if !known {
		if r.index == nil {
			r.index = map[string]int{}
		}
		at = len(r.all)
		r.index[key] = at
		r.all = append(r.all, Reason{Outcome: outcome.String(), Text: text})
	}
	r.all[at].N++
}

// sorted returns a copy with the most frequent reason first, or nil if there are none.
func (r *reasons) sorted() *[]Reason {
	if len(r.all) == 0 {
		return nil
	}
	all := slices.Clone(r.all)
	slices.SortStableFunc(all, func(a, b Reason) int { return cmp.Compare(b.N, a.N) })
	return &all
}

// printable truncates a server's text and replaces unprintable characters, because it is shown on terminals.
func printable(text string) string {
	if len(text) > reasonTextBytes {
		text = strings.ToValidUTF8(text[:reasonTextBytes], "") + "..."
	}
	return strings.Map(func(c rune) rune {
		if !unicode.IsPrint(c) {
			return ' '
		}
		return c
	}, text)
}
