package markdown

import "testing"

func TestLiteralEscapesMarkupLinksAndMentions(t *testing.T) {
	got := List([]string{"`a` #1 <b>|@all\r\n[x](a://b) www.c &amp;"}, Literal)
	wantText := "- \\`a\\` " + `\#1 &lt;b&gt;\|@&#8203;all  \[x\](a\://b) www\.c &amp;amp;` + "\n"
	if got != wantText {
		t.Errorf("got %q, want %q", got, wantText)
	}
}

func TestTextAndCellEscapeMarkup(t *testing.T) {
	for _, c := range []struct{ text, wantText, wantCell string }{
		{"<img src=x>", "&lt;img src=x>", "&lt;img src=x>"},
		{`\[a](b)`, `\\\[a\](b)`, `\\[a\](b)`},
		{"a\n\n# b|c", "a  # b|c", `a  # b\|c`},
		{"# a", `\# a`, "# a"},
		{"1. a", `1\. a`, "1. a"},
		{"~~a~~ *b* _c_ &amp;", `\~\~a\~\~ \*b\* \_c\_ &amp;amp;`, `\~\~a\~\~ \*b\* \_c\_ &amp;amp;`},
		{"`<b>``x``", "\\`&lt;b>\\`\\`x\\`\\`", "\\`&lt;b>\\`\\`x\\`\\`"},
		{"run `a <b>` and `c`.", "run `a <b>` and `c`.", "run `a <b>` and `c`."},
		{"~ [1, 2] <1 a_b", `~ \[1, 2] &lt;1 a\_b`, "~ [1, 2] <1 a_b"},
	} {
		if got := Text(c.text, func(s string) string { return s }); got != c.wantText {
			t.Errorf("Text(%q) = %q, want %q", c.text, got, c.wantText)
		}
		if got := Cell(c.text); got != c.wantCell {
			t.Errorf("Cell(%q) = %q, want %q", c.text, got, c.wantCell)
		}
	}
}
